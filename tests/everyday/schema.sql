create table orders (id text primary key, is_mailed boolean not null default false);
create table lines (order_id text primary key);
create table stock (left_over int not null);
insert into stock values (100000);
create table seats (id text primary key, owner text);
insert into seats values ('A1', null);
