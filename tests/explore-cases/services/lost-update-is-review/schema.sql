create table orders (id text primary key);
create table wallets (owner text primary key, balance int);
insert into wallets values ('customer', 1000000);
