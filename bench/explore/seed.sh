psql -q -v ON_ERROR_STOP=1 -U postgres <<SQL
set synchronous_commit = off;
select format('create table %s (id text primary key, n int, note text, made timestamptz default now())', name),
    format('insert into %s select n, n, repeat(md5(n::text), 3) from generate_series(1, $ROWS) as n', name)
  from (values ('orders'), ('stock') union all select 'other_' || n from generate_series(3, 300) as n) as tables (name) \gexec
insert into stock values ('tea', 1000000);
SQL
