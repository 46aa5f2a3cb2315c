create table fees (id text primary key);
create table orders (id text primary key);
