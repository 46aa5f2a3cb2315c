-- The UPDATE with which the explorer ages a row would fire this trigger, and give the worker a second chance.
create table orders (id text primary key, created_at timestamptz not null default now());
create table invoices (order_id text primary key);
create function changed() returns trigger language plpgsql
  as $$ begin perform pg_notify('orders', new.id); return new; end $$;
create trigger changed after insert or update on orders for each row execute function changed();
