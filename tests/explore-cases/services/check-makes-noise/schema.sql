create table paid (name text primary key);
create table access_log (method text);
