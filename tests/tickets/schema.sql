create table events (
  id text primary key,
  title text not null,
  price_cents integer not null,
  seats_left integer not null check (seats_left >= 0)
);

create table customers (
  email text primary key,
  loyalty_points integer not null default 0,
  created_at timestamptz not null default now()
);

create table bookings (
  id uuid primary key,
  customer text not null references customers,
  event_id text not null references events,
  seats integer not null check (seats > 0),
  total_cents integer not null,
  fee_cents integer not null,
  card_token text not null,
  status text not null default 'charging'
    check (status in ('charging', 'issuing', 'confirmed', 'declined', 'voiding', 'refunding', 'refunded')),
  cancel_reason text check (cancel_reason in ('customer_request', 'venue_unavailable')),
  charge_id text,
  barcodes text[],
  refund_id text,
  refunded_cents integer not null default 0,
  -- When the next step is due, or null if there is none. Whoever takes a step moves this ahead, as a lease.
  run_at timestamptz,
  attempts integer not null default 0,
  last_error text,
  version integer not null default 1,
  created_at timestamptz not null default now(),
  updated_at timestamptz not null default now()
);
create index on bookings (run_at) where run_at is not null;

create table booking_history (
  id bigint generated always as identity primary key,
  booking_id uuid not null references bookings,
  from_status text,
  to_status text not null,
  created_at timestamptz not null default now()
);

create table idempotency_keys (
  customer text not null,
  key text not null,
  fingerprint text not null,
  booking_id uuid not null,
  created_at timestamptz not null default now(),
  primary key (customer, key)
);

create table payment_notifications (
  id text primary key,
  type text not null,
  booking_id uuid not null references bookings,
  received_at timestamptz not null default now()
);

create table outbox (
  id bigint generated always as identity primary key,
  booking_id uuid not null references bookings,
  recipient text not null,
  template text not null,
  data jsonb not null,
  run_at timestamptz not null default now(),
  attempts integer not null default 0,
  created_at timestamptz not null default now(),
  sent_at timestamptz
);
create index on outbox (booking_id, id) where sent_at is null;

create table worker_heartbeats (
  name text primary key,
  seen_at timestamptz not null
);

insert into events values ('spring-festival', 'Spring Festival', 4500, 200000);
