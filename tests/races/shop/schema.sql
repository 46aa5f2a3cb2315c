create table users (id serial, email varchar(64));
create table shows (id int primary key, seats int);
create table bookings (id serial, customer varchar(64));
create table accounts (id varchar(64) primary key, balance int);
create table doctors (ward varchar(64), name varchar(64), on_call bool, primary key (ward, name));
create table parcels (id serial, purchase varchar(64));
-- No journey makes a seat, so only restoring brings this one back.
insert into shows values (1, 1);
