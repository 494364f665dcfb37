# n8n: its migrations, an imported workflow that a webhook runs, statistics, and pruning.
export DB_TYPE=postgresdb DB_POSTGRESDB_HOST=$PGHOST DB_POSTGRESDB_PORT=$PGPORT \
  DB_POSTGRESDB_DATABASE=$PGDATABASE DB_POSTGRESDB_USER=$PGUSER DB_POSTGRESDB_PASSWORD=$PGPASSWORD \
  DB_POSTGRESDB_CONNECTION_TIMEOUT=120000 DB_PING_TIMEOUT_MS=120000 N8N_RUNNERS_GRANT_TOKEN_TTL=600 \
  N8N_LISTEN_ADDRESS=127.0.0.1 N8N_SECURE_COOKIE=false N8N_INSIGHTS_FLUSH_INTERVAL_SECONDS=1 \
  EXECUTIONS_DATA_PRUNE_MAX_COUNT=3 EXECUTIONS_DATA_HARD_DELETE_BUFFER=0 \
  EXECUTIONS_DATA_PRUNE_SOFT_DELETE_INTERVAL=0.1 EXECUTIONS_DATA_PRUNE_HARD_DELETE_INTERVAL=0.1
# Nothing may call home.
export N8N_DIAGNOSTICS_ENABLED=false N8N_VERSION_NOTIFICATIONS_ENABLED=false N8N_TEMPLATES_ENABLED=false \
  N8N_DYNAMIC_BANNERS_ENABLED=false N8N_LICENSE_AUTO_RENEW_ENABLED=false \
  N8N_DISABLED_MODULES=community-packages,mcp-registry
PATH=$installed/n8n/node_modules/.bin:$PATH
web() { curl -fsS -b cookies -c cookies -H 'Content-Type: application/json' "http://127.0.0.1:5678/$1" "${@:2}"; }

n8n import:workflow --input "$here/workflow.json"
n8n publish:workflow --id doubling
serve n8n start
eventually web healthz/readiness
for n in 1 2 3 4 5 6 7 8; do
  eventually expect "{\"doubled\":$((2 * n))}" web "webhook/double?n=$n"
done
eventually expect t sql -c "select count >= 8 from workflow_statistics where name = 'production_success'"
eventually expect 3 sql -c 'select count(*) from execution_entity'

web rest/owner/setup -d '{"email": "ann@harbour.test", "firstName": "Ann", "lastName": "Lee", "password": "A long secret 1"}'
shows Doubling web 'rest/workflows?includeFolders=true&includeScopes=true'
shows '"status":"success"' web rest/executions
shows '"total"' web rest/insights/summary
web rest/workflows/doubling/archive -X POST
eventually web rest/workflows/doubling -X DELETE
expect 0 sql -c 'select count(*) from execution_entity'
