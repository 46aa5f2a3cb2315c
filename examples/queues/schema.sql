create table invoices (
  id serial primary key,
  email text not null,
  cents integer not null,
  -- The version that checks first leaves this empty.
  idempotency_key text unique,
  created_at timestamptz not null default now()
);
