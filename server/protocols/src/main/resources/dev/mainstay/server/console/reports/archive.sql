SELECT *, (SELECT setting FROM pg_settings WHERE name = 'ha.archive') AS url,
  (SELECT last_success FROM ha.archive_verification) AS last_verified
FROM pg_stat_archiver
