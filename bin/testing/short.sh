# The short form. Each part runs the function short_NAME.
parts=(build modules blackbox simulation checks torture)

# Prints the outside programs without which a part skips some of its tests.
short_tools() {
  case $1 in
    quick | modules) echo git cc ;;
    blackbox) echo postgres etcd haproxy pgbouncer check_postgres psycopg2 grpcio node curl ;;
    simulation) echo linux ;;
    torture) echo cc ;;
  esac
}

short() {
  # The nodes end before the second compiler could pay for its time.
  local -x MAINSTAY_JAVA_OPTS=-XX:TieredStopAtLevel=1
  "short_$1"
}

# Leaves out the tests that mostly wait for the elections and timeouts of Raft groups, and the runs
# with tiny thresholds.
short_quick() {
  local slow='**/consensus/ratis/*,**/server/group/*,**/LostHostTest*'
  slow+=',**/RoutedScriptsTest*'
  junit -T 2 -P '!tiny' "-Dsurefire.excludes=$slow" -pl server -am test
}

# Compiles with plain javac, as bin/mainstay does, and starts the static checks. They compile
# everything again into other folders, and take the processor time that the tests leave.
short_build() {
  mvn -B -ntp -T 2 -Dunchecked -DskipTests verify || { echo "the build failed" && exit 1; }
  passed=$((passed + 1))
  static_checks -T 2 >"$scratch/checks.log" 2>&1 &
  checks=$!
  # The phase `test` has folders on its class path in place of jars, and would compile all again.
  export MAVEN_OPTS="${MAVEN_OPTS:-} -Dmaven.compiler.useIncrementalCompilation=false"
}

# Becomes the Maven that runs the static checks, with the given options. Each of its forty compilations
# would load Error Prone anew, and run it cold. From the JVM's own class path it is loaded once, and
# the second compiler pays for its time. Only _JAVA_OPTIONS overrides the class path that mvn gives.
static_checks() {
  local home
  home=$(mvn --version -B | sed -n 's/^Maven home: //p')
  mvn -B -ntp -q -f bin/testing/checkers.xml dependency:build-classpath -DincludeScope=runtime \
    "-Dmdep.outputFile=$scratch/checkers" || exit 1
  _JAVA_OPTIONS="-XX:TieredStopAtLevel=4 '-Djava.class.path=$(printf '%s:' "$home"/boot/*.jar)$(<"$scratch/checkers")'" \
    exec nice -n 19 mvn -B -ntp --fail-at-end "$@" test-compile
}

# Waits for Spotless, Error Prone and NullAway.
short_checks() {
  if wait "$checks"; then
    passed=$((passed + 1))
  else
    cat "$scratch/checks.log"
    failed+=("the static checks"$'\n'"$(grep -m 12 -E '^.(ERROR|WARNING)' "$scratch/checks.log")")
  fi
  checks=
}

# The tests of all modules that have neither the tag `blackbox` nor the tag `long`.
short_modules() {
  rm -f statemachine/target/unchecked/jacoco.exec
  # Two modules at a time: the tests of the log mostly wait.
  junit -T 2 -Djacoco.skip=false test || return 1
  check has_coverage
  # A profile that is not active is no error of Maven's.
  local module
  for module in sql/engine server/node; do
    if ! grep -qs 'name="mainstay.thresholds" value="tiny"' "$module"/target/unchecked/surefire-reports/TEST-*-tiny.xml; then
      echo "no test of $module ran with tiny thresholds"
      return 1
    fi
  done
}

# JaCoCo would also succeed without any data.
has_coverage() {
  [ -s statemachine/target/unchecked/jacoco.exec ] &&
    mvn -B -ntp -Dunchecked -Djacoco.skip=false -pl statemachine jacoco:report jacoco:check@gate
}

# The tests with the tag `blackbox`, against nodes that bin/mainstay starts; then the package.
short_blackbox() {
  # These build what the nodes run from, so that no test waits for it.
  bin/mainstay --version && bin/mainstay torture --list >/dev/null || return 1
  # The tests leave a core idle much of the time, and the package is made in that time.
  nice -n 19 bin/package --quick >"$scratch/package.log" 2>&1 &
  local packaging=$! rc=0
  junit -pl jepsen -am -Dblackbox -Dgroups=blackbox test || rc=1
  wait "$packaging" || failed+=(bin/package)
  cat "$scratch/package.log"
  ! can_run server/src/package/smoke postgres ||
    check server/src/package/smoke "$(package_file)" "$(free_ports)"
  return $rc
}

short_simulation() { ! can_run simulation linux || check simulates_alike 9 10 11; }

# The torture suite with a seed of this commit.
short_torture() {
  local seed
  seed=$(turn)
  # A rolling restart, a replaced node and a node that is left behind can each take a minute more.
  # The black-box tests have these faults too. A lasting fault would fill the run, and `progress`
  # needs such faults: the gate has both. It also has the workloads whose clients wait out a
  # failover, which make few calls in so short a run.
  run_torture_with_leases "$seed" --time 45 --seed "$seed" --without progress,sql-driver,sql-driver-session,sql-grpc \
    --nemesis kill,pause,partition,link,transfer,disk,power,clock,archive
  can_run "torture's faults of disks, power and clocks" cc || true
}
