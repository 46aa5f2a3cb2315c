create table orders (id text primary key);
create table payouts (order_id text primary key references orders);
