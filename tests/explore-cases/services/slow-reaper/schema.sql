create table orders (id text primary key, state text not null default 'new', taken_at timestamptz);
create table payouts (order_id text primary key references orders);
