create table orders (id uuid primary key, customer text not null unique);
create database billing;
\connect billing
create table invoices (customer text primary key, order_id uuid not null);
