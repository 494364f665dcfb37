# pgcli: its backslash commands, and the catalog queries behind its completion.
sql <<'END'
create schema shop;
create type shop.size as enum ('small', 'large');
create domain shop.price as numeric check (value >= 0);
create table customers (id serial primary key, name text not null unique);
create table orders (id bigint generated always as identity primary key,
  customer_id int references customers, total shop.price default 0, size shop.size);
create view totals as select customer_id, sum(total) from orders group by 1;
create materialized view names as select name from customers;
create function doubled(n int default 1) returns int language sql as 'select 2 * n';
comment on table orders is 'What was bought';
insert into customers (name) values ('Ann');
END
/usr/bin/python3 "$here/session.py"
shows "$PGDATABASE" pgcli --list
