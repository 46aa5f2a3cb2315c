create domain amount as numeric(12,2) check (value >= 0);
create table plain  (id int primary key, balance numeric(12,2));   -- the control
create table domain (id int primary key, balance amount);
create table money  (id int primary key, balance money);
create table nokey  (id int unique, balance numeric(12,2));
insert into nokey values (1, 90000);
insert into plain values (1, 90000);
insert into domain values (1, 90000);
insert into money values (1, 900);
