# Sourced by the tools that measure one node beside one PostgreSQL. They set port, programs and rounds.
home=$(cd "$(dirname "$0")/.." && pwd)
pg_port=$((port + 10))
scratch=$(mktemp -d)
as_owner=()
# PostgreSQL refuses to run as root.
if [ "$(id -u)" = 0 ]; then
    chown nobody "$scratch"
    as_owner=(runuser -u nobody --)
fi

cluster() { "$home/bin/mainstay" cluster --dir "$scratch/cluster" "$@" >/dev/null; }
postgres() { (cd "$scratch" && "${as_owner[@]}" "$programs/$1" -D data "${@:2}" >/dev/null); }
sql() { psql -XAtq -v ON_ERROR_STOP=1 -h 127.0.0.1 -U postgres -p "$1" -d "$2" "${@:3}" >/dev/null; }
trap 'cluster destroy || true; postgres pg_ctl stop -m immediate || true; rm -rf "$scratch"' EXIT

# The milliseconds of processor time of a process and of its children that have ended, without that
# of the JVM's compilers, which go on for minutes and hide smaller differences.
used() {
    { cat "/proc/$1/stat"; grep -sh CompilerThre "/proc/$1"/task/*/stat || true; } | sed 's/(.*)/name/' |
        awk -v hz="$(getconf CLK_TCK)" '{ ticks += NR == 1 ? $14 + $15 + $16 + $17 : -$14 - $15 }
            END { printf "%d", ticks * 1000 / hz }'
}

# Runs PID NAME COMMAND..., and adds the processor time that the server took to the series NAME.
measure() {
    local before
    before=$(used "$1")
    "${@:3}"
    sleep 0.1 # PostgreSQL's backend ends a moment after its client.
    echo $(($(used "$1") - before)) >>"$scratch/$2.ms"
}

# The median of the rounds of a series, without those that warmed the node up.
median() { tail -n "$rounds" "$scratch/$1.ms" | sort -n | sed -n "$(((rounds + 1) / 2))p"; }

# Starts both servers, and sets node and postmaster to their process ids: OPTIONS_OF_POSTGRES [OPTION_OF_NODE...]
start_both() {
    postgres initdb -U postgres --auth=trust --encoding=UTF8 --locale=C.UTF-8 --no-sync
    postgres pg_ctl start -l log -o "-k $scratch -p $pg_port -c listen_addresses=127.0.0.1 \
        -c autovacuum=off -c fsync=off $1"
    # A compiler thread that ended would leave its time to the process.
    MAINSTAY_JAVA_OPTS="${MAINSTAY_JAVA_OPTS:-} -XX:-UseDynamicNumberOfCompilerThreads" \
        cluster start --nodes 1 --base-port "$port" --set cluster.initial_postgres_version=15 "${@:2}"
    node=$(pgrep -f "$scratch/cluster/n./node.conf")
    postmaster=$(head -n 1 "$scratch/data/postmaster.pid")
}
