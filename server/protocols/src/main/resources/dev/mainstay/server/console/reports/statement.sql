-- The totals of the query id $2 in the database $1. A member that does not answer has no `calls`.
SELECT member, pg_get_userbyid(userid) AS role, calls, rows, total_exec_time / 1000 AS seconds,
       max_exec_time / 1000 AS max_seconds, query AS beginning
FROM ha.stat_statements
WHERE dbid = $1::oid AND queryid = $2::bigint OR userid IS NULL
ORDER BY member, role
