create table prices (sku text primary key, cents int);
insert into prices select 's'||n, n*100 from generate_series(1,4) n;
create table orders (id text primary key);
create table lines (id serial primary key, order_id text, sku text, cents int);
