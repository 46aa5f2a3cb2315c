create table letters (id text primary key, state text);
