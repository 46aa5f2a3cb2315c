-- No journey changes the products.
set synchronous_commit = off;
create table products (
  id int primary key, sku text, name text, description text, price numeric(10,2), attributes jsonb,
  created_at timestamptz
);
insert into products
  select n, md5(n::text), 'Product ' || n, repeat('lorem ipsum ', 20), n / 100.0, '{"colour":"red","size":4}', now()
  from generate_series(1, 500000) n;
create table orders (id text primary key, created_at timestamptz not null default now());
