\echo Use CREATE EXTENSION to load this file. \quit
create type mood as enum ('sad', 'glad');
create type pair as (a int, b mood);
create domain price as numeric check (value >= 0);
create table item (id serial primary key, name text, cost price, is_own boolean default true);
insert into item (name, cost, is_own) values ('sample', 1, false);
select pg_extension_config_dump('item', 'where is_own');
select pg_extension_config_dump('item_id_seq', '');
create function twice(int) returns int language sql immutable return $1 * 2;
create function old() returns int language sql as 'select 1';
create operator ## (rightarg = int, function = twice);
create view doubled as select twice(id) from item;
do $$ begin execute 'create table made_inside (n int)'; raise notice 'not shown'; end $$;
grant select on item to public;
grant update (name) on item to public;
revoke execute on function twice(int) from public;
