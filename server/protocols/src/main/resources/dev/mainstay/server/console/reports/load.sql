SELECT member, extract(epoch FROM at)::bigint AS at, transactions_per_second::real AS transactions,
       errors_per_second::real AS errors, statement_p50_ms::real AS statement_p50,
       statement_p99_ms::real AS statement_p99, commit_p50_ms::real AS commit_p50,
       commit_p99_ms::real AS commit_p99, cpu_cores::real AS cpu, memory_bytes AS memory,
       disk_free_bytes AS disk,
       key_requests_per_second::real AS key_requests,
       lease_requests_per_second::real AS lease_requests,
       watch_events_per_second::real AS watch_events
FROM ha.load_history
WHERE at IS NOT NULL
