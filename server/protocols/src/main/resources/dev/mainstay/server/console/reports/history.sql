-- $1 is the length of a step and $2 that of the whole period, in seconds. A step of several minutes
-- shows the worst of their percentiles and sizes.
SELECT member, extract(epoch FROM at)::bigint / $1::int * $1::int AS at,
       avg(transactions_per_second)::real AS transactions, avg(errors_per_second)::real AS errors,
       max(statement_p50_ms)::real AS statement_p50, max(statement_p99_ms)::real AS statement_p99,
       max(commit_p50_ms)::real AS commit_p50, max(commit_p99_ms)::real AS commit_p99,
       avg(cpu_cores)::real AS cpu, max(memory_bytes) AS memory, min(disk_free_bytes) AS disk,
       avg(key_requests_per_second)::real AS key_requests,
       avg(lease_requests_per_second)::real AS lease_requests,
       avg(watch_events_per_second)::real AS watch_events
FROM ha.load_by_minute
WHERE at > now() - $2::int * interval '1 second'
GROUP BY 1, 2
