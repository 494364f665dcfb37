-- Objects that come close to the conditions of upgrade-check, and meet none.
CREATE DOMAIN unchecked AS int;
CREATE TABLE plain (id int PRIMARY KEY, code char(3), doc json, n unchecked DEFAULT 1);
ALTER TABLE plain REPLICA IDENTITY FULL;
CREATE TABLE plain_child (id int REFERENCES plain DEFERRABLE, twice int GENERATED ALWAYS AS (id * 2) VIRTUAL);
CREATE VIEW plain_view AS SELECT id, doc::jsonb, ''::tsvector FROM plain;
CREATE TABLE parted (id int) PARTITION BY LIST (id);
CREATE TABLE part PARTITION OF parted DEFAULT;
