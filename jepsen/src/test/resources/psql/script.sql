-- What people type into psql, over schema.sql.
\pset pager off
set search_path = shop, public;
\echo == d
\d
\echo == d+
\d+
\echo == d of a table
\d customers
\d+ orders
\d plain
\d+ plain
\d fast
\echo == d of others
\d rich
\d+ rich
\d+ counts
\d number
\d orders_by_total
\d+ orders_pkey
\d customers_id_seq
\d nothing
\d shop.c*
\echo == lists
\dt
\dt+
\dt *.plain
\dt sh*.*
\di
\di+
\dv
\dv+
\dm
\ds
\ds+
\dn sh*
\dn+ shop
\du
\du+
\dg clerk
\dp
\z customers
\ddp
\dT
\dT+ mood
\dD
\dD+
\dO
\db
\dp nothing
\dE
\dRp
\dRs
\dy
\des
\dew
\det
\deu
\dA
\dA+
\dc
\dC int4
\dd
\do ->>
\df lower
\df+ lower
\da sum
\dl
\dP
\dX
\drds
\dconfig work_mem
\dconfig *lock_timeout
\l postgres
\sv rich
\sv+ rich
\echo == rows
insert into customers (name, born, mood) values ('Ada', '1815-12-10', 'happy'), ('Bob', null, default) returning *;
insert into orders (customer, total, placed) select 1, i * 1.5, '2024-01-01 00:00+00' :: timestamptz + i * interval '1 hour' from generate_series(1, 3) i;
select * from rich \gx
select id, total from orders order by id \g (format=csv)
select 1 as one, 2 as two \gset my_
\echo :my_one :my_two
select 'select ' || i from generate_series(1, 2) i \gexec
select id, name, born from customers \gdesc
select c.name, o.id, o.total from customers c join orders o on o.customer = c.id \crosstabview name id total
\pset null '(null)'
table customers order by 1;
\x
table customers order by 1;
\x auto
select repeat('x', 20) a, repeat('y', 200) b;
\x off
\pset format unaligned
table customers order by 1;
\pset format html
table customers order by 1;
\pset format aligned
\t
select 1;
\t
\echo == copy
\copy customers (name, born) from pstdin with (format csv, header)
\copy customers (name, born) to stdout with csv header
\copy (select id, total from orders order by id) to stdout (delimiter '|')
copy customers (name) from stdin;
Cleo
Dora\tx
\.
copy customers (name) from stdin;
Emil
\.
copy customers to stdout;
\copy nothing from '/dev/null'
\copy customers from '/does/not/exist'
\echo == watch
create temp sequence turns;
select 'turn ' || nextval('turns') as turn, 1 / (3 - currval('turns')) as left \watch 0.05
\echo == errors
select 1 / 0;
select nothing from customers;
select * from customers where nam = 'x';
insert into orders (customer) values (99);
insert into customers (id, name) values (1, 'again');
insert into customers (name, mood) values ('Fay', 'angry');
\set VERBOSITY terse
select lower(1, 2);
\set VERBOSITY sqlstate
select lower(1, 2);
\set VERBOSITY default
\echo :SQLSTATE :LAST_ERROR_SQLSTATE :LAST_ERROR_MESSAGE :ROW_COUNT :ERROR
\set ON_ERROR_ROLLBACK on
begin;
select 1 / 0;
select 'goes on';
commit;
\set AUTOCOMMIT off
select 1;
\echo :AUTOCOMMIT
rollback;
\set AUTOCOMMIT on
\set SHOW_ALL_RESULTS off
select 1 \; select 2;
\set SHOW_ALL_RESULTS on
select 1 \; select 2;
\set FETCH_COUNT 2
table orders;
\unset FETCH_COUNT
\encoding
select :SERVER_VERSION_NUM / 10000 as major_version;
\echo :ENCODING :USER :DBNAME
\timing on
\timing off
\c - clerk
select current_user;
\dt shop.*
\c postgres postgres
explain (costs off) select * from shop.customers where id = 1;
notify x;
listen x;
