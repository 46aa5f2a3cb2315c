create table messages (id serial primary key, key text unique);
create table stream (name text primary key, newest int);
insert into stream values ('messages', 0);
create table totals (name text primary key, bytes int);
insert into totals values ('messages', 0);
