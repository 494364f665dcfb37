SELECT member, extract(epoch FROM at)::bigint AS at, transactions_per_second::real AS transactions,
       errors_per_second::real AS errors, commit_ms::real, disk_free_bytes AS disk
FROM ha.load_history
WHERE at IS NOT NULL
