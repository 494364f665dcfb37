-- A clinic's database with each kind of object that PostgreSQL 16, 17 and 18 have added.

CREATE ROLE staff;
CREATE ROLE head LOGIN PASSWORD 'of the head';
CREATE ROLE nurse LOGIN NOINHERIT;
CREATE ROLE porter LOGIN;
CREATE ROLE night_job LOGIN CONNECTION LIMIT 2;
COMMENT ON ROLE night_job IS 'Runs VACUUM.';
GRANT staff TO head WITH ADMIN OPTION;
GRANT staff TO nurse WITH INHERIT TRUE, SET FALSE;
GRANT staff TO porter WITH INHERIT FALSE GRANTED BY head;
GRANT staff TO porter WITH SET FALSE;
GRANT pg_maintain, pg_use_reserved_connections TO night_job;
GRANT pg_create_subscription TO head WITH INHERIT FALSE;
ALTER ROLE night_job SET transaction_timeout = '2h';
ALTER ROLE head SET createrole_self_grant = 'set, inherit';

CREATE EXTENSION btree_gist;
CREATE EXTENSION fuzzystrmatch;
CREATE EXTENSION ltree;
CREATE EXTENSION vector;
CREATE SCHEMA reports AUTHORIZATION head;

-- Collations

CREATE COLLATION simple_case (provider = builtin, locale = 'C.UTF-8');
CREATE COLLATION full_case (provider = builtin, locale = 'PG_UNICODE_FAST');
CREATE COLLATION any_case (provider = icu, locale = 'und-u-ks-level2', deterministic = false);
COMMENT ON COLLATION full_case IS 'Maps ß to SS.';

-- NOT NULL constraints, generated columns and UUIDs

CREATE DOMAIN dose AS numeric CONSTRAINT dose_is_given NOT NULL CHECK (VALUE > 0);
CREATE DOMAIN code AS text COLLATE pg_c_utf8 NOT NULL;
COMMENT ON CONSTRAINT dose_is_given ON DOMAIN dose IS 'Zero is no dose either.';

CREATE TABLE patient (
    id uuid PRIMARY KEY DEFAULT uuidv7(),
    card uuid DEFAULT uuidv4(),
    number int GENERATED ALWAYS AS IDENTITY,
    name text COLLATE full_case CONSTRAINT name_is_known NOT NULL,
    town text COLLATE pg_unicode_fast,
    zip text COLLATE pg_c_utf8,
    mail text COLLATE any_case,
    street text STORAGE EXTERNAL COLLATE "unicode",
    height numeric NOT NULL,
    weight numeric,
    mass_index numeric GENERATED ALWAYS AS (round(weight / height ^ 2, 1)) CHECK (mass_index < 99),
    initial text GENERATED ALWAYS AS (left(zip, 1)) VIRTUAL NOT NULL,
    sound text GENERATED ALWAYS AS (soundex(name)) STORED,
    chart jsonb CHECK (chart IS JSON OBJECT),
    recall interval DEFAULT 'infinity',
    lot int DEFAULT random(1, 0x10),
    UNIQUE (number) INCLUDE (zip)
);
INSERT INTO patient (name, town, zip, mail, height, weight, chart)
SELECT 'Straße ' || n, 'town ' || n % 7, n % 7 || '000', n || '@Example.org', 1.5 + n % 5 / 10.0,
    nullif(50 + n % 40, 50),
    JSON_OBJECT('blood': 'AB', 'pulse': 60 + n % 30, 'drugs': JSON_ARRAY(
        JSON_OBJECT('name': 'salt', 'at': JSON_ARRAY(8, 20)) RETURNING jsonb) RETURNING jsonb)
FROM generate_series(1, 200) n;
ALTER TABLE patient ADD CONSTRAINT weight_is_known NOT NULL weight NOT VALID;
CREATE INDEX ON patient (casefold(name));
CREATE INDEX by_pulse ON patient (JSON_VALUE(chart, '$.pulse' RETURNING int));
CREATE INDEX ON patient (metaphone(zip, 4)) WHERE JSON_EXISTS(chart, '$.drugs');
COMMENT ON CONSTRAINT name_is_known ON patient IS 'Ask at the desk.';
COMMENT ON CONSTRAINT weight_is_known ON patient IS 'Older rows lack it.';
COMMENT ON CONSTRAINT patient_height_not_null ON patient IS 'Has its default name.';
COMMENT ON COLUMN patient.mass_index IS 'Is computed when it is read.';

CREATE TABLE note (
    id int PRIMARY KEY,
    author text CONSTRAINT signed NOT NULL NO INHERIT,
    body text NOT NULL,
    topic text,
    size int GENERATED ALWAYS AS (length(body))
);
CREATE TABLE draft (
    CONSTRAINT has_topic NOT NULL topic,
    NOT NULL body,
    size int GENERATED ALWAYS AS (octet_length(body)),
    PRIMARY KEY (id)
) INHERITS (note);
CREATE TABLE memo (PRIMARY KEY (id)) INHERITS (note);
INSERT INTO note VALUES (1, 'Ann', 'é', NULL);
INSERT INTO draft VALUES (2, NULL, 'é', 'x');
INSERT INTO memo VALUES (3, NULL, 'é', NULL);
ALTER TABLE note ADD NOT NULL topic NOT VALID;
ALTER TABLE memo RENAME TO reminder;

-- Temporal keys, and constraints that are not enforced

CREATE TABLE bed (
    id int,
    open daterange,
    ward ltree NOT NULL,
    PRIMARY KEY (id, open WITHOUT OVERLAPS)
);
CREATE TABLE stay (
    id int PRIMARY KEY,
    bed int,
    during daterange,
    patient int CONSTRAINT of_patient REFERENCES patient (number) NOT ENFORCED,
    nights int CONSTRAINT is_short CHECK (nights < 30) NOT ENFORCED,
    leave datemultirange,
    UNIQUE (bed, during WITHOUT OVERLAPS),
    CONSTRAINT one_leave UNIQUE (patient, leave WITHOUT OVERLAPS) DEFERRABLE,
    FOREIGN KEY (bed, PERIOD during) REFERENCES bed (id, PERIOD open)
);
INSERT INTO bed VALUES (1, '[2020-01-01,2025-01-01)', 'east.first-floor'),
    (1, '[2025-01-01,)', 'east.second-floor'), (2, '[2020-01-01,)', 'west');
INSERT INTO stay VALUES (1, 1, '[2024-12-01,2025-02-01)', 9999, 62, '{[2024-12-24,2024-12-27)}');
CREATE INDEX ON bed USING gist (ward);
CREATE INDEX ON bed USING hash (ward);
COMMENT ON CONSTRAINT bed_pkey ON bed IS 'A bed is in one ward at a time.';
COMMENT ON CONSTRAINT is_short ON stay IS 'Is only a wish.';

-- Partitioned tables

CREATE TABLE visit (
    id bigint GENERATED ALWAYS AS IDENTITY (START 1_000),
    site int CONSTRAINT has_site NOT NULL,
    room int,
    slot int4range,
    patient int,
    minutes int GENERATED ALWAYS AS (upper(slot) - lower(slot)),
    PRIMARY KEY (id, site),
    EXCLUDE USING gist (site WITH =, room WITH =, slot WITH &&)
) PARTITION BY LIST (site);
CREATE TABLE visit_north PARTITION OF visit FOR VALUES IN (1);
CREATE TABLE visit_south PARTITION OF visit (room NOT NULL) FOR VALUES IN (2, 3)
    PARTITION BY LIST (site);
CREATE TABLE visit_coast PARTITION OF visit_south DEFAULT;
CREATE TABLE visit_west (
    site int NOT NULL,
    id bigint NOT NULL,
    room int,
    slot int4range,
    patient int,
    minutes int GENERATED ALWAYS AS (upper(slot) - lower(slot))
);
ALTER TABLE visit ATTACH PARTITION visit_west FOR VALUES IN (4);
INSERT INTO visit (site, room, slot, patient)
SELECT 1 + n % 4, 1, int4range(10 * n, 10 * n + 5), 190 + n FROM generate_series(1, 20) n;
ALTER TABLE visit ADD FOREIGN KEY (patient) REFERENCES patient (number) NOT VALID;

CREATE TABLE invoice (
    id int GENERATED BY DEFAULT AS IDENTITY PRIMARY KEY,
    visit bigint,
    site int,
    amount dose,
    tariff code DEFAULT 'A',
    cents bigint GENERATED ALWAYS AS (amount * 100) STORED,
    FOREIGN KEY (visit, site) REFERENCES visit
);
INSERT INTO invoice (visit, site, amount) SELECT id, site, minutes FROM visit;

CREATE TABLE shift (
    site int,
    hours tsrange,
    PRIMARY KEY (site, hours WITHOUT OVERLAPS)
) PARTITION BY RANGE (site);
CREATE TABLE shift_rest PARTITION OF shift DEFAULT;
INSERT INTO shift VALUES (1, '[2025-01-01 08:00,2025-01-01 16:00)');

-- Vectors

CREATE TABLE scan (
    id int PRIMARY KEY,
    whole vector(3) NOT NULL,
    half halfvec(3) DEFAULT '[0,0.5,1]',
    sparse sparsevec(5)
);
INSERT INTO scan
SELECT n, ARRAY[n, n % 7, 0.1], ARRAY[n % 5, 1, n / 8.0], format('{1:%s,4:0.25}/5', n)::sparsevec
FROM generate_series(1, 100) n;
CREATE INDEX nearest ON scan USING hnsw (whole vector_l2_ops) WITH (m = 8, ef_construction = 32);
CREATE INDEX ON scan USING hnsw (half halfvec_cosine_ops);
CREATE INDEX ON scan USING hnsw (sparse sparsevec_ip_ops) WHERE id > 10;
CREATE INDEX ON scan USING hnsw ((binary_quantize(whole)::bit(3)) bit_hamming_ops);
CREATE INDEX ON scan USING ivfflat (whole) WITH (lists = 2);
CREATE INDEX ON scan USING ivfflat ((whole::halfvec(3)) halfvec_ip_ops) WITH (lists = 2);
COMMENT ON INDEX nearest IS 'Finds similar scans.';
ALTER ROLE nurse SET hnsw.ef_search = 80;

-- Statistics objects

CREATE STATISTICS places ON town, zip FROM patient;
CREATE STATISTICS reports.builds (ndistinct, mcv) ON height, (round(weight)) FROM patient;
CREATE STATISTICS ON (lower(town)) FROM patient;
CREATE STATISTICS rooms (dependencies) ON site, room FROM visit;
ALTER STATISTICS places SET STATISTICS 50;
ALTER STATISTICS reports.builds OWNER TO head;
COMMENT ON STATISTICS places IS 'The zip code decides the town.';

-- Views

CREATE VIEW reports.drugs AS
SELECT p.number, d.*
FROM patient p, JSON_TABLE(p.chart, '$.drugs[*]' AS drugs PASSING 12 AS noon COLUMNS (
    position FOR ORDINALITY,
    name text,
    amount numeric PATH '$.amount' DEFAULT 1 ON EMPTY ERROR ON ERROR,
    is_late boolean EXISTS PATH '$.at[*] ? (@ > $noon)',
    hours jsonb PATH '$.at[*]' WITH CONDITIONAL WRAPPER,
    NESTED PATH '$.at[*]' COLUMNS (hour int PATH '$'))) d;
CREATE VIEW reports.charts WITH (security_invoker) AS
SELECT number,
    JSON_VALUE(chart, '$.pulse.integer()' RETURNING int DEFAULT 0 ON ERROR) AS pulse,
    JSON_QUERY(chart, '$.blood' RETURNING text OMIT QUOTES) AS blood,
    JSON_EXISTS(chart, 'strict $.allergies' FALSE ON ERROR) AS is_allergic,
    JSON_OBJECT('town': town, 'weight' VALUE weight ABSENT ON NULL WITH UNIQUE KEYS) AS card,
    JSON_ARRAY(height, weight NULL ON NULL RETURNING jsonb) AS sizes,
    JSON_SERIALIZE(JSON('{"a": 1}') RETURNING bytea) AS bytes,
    JSON_SCALAR(zip),
    mail IS NOT JSON SCALAR AS is_plain,
    jsonb_strip_nulls(chart, true)
FROM patient;
CREATE VIEW reports.towns AS
SELECT town, any_value(zip), JSON_ARRAYAGG(number ORDER BY number) FILTER (WHERE number < 20),
    JSON_OBJECTAGG(number: height RETURNING jsonb), array_sort(array_agg(DISTINCT height)),
    JSON_ARRAY(SELECT id FROM bed ORDER BY id) AS beds
FROM (SELECT * FROM patient WHERE number < 0b110010)
GROUP BY town;
CREATE VIEW reports.sessions AS
SELECT SYSTEM_USER, now() AT LOCAL AS here, date_add(now(), '1 day', 'Europe/Oslo'),
    CURRENT_DATE, '-infinity'::interval AS never, uuid_extract_version(uuidv7('1 hour')), column1
FROM (VALUES (1_000_000));
CREATE VIEW reports.similar_names AS
SELECT a.number, levenshtein(a.zip, '1000'), b.ward, subpath(b.ward, 0, 1)
FROM patient a JOIN bed b ON b.id = a.number AND b.ward ~ 'east.*{1}';
CREATE VIEW reports.forms AS
SELECT JSON(zip), JSON(chart) AS plain, JSON(town WITH UNIQUE KEYS) AS checked,
    upper(name COLLATE simple_case), initcap(name), mail LIKE '1@example.%' AS is_first,
    regexp_replace(string => zip, pattern => '0', replacement => 'o'), to_bin(number),
    crc32c(town::bytea), EXTRACT(WEEK FROM recall), pg_input_is_valid(zip, 'int'),
    JSON_ARRAYAGG(zip ABSENT ON NULL) OVER (ORDER BY number ROWS 1 PRECEDING),
    JSON_QUERY(chart, '$.drugs[*].name' WITH WRAPPER EMPTY ARRAY ON EMPTY ERROR ON ERROR)
FROM patient WHERE number < 0;
CREATE MATERIALIZED VIEW reports.similar_scans AS
SELECT id, whole <-> '[1,1,0]' AS distance, l2_norm(sparse) FROM scan ORDER BY id LIMIT 5;
CREATE VIEW cheap_invoice AS SELECT id, amount FROM invoice WHERE amount < 10 WITH CHECK OPTION;
COMMENT ON VIEW reports.drugs IS 'Has a row for each time of day.';

-- Routines

CREATE TABLE stock (drug text PRIMARY KEY, boxes int NOT NULL);
INSERT INTO stock VALUES ('salt', 1), ('sugar', 2);
CREATE FUNCTION count_stock(counted jsonb) RETURNS TABLE (action text, before int, after int)
BEGIN ATOMIC
    MERGE INTO stock s
    USING JSON_TABLE(counted, '$[*]' COLUMNS (drug text, boxes int)) c ON s.drug = c.drug
    WHEN MATCHED AND c.boxes <> s.boxes THEN UPDATE SET boxes = c.boxes
    WHEN MATCHED THEN DO NOTHING
    WHEN NOT MATCHED BY TARGET THEN INSERT VALUES (c.drug, c.boxes)
    WHEN NOT MATCHED BY SOURCE THEN DELETE
    RETURNING merge_action(), old.boxes, new.boxes;
END;
CREATE FUNCTION take(what text) RETURNS int
BEGIN ATOMIC
    UPDATE stock SET boxes = boxes - 1 WHERE drug = what
    RETURNING WITH (OLD AS was, NEW AS now) was.boxes - now.boxes;
END;
CREATE PROCEDURE discount(which int) SET transaction_timeout = '1min'
BEGIN ATOMIC
    WITH changed AS (
        MERGE INTO cheap_invoice i USING (SELECT which AS id) w ON i.id = w.id
        WHEN MATCHED THEN UPDATE SET amount = i.amount / 2 RETURNING i.id)
    SELECT count(*) FROM changed;
END;
CREATE FUNCTION pulse_of(chart jsonb, fallback int DEFAULT JSON_VALUE('60', '$' RETURNING int))
RETURNS int IMMUTABLE RETURN coalesce(JSON_VALUE(chart, '$.pulse' RETURNING int), fallback);
CREATE FUNCTION drugs() RETURNS text[] LANGUAGE plpgsql AS $$
DECLARE
    names public.stock.drug%TYPE[] := ARRAY(SELECT drug FROM public.stock ORDER BY 1);
BEGIN
    RETURN array_reverse(names);
END $$;
CREATE FUNCTION keep_row() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RETURN OLD; END';
CREATE TRIGGER keep_chart BEFORE UPDATE ON patient
FOR EACH ROW WHEN (NOT JSON_EXISTS(new.chart, '$.blood')) EXECUTE FUNCTION keep_row();
CREATE POLICY with_chart ON patient TO staff USING (chart IS JSON WITH UNIQUE KEYS);

-- Privileges

GRANT MAINTAIN ON patient, reports.similar_scans TO night_job;
GRANT SELECT, MAINTAIN ON visit TO head WITH GRANT OPTION;
GRANT ALL ON stock TO staff;
GRANT SELECT, INSERT, UPDATE, DELETE, TRUNCATE, REFERENCES, TRIGGER ON bed TO staff;
GRANT ALL ON stay TO staff;
REVOKE DELETE ON stay FROM staff;
REVOKE TRUNCATE ON note FROM postgres;
REVOKE MAINTAIN ON stock FROM postgres;
REVOKE MAINTAIN, TRUNCATE ON shift FROM postgres;
SET ROLE head;
GRANT MAINTAIN ON visit TO nurse;
RESET ROLE;
ALTER DEFAULT PRIVILEGES IN SCHEMA reports GRANT MAINTAIN ON TABLES TO night_job;
ALTER DEFAULT PRIVILEGES FOR ROLE head GRANT ALL ON TABLES TO staff;
ALTER DEFAULT PRIVILEGES GRANT SELECT ON LARGE OBJECTS TO staff;

-- Publications

CREATE PUBLICATION billing FOR TABLE invoice WITH (publish_generated_columns = stored);
CREATE PUBLICATION sounds FOR TABLE patient (id, sound) WHERE (id IS NOT NULL), visit
    WITH (publish = 'insert', publish_via_partition_root);
COMMENT ON PUBLICATION billing IS 'Sends the cents too.';
