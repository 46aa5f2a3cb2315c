create table orders (id text primary key, sent boolean not null default false);
create table parcels (order_id text primary key);
