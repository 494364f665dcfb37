# Prometheus's postgres_exporter: every collector scrapes without an error.
as_superuser -c "grant pg_monitor to $PGUSER"
sql -c 'create table visits as select generate_series(1, 100) as id'
# This version of the exporter reads columns of pg_stat_bgwriter that PostgreSQL 17 has removed.
options=(--no-collector.bgwriter)
[ "$version" != 15 ] || options=()
DATA_SOURCE_NAME="$DATABASE_URL?sslmode=disable" \
  serve prometheus-postgres-exporter --web.listen-address 127.0.0.1:9187 "${options[@]}" 2>exporter.log
eventually curl -fsS -o metrics http://127.0.0.1:9187/metrics
for metric in 'pg_up 1' 'pg_exporter_last_scrape_error 0' "pg_static.*short_version=.$version" \
  'pg_settings_max_connections.* [1-9]' "pg_database_size_bytes.*$PGDATABASE" pg_locks_count \
  "pg_stat_database_xact_commit.*$PGDATABASE" pg_stat_activity_count pg_stat_archiver_; do
  shows "^$metric" cat metrics
done
[ "$version" != 15 ] || shows ^pg_stat_bgwriter_ cat metrics
expect '' sed -n '/level=\(error\|warn\)/p' exporter.log
expect '' sed -n '/^pg_scrape_collector_success.* 0$/p' metrics
