create table users (id serial primary key, name text not null);
create table payments (id serial primary key, payer int not null, once boolean, unique (payer, once));
