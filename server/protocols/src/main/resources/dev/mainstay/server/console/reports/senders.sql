-- A standby cluster shows only on the node that it follows. Logical consumers show as slots.
SELECT application_name AS name, state, extract(epoch FROM replay_lag) AS lag_seconds
FROM pg_stat_replication
WHERE pid IS NULL OR pid NOT IN (SELECT pid FROM pg_stat_activity)
