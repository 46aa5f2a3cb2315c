create table orders (id text primary key, state text not null default 'new');
create table refunds (id serial primary key, order_id text not null, amount_cents int not null);
