create table invites (id serial primary key, guest text);
create table parked (invite int);
