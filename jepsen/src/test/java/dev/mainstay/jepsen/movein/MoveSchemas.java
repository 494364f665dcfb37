package dev.mainstay.jepsen.movein;

/// The larger schemas of [MoveInTest].
final class MoveSchemas {

    static final String OBSTACLES =
            """
            CREATE ROLE checked PASSWORD 'secret';
            CREATE EXTENSION seg; CREATE EXTENSION pgcrypto;
            CREATE TABLE parts (id int PRIMARY KEY, size seg);
            CREATE TABLE cards (id int PRIMARY KEY,
                hash bytea DEFAULT digest('', 'md5'),
                pin bytea DEFAULT pgp_sym_encrypt('', ''));
            CREATE FUNCTION plain() RETURNS trigger LANGUAGE plpgsql AS $$BEGIN
                new.body := to_ascii(new.body) || seg_size('1'); -- pg_ls_dir('.')
                EXECUTE 'SELECT pg_read_file($1)' USING 'a'; RETURN new; END$$;
            CREATE EXTENSION earthdistance CASCADE; CREATE EXTENSION tablefunc;
            CREATE POLICY small ON cards USING (xml_is_well_formed_content(id::text));
            CREATE VIEW of_parts AS TABLE parts;
            CREATE TABLE docs (id int PRIMARY KEY, tags text[], shapes polygon[],
                body text CHECK (xml_is_well_formed(body)));
            CREATE INDEX by_tag ON docs USING gist (point(id, id));
            CREATE TABLE keyless AS SELECT 1 AS n; DELETE FROM keyless;
            CREATE UNLOGGED TABLE cache AS SELECT 1 AS n;
            CREATE TYPE mood AS ENUM ('glad');
            CREATE TABLE moods (m mood, a mood[]) PARTITION BY HASH ((a[1]));
            CREATE TABLE by_mood PARTITION OF moods
                FOR VALUES WITH (MODULUS 2, REMAINDER 0);
            CREATE TABLE lists (LIKE moods) PARTITION BY HASH (a);
            CREATE TABLE by_list PARTITION OF lists
                FOR VALUES WITH (MODULUS 2, REMAINDER 0);
            SELECT lo_create(0), pg_stat_force_next_flush()
            """;

    /// All of it is legal on the source, and none of it may harm the source or stop the copy.
    static final String AWKWARD_SCHEMA =
            """
            CREATE TABLE shop (id int PRIMARY KEY); INSERT INTO shop VALUES (1);
            CREATE TABLE sale (id int PRIMARY KEY, shop int REFERENCES shop) PARTITION BY RANGE (id);
            CREATE TABLE sale_1 PARTITION OF sale FOR VALUES FROM (0) TO (10);
            CREATE TABLE sale_2 PARTITION OF sale DEFAULT; INSERT INTO sale VALUES (1, 1);
            CREATE TABLE owner (id int PRIMARY KEY); CREATE DOMAIN small AS int;
            CREATE FUNCTION is_fine(int) RETURNS bool IMMUTABLE RETURN true;
            CREATE TABLE old_rows (id int PRIMARY KEY, n int, s small, a small[], owner int,
                m int CHECK (is_fine(m)), CHECK (id > 0));
            INSERT INTO old_rows VALUES (1, -1, 99, '{99}', 7, 1), (2, -1, 1, '{}', 7, -1);
            ALTER TABLE old_rows ADD CHECK (n > 0) NOT VALID,
                ADD FOREIGN KEY (owner) REFERENCES owner NOT VALID;
            ALTER DOMAIN small ADD CHECK (VALUE < 9) NOT VALID;
            CREATE OR REPLACE FUNCTION is_fine(int) RETURNS bool IMMUTABLE RETURN $1 > 0;
            CREATE FUNCTION fold(text) RETURNS text IMMUTABLE RETURN lower($1);
            CREATE FUNCTION key_of(text) RETURNS text IMMUTABLE LANGUAGE plpgsql
                AS 'BEGIN RETURN fold($1); END';
            CREATE TABLE named (name text PRIMARY KEY); CREATE INDEX ON named (key_of(name));
            CREATE TABLE doubled (n int, twice int GENERATED ALWAYS AS (2 * n) STORED);
            CREATE TABLE computed_key (n int, id int GENERATED ALWAYS AS (-n) STORED PRIMARY KEY);
            CREATE TABLE shifted (id int PRIMARY KEY DEFERRABLE, v text);
            CREATE TABLE documents (n int, j json);
            ALTER TABLE doubled REPLICA IDENTITY FULL; ALTER TABLE shifted REPLICA IDENTITY FULL;
            ALTER TABLE computed_key REPLICA IDENTITY FULL;
            ALTER TABLE documents REPLICA IDENTITY FULL;
            CREATE TABLE appended (n int NOT NULL); CREATE UNIQUE INDEX gone ON appended (n);
            ALTER TABLE appended REPLICA IDENTITY USING INDEX gone; DROP INDEX gone;
            INSERT INTO doubled VALUES (1); INSERT INTO computed_key VALUES (1), (2);
            INSERT INTO shifted VALUES (1, 'a'), (2, 'b'), (3, 'c'); INSERT INTO named VALUES ('A');
            INSERT INTO documents VALUES (1, '[1]'), (1, '[ 1]'); INSERT INTO appended VALUES (1)
            """;

    /// Roles, memberships, settings and privileges of the database `ruled`.
    static final String RULES =
            """
            CREATE ROLE r_admins; CREATE ROLE r_gone LOGIN; CREATE ROLE r_old LOGIN;
            CREATE ROLE r_former LOGIN SUPERUSER PASSWORD 'leaked' IN ROLE r_admins;
            CREATE ROLE r_lead LOGIN BYPASSRLS PASSWORD 'a' VALID UNTIL '2040-01-01';
            GRANT r_admins, pg_read_all_data TO r_lead WITH ADMIN OPTION;
            GRANT CREATE ON DATABASE ruled TO r_gone, r_lead;
            ALTER ROLE r_lead SET search_path = a, b; ALTER DATABASE ruled SET app.x = 1;
            CREATE TABLE pay (n int PRIMARY KEY); GRANT SELECT ON pay TO r_admins
            """;

    /// Changes each kind of [#RULES].
    static final String RULE_CHANGES =
            """
            ALTER ROLE r_former NOLOGIN NOSUPERUSER PASSWORD NULL; REVOKE r_admins FROM r_former;
            ALTER ROLE r_lead NOBYPASSRLS NOINHERIT CONNECTION LIMIT 1 PASSWORD 'b'
                VALID UNTIL '2020-01-01';
            REVOKE ADMIN OPTION FOR r_admins FROM r_lead; REVOKE pg_read_all_data FROM r_lead;
            REVOKE ALL ON DATABASE ruled FROM PUBLIC, r_gone; DROP ROLE r_gone;
            ALTER ROLE r_old RENAME TO r_renamed; CREATE ROLE "r_ New" LOGIN IN ROLE r_admins;
            ALTER DATABASE ruled OWNER TO r_lead; ALTER DATABASE ruled RESET app.x;
            ALTER ROLE r_lead RESET ALL; ALTER ROLE r_lead IN DATABASE ruled SET app.y = 2;
            REVOKE SELECT ON pay FROM r_admins
            """;

    /// One of each thing that the move of the database `whole` must carry over.
    static final String WHOLE =
            """
            CREATE ROLE readers; CREATE ROLE ann LOGIN PASSWORD 'x' IN ROLE readers;
            ALTER ROLE postgres PASSWORD 'not for the target';
            ALTER ROLE ann SET work_mem = '5MB'; ALTER DATABASE whole OWNER TO ann;
            ALTER DATABASE whole SET search_path = "A b", public;
            ALTER DATABASE whole SET TimeZone = 'Asia/Tokyo';
            ALTER DATABASE whole SET extra_float_digits = -3;
            ALTER DATABASE whole SET quote_all_identifiers = on;
            CREATE TABLE languages AS SELECT 'english'::regconfig;
            REVOKE TEMP ON DATABASE whole FROM PUBLIC; CREATE SCHEMA "A b";
            CREATE TABLE "A b"."it's" (id int GENERATED ALWAYS AS IDENTITY PRIMARY KEY,
                at timestamptz DEFAULT now(), f float8 DEFAULT pi(), "ü" jsonb, b bytea,
                twice int GENERATED ALWAYS AS (id * 2) STORED);
            INSERT INTO "A b"."it's" ("ü", b) VALUES ('{"é": 1.50}', 'x'), (NULL, '');
            CREATE INDEX by_key ON "A b"."it's" USING gin ("ü");
            GRANT SELECT ON "A b"."it's" TO readers;
            CREATE MATERIALIZED VIEW total AS SELECT sum(twice) FROM "A b"."it's";
            CREATE SEQUENCE unused; SELECT setval('unused', 42, false);
            CREATE FUNCTION one() RETURNS int BEGIN ATOMIC SELECT 1; END;
            """;

    /// Hash partitions by text, and text that cannot be converted from WIN1252.
    static final String HASHED_TEXT =
            """
            CREATE TABLE w ("A word" text, j jsonb, note text) PARTITION BY HASH ("A word");
            CREATE TABLE e (LIKE w) PARTITION BY HASH (left("A word", 1), (j ->> 0));
            CREATE TABLE w0 PARTITION OF w FOR VALUES WITH (MODULUS 2, REMAINDER 0);
            CREATE TABLE w1 PARTITION OF w FOR VALUES WITH (MODULUS 2, REMAINDER 1);
            CREATE TABLE e0 PARTITION OF e FOR VALUES WITH (MODULUS 1, REMAINDER 0)
                PARTITION BY LIST (note);
            CREATE TABLE e00 PARTITION OF e0 DEFAULT; CREATE TABLE odd (t text);
            INSERT INTO w SELECT g, NULL, 'é' FROM generate_series(1, 20) g;
            INSERT INTO w SELECT 'é' || g FROM generate_series(1, 20) g;
            INSERT INTO e VALUES ('aé', '["é"]'); INSERT INTO odd VALUES (chr(129))
            """;

    private MoveSchemas() {}
}
