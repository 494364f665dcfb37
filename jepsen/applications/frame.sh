# What surrounds the scenario named $1: a role that is no superuser, the role's database, the
# functions that scenarios use, and a dump and restore of what the application has left.
# A scenario runs in an empty folder, and fails with its first command that fails.
set -Eeuo pipefail
trap 'echo "${BASH_SOURCE[0]}:$LINENO: failed: $BASH_COMMAND" >&2' ERR

# The scenario's own files.
here=$applications/$1
export HOME=$PWD PGUSER=app_${1//-/_} PGPASSWORD=secret
export PGDATABASE=$PGUSER
export DATABASE_URL=postgres://$PGUSER:$PGPASSWORD@$PGHOST:$PGPORT/$PGDATABASE

sql() { psql -XAtq -v ON_ERROR_STOP=1 "$@"; }
as_superuser() { sql -U postgres -d postgres "$@"; }

# expect WANTED COMMAND...: the command prints exactly this.
expect() {
  local printed
  printed=$("${@:2}")
  [ "$printed" = "$1" ] || { printf '%s\nwanted: %s\nprinted: %s\n' "${*:2}" "$1" "$printed"; false; }
}

# shows PATTERN COMMAND...: a line that the command prints matches this extended pattern.
shows() {
  local printed
  printed=$("${@:2}")
  grep -qE -- "$1" <<<"$printed" || { printf '%s\n%s\nlacks: %s\n' "${*:2}" "$printed" "$1"; false; }
}

# eventually COMMAND...: the command succeeds within some minutes.
eventually() {
  local deadline=$((SECONDS + 600))
  until "$@" >/dev/null 2>&1; do
    [ "$SECONDS" -lt "$deadline" ] || { "$@"; return; }
    sleep 0.5
  done
}

# serve COMMAND...: runs a server until `stop_serving`, or until the scenario ends.
servers=()
serve() {
  "$@" &
  servers+=($!)
}
stop_serving() {
  [ ${#servers[@]} -eq 0 ] || { kill "${servers[@]}" && wait "${servers[@]}"; } || true
  servers=()
}
trap stop_serving EXIT

# Runs one of the scenario's modules where Node.js finds the installed packages.
run_module() {
  ln -sfn "$installed/node_modules" node_modules
  cp "$here/$1" .
  node "$1"
}

# The lines of a dump, without its random key. They are sorted because rows have no order.
# As in PostgreSQL, a restore moves the cast of a list of varchar values to its elements, so both go.
dumped() {
  pg_dump -U postgres "$1" | grep -vE '^\\(un)?restrict ' |
    sed -E "s/\(('[^']*'::character varying)\)::text/\1/g; s/\((ARRAY\[[^]]*::character varying\])\)::text\[\]/\1/g" | sort
}

# Rows that every dump leaves out show only in these counts.
row_counts() {
  as_superuser -d "$1" <<'END'
select format('select %L, count(*) from only %I.%I', tablename, schemaname, tablename) from pg_tables
where schemaname !~ '^(pg_.*|information_schema|ha)$' order by 1 \gexec
END
}

as_superuser -c "create role $PGUSER login password '$PGPASSWORD'" \
  -c "create database $PGDATABASE owner $PGUSER" -c "create database ${PGDATABASE}_copy" \
  -c "alter database ${PGDATABASE}_copy set ha.stemmer_version = $version"
shows "^$version\." sql -c 'show server_version'

# shellcheck source=/dev/null
. "$here/scenario.sh"
stop_serving

pg_dump -U postgres | as_superuser -d "${PGDATABASE}_copy" >/dev/null
# Through files, because a failure within <(...) would leave two equal, empty texts.
for database in "$PGDATABASE" "${PGDATABASE}_copy"; do
  dumped "$database" >"$database.compared"
  row_counts "$database" >>"$database.compared"
done
diff "$PGDATABASE.compared" "${PGDATABASE}_copy.compared"
