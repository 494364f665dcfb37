# What the parts of bin/test are made of. These functions count in `passed`, `failed`, `skipped` and
# `unjudged`.

is_among() { [[ " ${*:2} " == *" $1 "* ]]; }

mutants() { find jepsen/src/mutants -name '*.mutant' -exec basename {} .mutant \; | sort; }

package_file() { compgen -G "target/mainstay-*-linux-$(uname -m | sed 's/x86_64/x64/; s/aarch64/arm64/').tar.gz"; }

# Succeeds if the machine has the tools that follow $1. Otherwise counts the test $1 as skipped.
can_run() {
  local lacking
  lacking=$(bin/testing/tools missing "${@:2}" | xargs)
  [ -z "$lacking" ] || { skipped+=("$1: needs $lacking") && false; }
}

# The first of 100 free ports, below those that the JUnit tests choose from.
free_ports() {
  local base
  for base in $(seq 8000 100 11900 | shuf); do
    grep -qsFf <(seq "$base" $((base + 99)) | xargs printf ':%04X \n') /proc/net/tcp{,6} || break
  done
  echo "$base"
}

# A number that goes up by one with each commit; any number of its own where history is missing.
turn() {
  if [ "$(git rev-parse --is-shallow-repository 2>/dev/null)" = false ]; then
    git rev-list --count HEAD
  else
    echo $((0x$(git rev-parse HEAD 2>/dev/null | cut -c1-7 || true)0 >> 4))
  fi
}

# Runs and counts a test that has a verdict on answers and one on waits. A test that leaves its waits
# unjudged must both say so and exit with 3, since other programs have that code too.
check_with_waits() {
  local log=$scratch/verdicts.log rc
  echo "-- $*"
  "$@" 2>&1 | tee "$log"
  rc=${PIPESTATUS[0]}
  if [ "$rc" -eq 0 ]; then
    passed=$((passed + 1))
  elif [ "$rc" -eq 3 ] && grep -q 'no wrong answer; waits not judged' "$log"; then
    unjudged+=("$*$(grep -m1 -o 'this machine has .* capacity' "$log" | sed 's/^/: /')")
  else
    # The reason stands in the summary too, which may be all that is kept of a long output.
    failed+=("$*"$'\n'"$(grep -A2 -E '^(invalid|unknown) ' "$log" | head -n 12; tail -n 3 "$log")")
  fi
}

run_torture() { check_with_waits bin/mainstay torture "$@"; }

# A fault that needs a checkpoint takes over a minute, so each gets a run. The last run keeps its log,
# because a checkpoint would replace a state that a crash has damaged.
run_crash_points() {
  run_torture "$@" --nemesis crash-point/adopt
  run_torture "$@" --nemesis crash-point/install
  run_torture "$@" --nemesis crash-point/ingest,crash-point/fold --set log.kept_entries=1000000
}

# The number $1 chooses ha.read_leases: 1 is off, 2 leader, 3 all, and so on in turn. The clocks differ
# by as much as leases tolerate, which takes a C compiler.
run_torture_with_leases() {
  local settings=(all off leader) drift=25
  [ -z "$(bin/testing/tools missing cc)" ] || drift=0
  run_torture --set "ha.read_leases=${settings[$1 % 3]}" --latency 1 --clock-drift $drift "${@:2}"
}

# The suite must say so itself, in five minutes, and end like a run that is not valid: either alone
# proves nothing.
convicts() {
  local said rc=0
  said=$(timeout 300 bin/mainstay torture --mutant "$1" | tee >(cat >&2)) || rc=$?
  [ "$rc" -eq 1 ] && grep -q '^convicted of' <<<"$said"
}

# Simulates the seeds from $1 to $3. A second JVM, with another compiler, runs those from $2 on at the
# same time, and must get the same traces.
simulates_alike() {
  MAINSTAY_JAVA_OPTS=-XX:TieredStopAtLevel=2 jepsen/simulate --seed "$2" --count $(($3 - $2 + 1)) --keep-going >"$scratch/again.log" &
  local again=$! rc=0
  jepsen/simulate --seed "$1" --count $(($3 - $1 + 1)) --keep-going | tee "$scratch/simulate.log" || rc=1
  wait $again || rc=1
  diff <(grep '^seed' "$scratch/simulate.log" | tail -n $(($3 - $2 + 1))) <(grep '^seed' "$scratch/again.log") && return $rc
}

# Prints how many tests have not passed.
not_passed() { echo $((${#failed[@]} + ${#skipped[@]} + ${#unjudged[@]})); }

# Runs a command that is a test by itself, and counts it.
check() {
  echo "-- $*"
  if "$@"; then passed=$((passed + 1)); else failed+=("$*"); fi
}

# Runs Maven, and counts the tests in the reports that Surefire writes meanwhile.
junit() {
  local rc=0 outcome test
  touch "$scratch/began"
  # A failed test must not keep the tests of later modules from running. The reports count it.
  mvn -B -ntp -Dunchecked -Dmaven.test.failure.ignore "$@" | tee "$scratch/maven.log" || rc=1
  # With maven.test.failure.ignore, Maven succeeds although a test's JVM has died and left no report.
  ! grep -qE 'ERROR.*(forked VM terminated|error in the forked process|timeout in the fork)' "$scratch/maven.log" || rc=1
  while read -r outcome test; do
    case $outcome in
      passed) passed=$((passed + 1)) ;;
      failed) failed+=("$test") ;;
      skipped) skipped+=("$test") ;;
    esac
  done < <(find . -path "$reports/TEST-*.xml" -newer "$scratch/began" -exec awk "$outcomes" {} +)
  return $rc
}

# Runs the long JUnit tests of all modules that match the tag expression $1. Maven's options follow.
long_junit() {
  junit -Dblackbox -Dlong.tests= "-Dgroups=long & $1" "-Dtest.timeout=1 h" -Dsurefire.timeout=0 \
    -Dsurefire.failIfNoSpecifiedTests=false "${@:2}" test
}

# Surefire's reports, at any depth.
reports='*/target/unchecked/surefire-reports'

# Prints a line for each test of a report: its outcome, its name, and the first line that it said.
# shellcheck disable=SC2016
outcomes='
  function end_test() { if (test != "") print outcome, test said; test = "" }
  /^ *<testcase / {
    end_test(); outcome = "passed"; said = ""; test = $0
    sub(/.*<testcase name="/, "", test); sub(/" classname="/, " in ", test); sub(/".*/, "", test)
  }
  /^ *<(failure|error|skipped)[ >\/]/ && outcome == "passed" {
    outcome = /^ *<skipped/ ? "skipped" : "failed"; said = $0
    if (!sub(/^ *<[a-z]+ message="/, "", said)) sub(/^ *<[^>]*>(<!\[CDATA\[)?([a-zA-Z0-9.]*TestAbortedException: )?/, "", said)
    sub(/"( type=".*|\/?>.*)/, "", said); said = ": " substr(said, 1, 300)
  }
  END { end_test() }'
