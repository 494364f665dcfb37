-- Objects that meet the conditions of upgrade-check. A comment with an arrow has a part of an
-- item's text, and all the objects that the item must list.
CREATE FUNCTION fire() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RETURN NEW; END';
CREATE FUNCTION pathed(int) RETURNS int LANGUAGE plpgsql SET search_path = public AS 'BEGIN RETURN $1; END';
CREATE TYPE pair AS (a int, b int);
CREATE FUNCTION one(OUT p pair) LANGUAGE plpgsql AS 'BEGIN END';
CREATE FUNCTION two(OUT p pair, OUT q int) LANGUAGE plpgsql AS 'BEGIN END';
CREATE TYPE mood AS ENUM ('ok');
CREATE FUNCTION shown(mood) RETURNS json LANGUAGE sql AS 'SELECT to_json(1)';
CREATE CAST (mood AS json) WITH FUNCTION shown(mood);
-- rely on their order -> indexed_value(integer), key_count(), one(), pathed(integer), quoting(), shown(mood), two()
-- on the current search_path -> fire(), indexed_value(integer), key_count(), one(), pathed(integer), two()
-- with SET search_path -> pathed(integer)
-- only OUT parameter -> one()
-- 42P02 -> indexed_value(integer), pathed(integer)
-- cast to json -> mood

CREATE DOMAIN document AS jsonb;
CREATE TABLE t (id int, code char(3), tags int[], doc jsonb, docs document[], words tsvector);
CREATE INDEX by_code ON t (code);
CREATE INDEX by_tags ON t (tags);
CREATE INDEX computed ON t ((id + 1));
CREATE INDEX positive ON t (id) WHERE id > 0;
CREATE INDEX covering ON t (id) INCLUDE (doc);
-- over char(n) -> by_code, by_tags, computed
-- Check the rebuilt indexes -> computed, positive
-- with INCLUDE -> covering
-- large jsonb -> t.doc, t.docs
-- text search vectors -> t.words

CREATE DOMAIN required AS int NOT NULL;
CREATE DOMAIN nested AS required;
CREATE DOMAIN checked AS int CHECK (VALUE IS NOT NULL);
CREATE TABLE parent (a int PRIMARY KEY, b int, UNIQUE (a, b));
CREATE TABLE child (a int, b int, c checked, n nested CONSTRAINT narrow REFERENCES parent ON DELETE SET NULL);
ALTER TABLE child ADD CONSTRAINT wide FOREIGN KEY (a, b) REFERENCES parent (a, b) ON DELETE SET NULL (b) ON UPDATE SET NULL;
CREATE TRIGGER early BEFORE DELETE ON parent FOR EACH ROW EXECUTE FUNCTION fire();
CREATE TRIGGER late AFTER DELETE ON parent FOR EACH ROW EXECUTE FUNCTION fire();
CREATE CONSTRAINT TRIGGER queued AFTER INSERT ON child DEFERRABLE FOR EACH ROW EXECUTE FUNCTION fire();
-- must pass its domain -> child.c, child.n
-- clears all columns -> wide on child
-- 23502 -> narrow on child
-- A cascade obeys -> narrow on child, wide on child
-- AFTER triggers -> late on parent
-- deferred trigger -> queued on child

CREATE TABLE g (a int, s int GENERATED ALWAYS AS (a + 1) STORED, v int GENERATED ALWAYS AS (a + 2) VIRTUAL);
ALTER TABLE g REPLICA IDENTITY FULL;
CREATE TRIGGER of_a AFTER UPDATE OF a ON g FOR EACH ROW EXECUTE FUNCTION fire();
CREATE TRIGGER of_s AFTER UPDATE OF s ON g FOR EACH ROW EXECUTE FUNCTION fire();
-- UPDATE OF a generated -> of_s on g
-- generated column keeps -> g.s
-- virtual column -> g

CREATE TABLE base (a int);
CREATE TABLE heir () INHERITS (base);
CREATE VIEW lower_view AS SELECT a FROM base;
ALTER VIEW lower_view ALTER a SET DEFAULT 1;
-- TRUNCATE ONLY -> base
-- INSERT into a view -> lower_view

CREATE EXTENSION vector;
CREATE TABLE points (v vector(2));
CREATE INDEX nearest ON points USING hnsw (v vector_l2_ops);
-- ON ALL FUNCTIONS -> extension vector
-- Vector indexes -> nearest
-- 2 kB -> extension vector

-- Grant HISTORY to the roles -> followed_orders
CREATE TABLE followed_orders (id int PRIMARY KEY);
GRANT SELECT ON followed_orders TO PUBLIC;
-- Index the columns that the policies -> tenant_notes
CREATE TABLE tenant_notes (id int PRIMARY KEY);
ALTER TABLE tenant_notes ENABLE ROW LEVEL SECURITY;
-- Replace the keys and tokens -> app.api_token
ALTER ROLE ALL SET app.api_token = 'secret';

CREATE FUNCTION key_count() RETURNS bigint LANGUAGE plpgsql AS 'BEGIN RETURN (SELECT count(*) FROM kv); END';
-- write only kv -> key_count()

CREATE FUNCTION quoting() RETURNS int LANGUAGE sql SET backslash_quote = on AS 'SELECT 1';
-- stored settings whose values are refused -> quoting(): backslash_quote

CREATE ROLE role_maker CREATEROLE;
-- holders of CREATEROLE -> role_maker
CREATE FUNCTION indexed_value(int) RETURNS int IMMUTABLE LANGUAGE plpgsql AS 'BEGIN RETURN $1; END';
CREATE MATERIALIZED VIEW with_indexed_value AS SELECT indexed_value(1);
-- indexes and materialized views call -> indexed_value(integer)
CREATE PROCEDURE plain_call(int) LANGUAGE sql SET search_path = public AS 'SELECT $1';
-- own search path has every name -> pathed(integer), plain_call(integer)
ALTER DATABASE shop SET ha.stemmer_version = 'both';
-- a load may have set -> shop
ALTER DATABASE shop SET ha.postgres_version = 18;
ALTER DATABASE shop SET ha.ddl_rules = auto;
-- migrations are written for 15 or 16 -> shop
