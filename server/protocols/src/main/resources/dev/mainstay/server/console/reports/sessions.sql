SELECT member, pid, usename, datname, application_name, state, wait_event, query,
       datid AS dbid, query_id::text AS queryid,
       extract(epoch FROM now() - state_change) AS state_seconds,
       extract(epoch FROM now() - xact_start) AS transaction_seconds,
       CASE WHEN wait_event_type = 'Lock' THEN pg_blocking_pids(pid) END AS blockers
FROM ha.activity
WHERE backend_type IS DISTINCT FROM 'console'
ORDER BY state = 'idle', xact_start, pid
