# Prepares the shell in which ReaderShell runs the manual's commands. HOST names the host of the
# current command; each host has a folder in place of its root directory.
export SANDBOX=$PWD LC_ALL=C.UTF-8 PSQLRC=/dev/null
# Debian's Python comes first, because it has psycopg2 and grpcio.
export PATH=$SANDBOX/bin:$JAVA_HOME/bin:$("$CHECKOUT/bin/testing/tools" postgres):/usr/bin:/usr/sbin:$PATH
export NODE_PATH=$CHECKOUT/jepsen/src/test/node/node_modules
# All hosts are this one machine, so each node gets the smallest heap.
export MAINSTAY_JAVA_OPTS="${MAINSTAY_JAVA_OPTS--XX:TieredStopAtLevel=1} -Xmx752m"

mkdir -p bin db{1,2,3,4}/{run,var/lib/mainstay}
mkdir -p client/src/main && cp -r "$CHECKOUT/client/src/main/proto" client/src/main
install "$CHECKOUT/jepsen/src/test/resources/manual/mainstay" bin/mainstay
# The programs are those of PostgreSQL 15, so they get the option that the manual gives such readers.
for program in pg_dump pg_dumpall; do
  printf '#!/bin/sh\nPGOPTIONS="-c ha.postgres_version=15 $PGOPTIONS" exec "%s" "$@"\n' \
    "$("$CHECKOUT/bin/testing/tools" postgres)/$program" >"bin/$program"
  chmod +x "bin/$program"
done
cp "$(tr : '\n' <<<"$TEST_CLASS_PATH" | grep '/postgresql-[0-9.]*\.jar$')" postgresql.jar || return

# Everything runs as the user of the test.
sudo() {
  [ "$1" != -u ] || shift 2
  "$@"
}

# PgBouncer refuses to run as root.
pgbouncer() {
  if [ "$(id -u)" -ne 0 ]; then
    command pgbouncer "$@"
  else
    chmod a+x "$SANDBOX"
    command pgbouncer -u nobody "$@"
  fi
}

journalctl() { cat "$SANDBOX/$HOST/journal"; }

# Does what server/src/package/mainstay.service does.
systemctl() {
  local root=$SANDBOX/$HOST first=
  if [[ $1 =~ ^(stop|disable|restart)$ ]] && [ -e "$root/pid" ]; then
    kill "$(cat "$root/pid")" 2>/dev/null
    wait "$(cat "$root/pid")" 2>/dev/null
    rm "$root/pid"
  fi
  if [[ $1 =~ ^(start|enable|restart)$ ]]; then
    [ ! -e "$root/run/mainstay-first" ] || first=$(cut -d= -f2- "$root/run/mainstay-first")
    rm -f "$root/run/mainstay-first"
    # shellcheck disable=SC2086 # options are separated by blanks
    mainstay server --config "$root/etc/mainstay/node.conf" $first >>"$root/journal" 2>&1 &
    echo $! >"$root/pid"
  fi
}
