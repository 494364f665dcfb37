# The long form, which searches with new seeds. Every part must end within 30 minutes on two cores,
# and choose free ports.

# Each of these parts runs the JUnit tests that have both the tag `long` and the part's name as a
# tag. The part `other` runs the remaining long tests. The suffix -18 compares with PostgreSQL 18.
tags=(routed sites recovery replication clients faults kernel manual pagila queries schedules streams
  postgres18)
# Each of the further parts runs the function long_NAME; NAME-X passes it the argument X.
parts=("${tags[@]}" {queries,schedules}-18 other package deployment rolling rehearsal
  torture{,-five,-shapes,-crashes} mutants kills{,-sql,-routed} soak large-{copies,update,kill,delete}
  simulation applications-{1,2}{,-18})

# .ci/install puts PostgreSQL 18 here.
export PG18_BIN=${PG18_BIN:-/opt/mainstay-tests/postgresql-18/bin}

# Prints the outside programs without which a part is skipped.
long_tools() {
  [[ $1 != *18 ]] || echo postgres18
  case ${1%%-*} in
    sites | pagila | queries | schedules | streams | postgres18) echo postgres ;;
    replication) echo postgres locales ;;
    recovery | faults | other) echo postgres etcd cc ;;
    clients) short_tools blackbox && echo chromium ;;
    manual) short_tools blackbox && echo prometheus ;;
    kernel) echo root ip mkfs.ext4 cc ;;
    package) echo root postgres etcd curl cc ip ;;
    deployment) echo root etcd psycopg2 curl ip ;;
    rolling | rehearsal) echo postgres git curl objcopy cc ;;
    torture | mutants | soak) echo cc ;;
    kills) echo postgres cc ;;
    large) echo postgres curl pgrep ip ;;
    applications) echo postgres ip applications ;;
  esac
}

long() {
  local name=${1%%-*} options=()
  # shellcheck disable=SC2046 # the names are words
  can_run "$1" $(long_tools "$1") || return 0
  # Builds what the nodes run from, so that no test waits for it.
  bin/mainstay --version || return 1
  # The nodes of these parts end before the second compiler could pay for its time.
  if is_among "$name" sites recovery replication faults kernel manual rehearsal; then
    local -x MAINSTAY_JAVA_OPTS=-XX:TieredStopAtLevel=1
  fi
  [ "$name" != replication ] || options+=(-Ddebezium)
  [[ $1 != *-18 ]] || options+=("-Dpostgres.programs=$PG18_BIN")
  if [ "$name" = other ]; then
    long_junit "!(rehearsal|$(IFS='|' && echo "${tags[*]}"))"
  elif is_among "$name" "${tags[@]}"; then
    long_junit "$name" "${options[@]}"
  else
    "long_$name" "${1#*-}"
  fi
}

long_package() {
  command -v dpkg-deb >/dev/null || skipped+=("the checks of the .deb, which need dpkg-deb")
  bin/package && check server/src/package/check "$(package_file)" "$(free_ports)"
}

long_deployment() {
  bin/package && check jepsen/deployment/run "$(package_file)"
}

long_rolling() { check_with_waits bench/rolling --base-port "$(free_ports)"; }

long_rehearsal() { check_with_waits jepsen/rehearsal --minutes 10; }

long_torture() {
  case $1 in
    five) run_torture --time 1200 --nodes 5 ;;
    shapes) run_torture --time 600 --cascading 2 ;;
    crashes) run_crash_points --time 300 --cascading 1 ;;
    *) run_torture_with_leases $RANDOM --time 1200 ;;
  esac
}

long_mutants() {
  local bug
  # Builds the suite, which must not take from the first bug's five minutes.
  bin/mainstay torture --list >/dev/null || return 1
  for bug in $(mutants); do check convicts "$bug"; done
}

long_simulation() {
  check jepsen/simulate --count 300 --keep-going
  check jepsen/simulate --count 10 --keep-going --script jepsen/simulator/scripts/*.faults
}

long_kills() {
  case $1 in
    sql) set -- sql --kills 50 --switchovers 50 --stops 20 --clock-minutes 60 ;;
    routed) set -- sql --route leader --kills 0 --switchovers 20 --stops 20 --p99-millis 1000 --warmup 20 --writers 8 ;;
    *) set -- --kills 100 --pause-millis 100 --seed $RANDOM ;;
  esac
  # Frequent checkpoints shorten the replay at each start, and let some kills hit a flush.
  JDK_JAVA_OPTIONS=-XX:TieredStopAtLevel=1 check_with_waits bench/killloop "$@" --set log.checkpoint_bytes=1MB
}

long_soak() {
  check bench/soak --minutes 10
  run_torture --time 600 --workload sql-large,sql-load,sql-indexes
}

long_large() {
  [ "$1" != copies ] || set -- pgbench scan index replace backup archive dump
  check bench/large --base-port "$(free_ports)" load "$@"
}

# Every second one of other people's applications, each on a cluster of its own. The suffix -18
# sets ha.postgres_version.
long_applications() {
  local name version=15
  [[ $1 != *-18 ]] || version=18
  for name in $(printf '%s\n' jepsen/applications/*/scenario.sh | cut -d/ -f3 | LC_ALL=C sort | sed -n "${1%-18}~2p"); do
    check jepsen/applications/run --postgres-version "$version" "$name"
  done
}
