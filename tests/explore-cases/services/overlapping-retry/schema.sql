create table payments (number serial primary key, order_id text not null);
