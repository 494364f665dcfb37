SELECT planid::text, min(first_call) AS first_call, max(last_call) AS last_call, sum(calls) AS calls,
       sum(total_exec_time) / 1000 AS seconds, max(max_exec_time) / 1000 AS max_seconds,
       array_agg(DISTINCT member) AS members,
       (array_agg(plan ORDER BY max_exec_time DESC) FILTER (WHERE plan IS NOT NULL))[1] AS plan
FROM ha.statement_plans
WHERE dbid = $1::oid AND queryid = $2::bigint
GROUP BY planid
ORDER BY first_call
