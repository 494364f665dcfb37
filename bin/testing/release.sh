# The gate of a release: at most two hours on two cores, with fixed seeds and counts. Each part runs
# the function release_NAME; NAME-X passes it the argument X.
parts=(short simulation torture-{leases,five,tiny,crashes} kills example cases rolling rehearsal)

# Prints the outside programs that a part needs. The gate skips nothing.
release_tools() {
  echo git cc postgres
  case $1 in
    short) short_tools blackbox ;;
    example) echo java17 ;;
    cases) short_tools blackbox && echo locales chromium ;;
    rolling | rehearsal) echo curl objcopy ;;
  esac
}

# Prints the folder that holds a file for each part that has passed on this commit. Fails if the
# checkout differs from its commit.
release_records() {
  local commit
  commit=$(git rev-parse HEAD) && [ -z "$(git status --porcelain)" ] && echo "target/release/$commit"
}

release() {
  local count passed_before=$passed others_before=$(not_passed)
  if [ -s "$records/$1" ]; then
    read -r count <"$records/$1"
    passed=$((passed + count))
    echo "$1 has passed on this commit before"
    return
  fi
  # The nodes get the JVM options that users get.
  local -x MAINSTAY_JAVA_OPTS=
  [ "$1" = short ] || bin/mainstay --version || return 1
  "release_${1%%-*}" "${1#*-}" || return 1
  [ "$(release_records)" = "$records" ] || failed+=("the checkout changed while $1 ran")
  if [ "$(not_passed)" -eq "$others_before" ] && [ "$passed" -gt "$passed_before" ]; then
    mkdir -p "$records" && echo $((passed - passed_before)) >"$records/$1"
  fi
}

release_short() {
  local step rc=0
  for step in build modules blackbox checks; do "short_$step" || rc=1; done
  check convicts stale-follower-read
  check convicts replay-ignores-results
  return $rc
}

release_simulation() {
  check simulates_alike 1 61 100
  check jepsen/simulate --seed 1 --count 3 --keep-going --script jepsen/simulator/scripts/*.faults
  # A planted bug's script proves something only if it is valid without the bug.
  check jepsen/simulate --seed 1 --keep-going --script jepsen/simulator/mutants/*.faults
  local bug
  for bug in jepsen/simulator/mutants/*.mutant; do check simulator_convicts "$(basename "$bug" .mutant)"; done
}

# The run ends at the first seed that finds the bug, which is nearly always one of the first three. The JVM's
# second compiler would cost so short a run more than it saves.
simulator_convicts() {
  local -x MAINSTAY_JAVA_OPTS=-XX:TieredStopAtLevel=1
  jepsen/simulate --seed 1 --count 20 --mutant "$1" --script "jepsen/simulator/mutants/$1.faults" | tee "$scratch/simulate.log"
  grep -q '^seed [^ ]*: INVALID' "$scratch/simulate.log"
}

release_torture() {
  case $1 in
    leases) run_torture_with_leases 3 --time 300 --seed 1 ;;
    five) run_torture --time 180 --seed 2 --nodes 5 ;;
    tiny) MAINSTAY_JAVA_OPTS=-Dmainstay.thresholds=tiny run_torture --time 180 --seed 3 --cascading 1 ;;
    crashes) run_crash_points --time 60 --seed 4 --workload bank,set,sql-reads,progress ;;
  esac
}

release_kills() { check_with_waits bench/killloop sql --kills 20 --switchovers 5 --stops 5 --median-millis 1500 --seed 1; }

release_example() { check jepsen/example; }

# The generators with fixed seeds, what searches have found, and the core of the other long tests.
release_cases() { long_junit release -Darchive.seed=1 -Darchive.restores=5 -Darchive.faults=3; }

release_rolling() { check_with_waits bench/rolling --base-port "$(free_ports)"; }

release_rehearsal() { check_with_waits jepsen/rehearsal --minutes 10 --seed 1; }
