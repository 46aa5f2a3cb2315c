-- Of the order service.
create table orders (
  id bigserial primary key,
  request_key text not null unique,
  customer text not null,
  total bigint not null,
  items jsonb not null,
  state text not null default 'new',
  -- Made before the first attempt to pay, so that every attempt has the same.
  payment_key uuid not null default gen_random_uuid(),
  changed_at timestamptz not null default now()
);
create table outbox (event_id uuid primary key default gen_random_uuid(), order_id bigint not null);

-- Of the payment provider.
create table payments (id bigserial primary key, order_id bigint not null, kind text not null, amount bigint not null, request_key text unique);

-- Of the invoice service.
create table invoices (id bigserial primary key, order_id bigint not null);
create table handled_events (event_id uuid primary key);
