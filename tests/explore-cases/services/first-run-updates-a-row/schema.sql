create table notes (id serial primary key, text text);
create table channels (id int primary key, name text, health text);
insert into channels values (1, 'main', 'untried');
