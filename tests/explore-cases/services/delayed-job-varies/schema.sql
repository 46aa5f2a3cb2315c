create table executions (id text primary key, command text not null, status text not null default 'waiting');
create table jobs (
  execution text primary key, available_at timestamptz not null default now() + interval '300 milliseconds'
);
