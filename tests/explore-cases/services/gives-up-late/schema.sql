create table orders (id text primary key, state text not null default 'new');
create table charges (order_id text primary key, amount_cents int not null);
create table jobs (
  order_id text primary key,
  state text not null default 'waiting',
  attempts int not null default 0,
  run_at timestamptz not null default now()
);
create function give_up(text) returns void language sql as $$ update orders set state = 'failed' where id = $1 $$;
