create table orders (id text primary key, state text not null default 'new', created_at timestamptz not null default now());
create table invoices (number serial primary key, order_id text not null);
create table jobs (id text primary key, taken_at timestamptz, token int not null default 0);
