create table reminders (
  id text primary key, address text not null, sent boolean not null default false,
  due timestamptz not null default now()
);
