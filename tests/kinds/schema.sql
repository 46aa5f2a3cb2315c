create table invoices (customer text primary key, number int not null);
create table documents (id text primary key, title text not null, body text not null);
