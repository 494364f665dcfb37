# Part of in-container: turns the environment into a node's settings.
# shellcheck shell=bash disable=SC2154

read -ra peers <<<"$(tr ',\r\n' ' ' <<<"${MAINSTAY_PEERS:-}")"

# A single node has a fixed name, because its container gets a new host name when it is recreated.
name=${NAME:-mainstay} address=${ADDRESS:-localhost}
if [ ${#peers[@]} -gt 0 ]; then
  name=${NAME:-$(uname -n)}
  name=${name%%.*} address=${ADDRESS:-}
  for peer in "${peers[@]}"; do
    [[ -n $address || ${peer,,}. != "${name,,}"[.:]* ]] || address=${peer%:*}
  done
  [ -n "$address" ] || fail "MAINSTAY_PEERS does not name this host, $name: set the container's host name, or ADDRESS"
  [ -n "${MAINSTAY_SECRET:-}" ] || fail "MAINSTAY_PEERS needs MAINSTAY_SECRET or MAINSTAY_SECRET_FILE"
fi
if [ -n "${MAINSTAY_STANDBY_OF:-}" ]; then
  [ ${#peers[@]} -gt 0 ] || fail "MAINSTAY_STANDBY_OF needs MAINSTAY_PEERS, even for a single node"
  [ "${MAINSTAY_RESTORE:-false}" != true ] || fail "set MAINSTAY_STANDBY_OF or MAINSTAY_RESTORE, not both"
fi

is_first_peer() { [[ ${#peers[@]} -eq 0 || ${peers[0],,}: == "${address,,}":* ]]; }

# Prints lines of node.conf, from names and values by turns.
settings() { printf '%s = "%s"\n' "$@"; }

write_config() {
  {
    settings node.name "$name" advertise.host "$address" listen.host 0.0.0.0 \
      listen.grpc_port 7401 listen.raft_port 7402 listen.http_port 7403 \
      security.tls.http true security.tls.sql_optional true
    if [ ${#peers[@]} -gt 0 ]; then
      (umask 077 && printf %s "$MAINSTAY_SECRET" >/tmp/cluster.secret)
      # Only create.sh creates a cluster, so that none exists without its password and scripts.
      settings cluster.peers "${peers[*]}" cluster.secret_file /tmp/cluster.secret cluster.create false
      [ -z "${MAINSTAY_STANDBY_OF:-}" ] || settings cluster.standby_of "${MAINSTAY_STANDBY_OF//[$'\r\n']/ }"
    fi
    local method=${POSTGRES_HOST_AUTH_METHOD:-scram-sha-256}
    [ "$method" != trust ] || say "warning: anyone who reaches the SQL port gets in without a password"
    echo "host all all all $method" >/tmp/pg_hba.conf
    settings security.hba_file "${hba_file:-/tmp/pg_hba.conf}"
    echo "include_if_exists '/etc/mainstay/node.conf'"
    printf '%s\n' "${MAINSTAY_SETTINGS:-}"
    settings node.directory "$data" listen.sql_port "$PGPORT"
  } >"$config"
}

# Runs psql on this node as the superuser, by the operator's key in $PGPASSFILE.
sql() {
  PGPASSWORD='' psql --no-psqlrc --no-password --set ON_ERROR_STOP=1 \
    --username "$POSTGRES_USER" --dbname postgres "$@"
}

# Runs beside the node: records that the cluster exists, and applies the parameters of `postgres -c`.
finish_start() {
  local parameter said
  until [ -e "$data/identity" ]; do sleep 1; done
  if [ -n "${MAINSTAY_MARKER:-}" ] && [ ! -e "$MAINSTAY_MARKER" ] && [ -w "$(dirname "$MAINSTAY_MARKER")" ]; then
    date -u >"$MAINSTAY_MARKER"
  fi
  for parameter in "${parameters[@]}"; do
    until pg_isready --quiet --username "$POSTGRES_USER" --dbname postgres; do sleep 1; done
    until said=$(set_parameter "${parameter%%=*}" "${parameter#*=}" 2>&1); do
      # These errors pass when the cluster has a leader.
      [[ $said =~ ERROR:\ \ (57|40|08)|database\ system\ is ]] || break
      sleep 2
    done
    [ -z "$said" ] || report_refusal "${parameter%%=*}" "${parameter#*=}" "$said"
  done
}

# Reports that the parameter $1 did not take the value $2, for the reason $3, unless it has that value anyway.
# Only the node can find that an archive's directory is unusable, and it must not serve without the archive.
report_refusal() {
  local value
  value=$(sql --no-align --tuples-only --command "SHOW $1" 2>/dev/null) || true
  [ "$value" != "$2" ] || [[ $3 == *'has no effect'* ]] || return 0
  if [[ $3 =~ ERROR:\ \ 58P01 ]]; then
    say "-c $1 is refused, so the node stops: $3"
    kill $$
    exit 1
  fi
  say "warning: -c $1 is not applied${value:+, and stays $value}: $3"
}

set_parameter() {
  # ALTER SYSTEM would take a quoted list for one name.
  local value=":'value'"
  [ "$1" != search_path ] || value=:value
  PGOPTIONS='-c ha.route=leader' sql --quiet --set VERBOSITY=verbose --set "value=$2" <<<"ALTER SYSTEM SET $1 = $value"
}
