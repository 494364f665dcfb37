-- Reports over the tables of sales-tables.sql.

-- name: query: count with a filter
SELECT count(*) FROM sale WHERE amount < 400;

-- name: query: few groups
SELECT state, count(*), sum(amount), round(avg(amount), 2) FROM sale GROUP BY state ORDER BY state;

-- name: query: many groups
SELECT buyer, sum(amount) FROM sale GROUP BY buyer ORDER BY 2 DESC, 1 LIMIT 5;

-- name: query: join
SELECT region, sum(amount) FROM sale JOIN buyer ON buyer.id = sale.buyer
GROUP BY region ORDER BY region;

-- name: query: by month
SELECT date_trunc('month', sold AT TIME ZONE 'UTC') AS month, count(*) FROM sale
GROUP BY month ORDER BY month;

-- name: query: jsonb filter
SELECT count(*) FROM sale WHERE extra ->> 'payment' = 'p2';

-- name: query: largest rows
SELECT id FROM sale ORDER BY amount DESC, id LIMIT 25;

-- name: query: index range
SELECT sum(amount) FROM sale WHERE buyer BETWEEN 5000 AND 6999;

-- name: query: window
SELECT count(*) FROM (SELECT rank() OVER (PARTITION BY buyer ORDER BY sold) AS nth FROM sale) ranked
WHERE nth = 1;

-- name: query: LIKE
SELECT count(*) FROM buyer WHERE email LIKE '%fe0%';
