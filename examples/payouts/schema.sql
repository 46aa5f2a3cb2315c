create table orders (
  id text primary key,
  cart text not null,
  cents int not null,
  paid boolean not null default false,
  leased_until timestamptz not null default now()
);

create table payouts (order_id text not null references orders, cents int not null);
