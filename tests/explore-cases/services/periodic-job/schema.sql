create table orders (id text primary key);
create table sessions (id text primary key, expires_at timestamptz not null);
