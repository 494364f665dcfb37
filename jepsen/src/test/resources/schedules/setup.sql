drop schema if exists main, extra, moved, fresh cascade;
create extension if not exists amcheck schema public;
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
create table kind (id int primary key, v int);
create table part (k int, id int, kind int constraint part_kind references kind on delete cascade, v int,
  primary key (k, id)) partition by list (k);
create table part_1 partition of part for values in (1);
create table part_2 partition of part for values in (2);
create table loose (k int not null, id int not null, kind int, v int);
create table note (id int primary key, k int, part int,
  constraint note_part foreign key (k, part) references part on update cascade on delete set null);
create table tagged (id int primary key, tag text, v int);
create unique index tagged_tag on tagged (lower(tag));
create unique index tagged_high on tagged (v) where v > 15;
create index tagged_sum on tagged ((v + id));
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
