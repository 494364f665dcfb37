-- The totals of the query id $2 in the database $1. A member that does not answer has no `calls`.
-- A member of release 0.3 has totals, but no entry in ha.statement_texts.
WITH detailed AS MATERIALIZED (SELECT member FROM ha.statement_texts WHERE dbid = $1::oid AND queryid = $2::bigint)
SELECT member, pg_get_userbyid(userid) AS role, calls, rows, total_exec_time / 1000 AS seconds,
       max_exec_time / 1000 AS max_seconds, query AS beginning, member IN (TABLE detailed) AS has_details
FROM ha.stat_statements
WHERE dbid = $1::oid AND queryid = $2::bigint OR userid IS NULL
ORDER BY member, role
