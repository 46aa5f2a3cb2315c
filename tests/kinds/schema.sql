create table invoices (customer text primary key, number int not null);
create table documents (id text primary key, title text not null, body text not null);
create table offices (name text primary key);
create table readings (id text primary key);
create table subscriptions (id text primary key, status text not null);
