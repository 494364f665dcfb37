-- What the base backup of the archive holds.
create extension btree_gist;
create extension pg_trgm;
create extension hstore;
create role clerks;
create role ann login password 'secret' connection limit 5 in role clerks;
alter role ann set work_mem = '5MB';

-- Each index method, and an expression index and a partial index.
create table doc (
    id int generated always as identity primary key, title text collate "en-x-icu" unique, owner text,
    body jsonb, tags text[], words tsvector, pairs hstore, span int4range, host inet, day date,
    exclude using gist (owner with =, span with &&));
create index doc_body on doc using gin (body);
create index doc_tags on doc using gin (tags);
create index doc_words on doc using gin (words);
create index doc_trigrams on doc using gin (title gin_trgm_ops);
create index doc_pairs on doc using gist (pairs);
create index doc_host on doc using spgist (host);
create index doc_owner on doc using hash (owner);
create index doc_day on doc using brin (day);
create unique index doc_upper on doc (upper(title));
create index doc_partial on doc (day desc) include (title) where owner = 'ann';
insert into doc (title, owner, body, tags, words, pairs, span, host, day)
    select 'title ' || i, (array['ann', 'bob'])[i % 2 + 1], jsonb_build_object('n', i % 5),
        array['t' || i % 7], to_tsvector('english', 'running w' || i % 3), hstore('k' || i % 4, 'v'),
        int4range(i, i + 1), '10.0.0.0'::inet + i, date '2020-01-01' + i
    from generate_series(1, 30) i;
grant select on doc to clerks;
alter table doc enable row level security;
create policy own on doc using (owner = current_user);

create table sale (day date, id int, amount numeric, primary key (day, id)) partition by range (day);
create table sale_2020 partition of sale for values from ('2020-01-01') to ('2021-01-01');
create table sale_rest partition of sale default partition by hash (id);
create table sale_0 partition of sale_rest for values with (modulus 2, remainder 0);
create table sale_1 partition of sale_rest for values with (modulus 2, remainder 1);
create index on sale (amount);
insert into sale select date '2020-12-22' + i, i, i * 1.50 from generate_series(1, 20) i;

create table large (id int primary key, content text);
insert into large values (1, repeat('large value ', 100000));
select lo_from_bytea(4711, convert_to(repeat('object ', 1000), 'UTF8'));

-- Release 0.3 stores an enum by its label within a domain that is part of an array or a row.
create type mood as enum ('sad', 'ok', 'glad');
create domain feeling as mood;
create domain history as mood[];
create type entry as (n int, felt feeling);
create type plain_entry as (n int, felt mood);
create domain checked_entry as plain_entry;
create domain document as jsonb;
create domain price as numeric(6, 2);
create table diary (
    id int primary key, plain mood, one feeling, many feeling[], entry entry, entries entry[],
    histories history[], checked checked_entry[], documents document[], prices price[]);
create index diary_many on diary ((many[1]));
create index diary_elements on diary using gin ((array[plain]));
create index diary_hash on diary using hash (one);
create index diary_entry on diary (((entry).felt)) where many <> '{sad}';
insert into diary values
    (1, 'sad', 'sad', '{sad,ok,NULL}', '(1,sad)', '{"(2,ok)"}', '{"{sad,glad}"}', '{"(3,sad)"}', '{"[1.0]"}', '{1.5}'),
    (2, 'ok', 'ok', '{ok}', '(4,ok)', '{}', null, null, null, null);
alter table diary add later feeling[] default '{sad}';
create table shelf (many feeling[]) partition by list (many);
create table shelf_sad partition of shelf for values in ('{sad}');
create table shelf_rest partition of shelf default;
insert into shelf values ('{sad}'), ('{ok}');
create materialized view moods as select many from diary;
analyze diary;

create table bulk (id int primary key, n int);
create index bulk_n on bulk (n);
insert into bulk values (0, 0);
create publication everything for table bulk, large, sale, diary;
select pg_create_logical_replication_slot('decoded', 'test_decoding');
select pg_create_logical_replication_slot('published', 'pgoutput');

create database second;
\connect second
create table note (id serial primary key, text text unique);
insert into note (text) values ('early');
create table mistake (id int primary key);
\connect postgres

-- A large transaction.
insert into bulk select i, i % 10 from generate_series(1, 3000) i;
