create table messages (name text primary key, header text);
