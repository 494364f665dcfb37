-- Online migrations of Pagila, for PagilaMigrationTest. Each line is one query of one session.
-- None of them can deadlock with PagilaClient in PostgreSQL.

-- Columns
alter table customer add column loyalty int not null default 0
alter table rental add column note text
alter table payment add column currency text default 'USD'
alter table rental rename column note to remark
alter table rental alter column remark set default 'none'
alter table rental drop column remark
alter table customer add column token uuid default gen_random_uuid()
alter table customer alter column loyalty type bigint
alter table film add column title_length int generated always as (length(title)) stored

-- NOT NULL without a long lock
alter table customer add constraint has_email check (email is not null) not valid
alter table customer validate constraint has_email
begin; alter table customer alter column email set not null; alter table customer drop constraint has_email; commit

-- A check over all partitions
alter table payment add constraint not_negative check (amount >= 0) not valid
alter table payment_p2022_07 validate constraint not_negative
alter table payment validate constraint not_negative

-- Indexes
create index concurrently rental_by_customer on rental (customer_id)
create index concurrently rental_open on rental (inventory_id) where return_date is null
create index concurrently customer_by_email on customer (lower(email))
create index concurrently film_by_feature on film using gin (special_features)
create index rental_by_staff on rental (staff_id)
alter index rental_by_staff rename to rental_staff
reindex index concurrently rental_by_customer
drop index concurrently idx_last_name
drop index rental_staff
create unique index concurrently customer_token on customer (token)
alter table customer add constraint customer_token unique using index customer_token

-- An index of the partitioned table, at once and partition by partition
create index payment_by_amount on payment (amount)
drop index payment_by_amount
create index payment_by_rental on only payment (rental_id)
create index concurrently payment_07_by_rental on payment_p2022_07 (rental_id)
alter index payment_by_rental attach partition payment_07_by_rental
create index concurrently payment_06_by_rental on payment_p2022_06 (rental_id)
alter index payment_by_rental attach partition payment_06_by_rental

-- Foreign keys
alter table rental add constraint rental_stock foreign key (inventory_id) references inventory not valid
alter table rental validate constraint rental_stock
alter table inventory add column supplier_id int
create table supplier (supplier_id int primary key)
alter table inventory add foreign key (supplier_id) references supplier
create table damage (inventory_id int references inventory on delete cascade, cost numeric)
begin; lock inventory; drop table damage; commit
alter table payment add foreign key (customer_id) references customer
alter table payment add foreign key (rental_id) references rental

-- Triggers, functions and policies
create table audit (rental_id int, at timestamptz default now())
create function audit() returns trigger language plpgsql as 'begin insert into audit values (new.rental_id); return new; end'
create trigger audit after insert on payment for each row execute function audit()
create or replace function last_updated() returns trigger language plpgsql as 'begin new.last_update = clock_timestamp(); return new; end'
alter table payment disable trigger audit
begin; lock payment; drop trigger audit on payment; commit
create policy of_store on customer using (store_id = 1)
alter table customer enable row level security

-- Types, views and sequences
alter type mpaa_rating add value 'NR'
alter type mpaa_rating add value 'PG-7' before 'PG'
alter domain year add constraint is_recent check (value > 1900)
create view open_rentals as select rental_id, customer_id from rental where return_date is null
create or replace view open_rentals as select rental_id, customer_id, staff_id from rental where return_date is null
refresh materialized view rental_by_category
refresh materialized view concurrently rental_by_category
alter sequence payment_payment_id_seq increment by 2

-- Options, comments and privileges
alter table rental set (fillfactor = 90)
alter table rental alter column customer_id set statistics 200
comment on table rental is 'one film, lent once'
grant select on all tables in schema public to public
analyze rental

-- A table is renamed, and a view takes its place
begin; alter table film_actor rename to casting; create view film_actor as select * from casting; commit
