-- Objects that a dump once lost or could not restore. The script leaves them for CatalogChecks.
create extension "uuid-ossp";
create extension pgcrypto;
create table account (id uuid default uuid_generate_v4(), secret text, hash bytea generated always as (digest(secret, 'sha256')) stored) with (oids = false, fillfactor = 70, toast.autovacuum_enabled = off);
select extname, obj_description(oid, 'pg_extension') from pg_extension where oid >= 16384 order by 1;
create index on account ((secret collate "C"));

-- Views in a cycle.
create view one as select secret from account;
create view two as select secret from one;
create or replace view one as select secret from two;

-- A single grouping set.
create view grouped as select secret from account group by distinct secret, rollup (secret);

-- Lists of aliases over a table that gets and loses columns.
create table item (a int, b int, c int);
create function items() returns setof item language sql as 'select * from public.item';
create view joined as select j.z, j.w from (item cross join (select 1 as n) o) j (x, y, z, w);
create view called as select f.c, f.ordinality from items() with ordinality f;
alter table item drop b, add d int;
insert into item values (1, 3, 4);
select * from joined, called;

-- Aggregates, operators and casts.
create function is_near(int, int) returns bool language sql immutable as 'select abs($1 - $2) <= 1';
create operator ~= (leftarg = int, rightarg = int, function = is_near, commutator = ~=, restrict = eqsel);
create type height as enum ('low', 'high');
create cast (varchar as height) with inout as assignment;
create aggregate total(x int) (sfunc = int4pl, stype = int, initcond = 0, msfunc = int4pl, minvfunc = int4mi, mstype = int);
create view near_total as select total(a), 'low'::varchar::height as h from item where a ~= 2;
select * from near_total;
