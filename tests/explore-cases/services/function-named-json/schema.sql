create table orders (id serial primary key, ref text);
create function json_create_order(r text) returns int language sql
  as $$ insert into orders (ref) values (r) returning id $$;
