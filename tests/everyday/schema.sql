create table orders (id text primary key, is_mailed boolean not null default false);
create table stock (left_over int not null);
insert into stock values (100000);
