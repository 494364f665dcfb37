# Part of in-container: creates a cluster on the first peer. The work is done in a folder that is renamed
# at the end, by a node that listens on loopback only. So nobody ever sees a half-initialized cluster, and
# the next start begins again if a script fails.
# shellcheck shell=bash disable=SC2154

# Runs a command so that a signal ends the wait for it.
interruptibly() {
  "$@" &
  wait $!
}

create_unless_found() {
  interruptibly "$mainstay" discover "$config" "$archive" >/tmp/discovered
  case $(</tmp/discovered):${MAINSTAY_RESTORE:-false} in
    start:*) ;;
    *:true) create restore ;;
    restore:*) fail "no node has data, but the archive $archive has. Are the volumes mounted?" \
      "Set MAINSTAY_RESTORE=true to restore the archive, or name an empty archive to begin anew" ;;
    *)
      [ ! -e "${MAINSTAY_MARKER:-}" ] || fail "no node has data, but $MAINSTAY_MARKER says that this cluster has existed." \
        "Are the volumes mounted? To begin anew, delete that marker"
      create initialize
      ;;
  esac
}

# Lets the function $1 fill a new data directory.
create() {
  local first=/tmp/first.conf
  rm -rf "$data.new"
  {
    cat "$config"
    printf '%s = null\n' cluster.peers security.hba_file
    # Other ports keep health checks from passing too early.
    settings node.directory "$data.new" listen.host 127.0.0.1 listen.sql_port 7405 advertise.sql_port "$PGPORT" \
      listen.http_port 7406 advertise.http_port 7403
  } >$first
  PGPORT=7405 PGPASSFILE=$data.new/operator.pgpass "$1" $first
  # `mainstay discover` has found no member's data here.
  rm -rf "$data"
  mv "$data.new" "$data"
  sync "$volume"
}

restore() {
  [ -n "$archive" ] || fail "MAINSTAY_RESTORE needs the archive: postgres -c ha.archive=URL"
  # shellcheck disable=SC2086 # options are separated by blanks
  interruptibly "$mainstay" restore --archive "$archive" --config "$1" --tls ${MAINSTAY_RESTORE_OPTIONS:-}
}

# Sets locale, collate and ctype. Fails for an option that would change a result or a protection.
read_initdb_options() {
  local option
  # This removes quotes, and joins each option with its value.
  for option in $(sed -E "s/[\"']//g; s/([^ ]) +([^ -])/\1=\2/g" <<<"${POSTGRES_INITDB_ARGS:-}"); do
    case ${option,,} in
      --locale=*) locale=${option#*=} ;;
      --lc-collate=*) collate=${option#*=} ;;
      --lc-ctype=*) ctype=${option#*=} ;;
      --no-locale) locale=C ;;
      # These hold anyway, or change only PostgreSQL's files and messages.
      -e*utf*8 | --encoding=utf*8 | -k | --data-checksums | --no-data-checksums | --locale-provider=libc) ;;
      --auth-local=* | --no-sync | --no-instructions | --waldir=* | --wal-segsize=* | --lc-messages=*) ;;
      *)
        [[ $option =~ ^(-A=?|--auth=|--auth-host=)(scram-sha-256|md5|trust)$ ]] ||
          fail "POSTGRES_INITDB_ARGS: Mainstay would not obey $option. See docs/containers.md"
        ;;
    esac
  done
  [[ $POSTGRES_DB != postgres || ${collate:-${locale:-C}} =~ ^(C|POSIX|C\.(UTF-8|utf8))$ ]] ||
    fail "the database postgres sorts text by code points: for the locale ${collate:-$locale}, set another POSTGRES_DB"
  # initdb derives these two from the locale. With our defaults, 01.02.2027 would be in January.
  for option in datestyle default_text_search_config; do
    [[ ${locale:-C} =~ ^(C|POSIX|en_US)(\.|$) || " ${parameters[*]}" == *" $option="* ]] ||
      fail "--locale=$locale sets only the collation here: add -c $option=VALUE"
  done
}

initialize() {
  [ -n "${POSTGRES_PASSWORD:-}" ] || [ "${POSTGRES_HOST_AUTH_METHOD:-}" = trust ] ||
    fail "there is no data in $volume, and a new cluster needs POSTGRES_PASSWORD or POSTGRES_HOST_AUTH_METHOD=trust"
  local locale='' collate='' ctype=''
  read_initdb_options
  say "creates a new, empty cluster, because no node has data"
  "$mainstay" server --config "$1" --init --tls &
  local node=$!
  until PGTARGETSESSIONATTRS=read-write sql --username postgres --command '' 2>/dev/null; do
    kill -0 $node 2>/dev/null || fail "the node did not start"
    sleep 0.3
  done
  create_superuser_and_database
  apply_parameters
  rm -f /tmp/scripts-done
  interruptibly run_scripts
  [ -e /tmp/scripts-done ] || fail "a script has called exit, which ends all scripts unless its file is executable"
  return_reserved_values
  kill $node
  wait $node
  say "the cluster is initialized"
}

# Applies `postgres -c` before the scripts, whose results may depend on it. The archive and the
# replicas that a commit waits for come with the cluster's real start.
apply_parameters() {
  local parameter
  for parameter in "${parameters[@]}"; do
    [[ $parameter =~ ^(ha\.archive|(ha\.min_)?synchronous_) ]] ||
      set_parameter "${parameter%%=*}" "${parameter#*=}" || fail "-c ${parameter%%=*} is refused"
  done
}

create_superuser_and_database() {
  if [ "$POSTGRES_USER" != postgres ]; then
    # No role can rename itself.
    sql --quiet --username postgres --command 'CREATE ROLE mainstay_setup SUPERUSER LOGIN'
    sql --quiet --username mainstay_setup --set "user=$POSTGRES_USER" <<<'ALTER ROLE postgres RENAME TO :"user"'
    sql --quiet --command 'DROP ROLE mainstay_setup'
  fi
  [ -z "${POSTGRES_PASSWORD:-}" ] ||
    sql --quiet <<<$'\\getenv password POSTGRES_PASSWORD\nALTER ROLE CURRENT_USER PASSWORD :\'password\''
  if [ "$POSTGRES_DB" != postgres ]; then
    sql --quiet --set "name=$POSTGRES_DB" --set "collate=${collate:-${locale:-en_US.UTF-8}}" --set "ctype=${ctype:-${locale:-en_US.UTF-8}}" \
      <<<"CREATE DATABASE :\"name\" TEMPLATE template0 LC_COLLATE :'collate' LC_CTYPE :'ctype'"
  elif [ -z "$collate$locale" ]; then
    say "warning: the database postgres sorts text by code points. Any other POSTGRES_DB gets the locale en_US.UTF-8"
  fi
  # An application that knows one host name may reach any node.
  [ ${#peers[@]} -eq 0 ] || sql --quiet --command 'ALTER SYSTEM SET ha.route = leader'
}

# Stores the exact position of each sequence, which would skip its reserved values at the restart.
return_reserved_values() {
  local database
  sql -At0 --command 'SELECT datname FROM pg_database WHERE datallowconn' | while IFS= read -r -d '' database; do
    PGPASSWORD='' PGDATABASE=$database PGOPTIONS='-c default_transaction_read_only=off' psql -X --username "$POSTGRES_USER" --output /dev/null --command \
      "SELECT setval(format('%I.%I', schemaname, sequencename), last_value) FROM pg_sequences WHERE last_value IS NOT NULL"
  done
}

# Scripts that were written for PostgreSQL's image call this function by this name.
docker_process_sql() { sql --dbname "$POSTGRES_DB" "$@"; }

# Fails for a file of PostgreSQL that a script has written, and removes it for the next attempt.
refuse_file() {
  rm "$volume/$1"
  fail "a script has written $volume/$1, which is not read: $2"
}

run_scripts() {
  local script folder=/docker-entrypoint-initdb.d
  [ ! -e $folder ] || [ -r $folder ] || fail "cannot read $folder"
  export PGDATA=$volume PGUSER=${PGUSER:-$POSTGRES_USER}
  set +u
  for script in "$folder"/*; do
    [ -e "$script" ] || continue
    say "runs $script"
    # shellcheck disable=SC1090
    case $script in
      *.sh) if [ -x "$script" ]; then "$script"; else . "$script"; fi ;;
      *.sql) docker_process_sql --file "$script" ;;
      *.sql.gz) gzip -dc "$script" | docker_process_sql ;;
      *.sql.xz) xz -dc "$script" | docker_process_sql ;;
      *.sql.zst) zstd -dc "$script" | docker_process_sql ;;
      *) say "warning: $script is skipped, because its name ends in neither .sh nor .sql" ;;
    esac
  done
  [ ! -e "$volume/postgresql.conf" ] || refuse_file postgresql.conf "use ALTER SYSTEM"
  [ ! -e "$volume/pg_hba.conf" ] || [ -n "$hba_file" ] || refuse_file pg_hba.conf "name it with -c hba_file"
  touch /tmp/scripts-done
}
