create table orders (id text primary key, state text not null default 'new', taken_at timestamptz, owner text);
create table payouts (id serial primary key, order_id text);
create table leader (owner text, until timestamptz not null);
insert into leader values (null, now());
