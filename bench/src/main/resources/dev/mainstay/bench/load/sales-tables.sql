-- The sales of a shop: 100,000 sales and 10,000 buyers for each unit of :scale.
CREATE TABLE buyer (id int PRIMARY KEY, email text NOT NULL, region text NOT NULL);
CREATE TABLE sale (id bigint PRIMARY KEY, buyer int NOT NULL, sold timestamptz NOT NULL,
    amount numeric(10, 2) NOT NULL, state text NOT NULL, extra jsonb NOT NULL);
BEGIN;
TRUNCATE buyer, sale;
INSERT INTO buyer SELECT n, md5(n::text) || '@example.org', 'r' || mod(n, 50)
    FROM generate_series(1, 10000 * :scale) n;
INSERT INTO sale SELECT n, 1 + mod(n * 104729, 10000 * :scale),
    to_timestamp(1700000000 + n * 31), mod(n * 37, 80000) * 0.01,
    ('{open,paid,shipped,returned}'::text[])[1 + mod(n, 4)],
    jsonb_build_object('payment', 'p' || mod(n, 6), 'lines', mod(n, 7))
    FROM generate_series(1::bigint, 100000 * :scale) n;
COMMIT;
CREATE INDEX ON sale (buyer);
VACUUM ANALYZE buyer, sale;
