create table orders (id text primary key);
create table notes (id text primary key);
