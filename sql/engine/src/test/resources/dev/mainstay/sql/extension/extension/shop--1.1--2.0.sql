create or replace function twice(int) returns int language sql immutable return $1 + $1;
select pg_extension_config_dump('item', 'where not false');
create table tag (name citext);
