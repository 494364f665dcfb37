-- Reports over the table of large-tables.sql.

-- name: large: sum with a filter
SELECT count(*), sum(watts) FROM reading WHERE meter < 300;

-- name: large: groups
SELECT meter, max(watts), count(*) FROM reading GROUP BY meter ORDER BY meter;

-- name: large: text filter
SELECT count(*) FROM reading WHERE receipt LIKE '%abc%';
