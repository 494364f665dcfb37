-- $3 is 'minute' or 'hour'. Each step of the last $4 seconds that has calls or samples has a row.
SELECT member, extract(epoch FROM at)::bigint AS at, extract(epoch FROM now())::bigint AS now,
       sum(calls) AS calls, (sum(total_exec_time) / nullif(sum(calls), 0))::real AS mean,
       max(max_exec_time)::real AS max, (sum(rows) / nullif(sum(calls), 0))::real AS rows,
       coalesce(sum(total_exec_time) / 1000, 0)::real AS total, (sum(locked) / 1000)::real AS locked
FROM (SELECT member, at, calls, rows, total_exec_time, max_exec_time, 0 AS locked
      FROM ha.statement_history
      WHERE dbid = $1::oid AND queryid = $2::bigint AND step = $3::text
      UNION ALL
      SELECT member, at, 0, 0, NULL, NULL, CASE wait_event_type WHEN 'Lock' THEN sampled_time ELSE 0 END
      FROM ha.statement_waits
      WHERE dbid = $1::oid AND queryid = $2::bigint AND step = $3::text) steps
WHERE at > now() - $4::int * interval '1 second'
GROUP BY 1, 2
