create table orders (id serial primary key, ref text unique, at timestamptz default now());
