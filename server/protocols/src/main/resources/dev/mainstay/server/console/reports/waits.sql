-- The arguments are those of trend.sql.
SELECT wait_event_type AS type, wait_event AS event, sum(sampled_time) / 1000 AS seconds
FROM ha.statement_waits
WHERE dbid = $1::oid AND queryid = $2::bigint AND step = $3::text AND at > now() - $4::int * interval '1 second'
GROUP BY 1, 2
ORDER BY seconds DESC
