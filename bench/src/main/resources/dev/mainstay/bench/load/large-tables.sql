-- A million meter readings for each unit of :scale, which is more than either system's cache holds.
CREATE TABLE reading AS SELECT n AS id, mod(n * 7919, 1000)::int AS meter,
    to_timestamp(1700000000 + n) AS taken, mod(n * 104729, 100000)::int AS watts, md5(n::text) AS receipt
    FROM generate_series(1::bigint, 1000000 * :scale) n;
VACUUM ANALYZE reading;
