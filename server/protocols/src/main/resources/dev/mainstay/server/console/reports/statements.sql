-- A query id is text, because a number of JavaScript cannot hold it.
SELECT dbid, queryid::text, min(query) AS query, min(datname::text) AS datname, sum(calls) AS calls, sum(rows) AS rows,
       sum(total_exec_time) / 1000 AS seconds
FROM ha.stat_statements LEFT JOIN pg_database ON oid = dbid
WHERE queryid IS NOT NULL
GROUP BY dbid, queryid
ORDER BY seconds DESC
LIMIT 20
