SELECT *, (SELECT setting FROM pg_settings WHERE name = 'ha.archive') AS url FROM pg_stat_archiver
