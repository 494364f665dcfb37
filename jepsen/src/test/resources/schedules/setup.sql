drop schema if exists main, extra, moved, fresh cascade;
create schema main;
create schema extra;
create type mood as enum ('sad', 'glad');
create domain amount as int;
create table t (id int primary key, v int, u int constraint t_u unique);
create table w (id int primary key, v int);
create index w_v on w (v);
create table parent (id int primary key, v int);
create table child (id int primary key, p int constraint child_p references parent, v int);
create table follower (id int primary key, p int references parent on delete cascade on update cascade);
create table late (id int primary key, p int references parent deferrable initially deferred,
  u int unique deferrable initially deferred);
create table item (id int primary key, v int);
create table extra.e (id int primary key);
create view tv as select id, v from t;
create function f(int) returns int language sql as 'select $1 + 1';
create function bump(k int) returns int language sql
  as 'update w set v = v + 1 where id = k returning v';
create function add_up() returns trigger language plpgsql
  as 'begin update w set v = v + new.v where id = 1; return new; end';
create function double_up() returns trigger language plpgsql
  as 'begin new.v := new.v + old.v; return new; end';
create trigger item_after after insert or update on item for each row execute function add_up();
create trigger item_before before update on item for each row execute function double_up()
