create table audit (
  id text primary key, action text default 'payment', amount int default 1900, currency text default 'EUR',
  note text default 'paid by card', ok bool default true, backend int default pg_backend_pid()
);
