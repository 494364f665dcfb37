-- What the base backup of the archive holds: the features of format 5, and what later releases
-- store in another way.
create extension amcheck;
create extension cube;
create role clerks;
create role ann login password 'secret';
grant clerks to ann with inherit false, set true;
revoke select on pg_description from public;
revoke execute on function pg_sleep(float8) from public;
alter system set ha.createrole_rules = 18;
alter database postgres set ha.stemmer_version = 18;
alter role ann set work_mem = '7MB';

create type mood as enum ('sad', 'ok');
create function shout(text) returns text immutable language sql return upper($1);
create table doc (
    id int primary key, title text check (shout(title) <> 'NONE'), felt mood default 'ok', place cube,
    words tsvector generated always as (to_tsvector('english', title)) stored,
    size int default pg_column_size(1));
create unique index doc_shout on doc (shout(title));
create index doc_words on doc using gin (words);
insert into doc (id, title, place) select i, 'added title ' || i, cube(i) from generate_series(1, 9) i;
create view feelings as select id, felt::text as felt, shout(title) from doc where id < 4.5;
create materialized view counted as select felt, count(*) from feelings group by felt;
alter table doc enable row level security;
create policy even on doc using (id % 2 = 0);
grant select on doc to ann;

begin;
set local ha.idempotency_key = 'order 1';
update doc set felt = 'sad' where id = 1;
commit;

create table bulk (id int primary key, n int);
insert into bulk values (0, 0);
select pg_create_logical_replication_slot('decoded', 'test_decoding');

create database second;
\connect second
create table mistake (id int primary key);
\connect postgres

-- A large transaction.
insert into bulk select i, i % 10 from generate_series(1, 5100) i;
