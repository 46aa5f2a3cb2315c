create table orders (number serial primary key, id text unique, state text not null default 'new', taken_at timestamptz);
create table payouts (id serial primary key, order_id text, order_number int references orders);
create table leader (owner text, token int not null, until timestamptz not null);
insert into leader values (null, 0, now());
