WITH sessions AS MATERIALIZED (SELECT member, pid FROM ha.activity)
SELECT slot_name, slot_type, plugin, database, active, wal_status,
       ha.snapshot_lsn() - coalesce(confirmed_flush_lsn, restart_lsn) AS lag_bytes,
       (SELECT min(member) FROM sessions WHERE pid = active_pid) AS member
FROM pg_replication_slots
ORDER BY slot_name
