-- What the base backup of the archive holds: the features of format 4.
create extension amcheck;
create extension vector;
create extension ltree;
create role clerks;
create role ann login;
grant clerks to ann with inherit false, set true;
alter role ann set transaction_timeout = '1h';
alter system set max_connections = 77;

create type mood as enum ('sad', 'ok');
create domain feeling as mood;
create table doc (
    id int primary key, title text collate pg_c_utf8 constraint titled not null, body jsonb,
    place vector(2), path ltree, pause interval, felt feeling[], rights aclitem,
    twice int generated always as (id * 2) virtual, constraint small check (id < 5) not enforced);
create unique index doc_upper on doc (upper(title));
create index doc_partial on doc (pause) include (title) where id > 3;
create index doc_place on doc using hnsw (place vector_l2_ops);
insert into doc select i, 'title ' || i, jsonb_build_object('n', i, 'list', array[i, 2]), array[i, 1]::vector,
    ('top.n' || i)::ltree, 'infinity', '{sad,ok}', 'clerks=r/postgres' from generate_series(1, 9) i;
grant maintain on doc to ann;
create statistics doc_pairs (ndistinct) on id, title from doc;
analyze doc;
create view titles as select json_object('title': title) from doc;
create table booking (room int4range, during int4range, primary key (room, during without overlaps));
insert into booking values ('[1,2)', '[1,5)');

create table bulk (id int primary key, n int);
insert into bulk values (0, 0);
select pg_create_logical_replication_slot('decoded', 'test_decoding');

create database second template template0 lc_ctype 'C';
\connect second
create table mistake (id int primary key);
\connect postgres

-- A large transaction.
insert into bulk select i, i % 10 from generate_series(1, 5100) i;
