package dev.mainstay.jepsen.schedules;

import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/// The sessions of one schedule on one server. After each step the caller waits until every session
/// has its answer or is shown to wait for a lock.
final class ScheduleSessions implements AutoCloseable {
    /// A step that neither finishes nor waits for a lock in this time hangs.
    private static final Duration PATIENCE = Duration.ofSeconds(30);

    private static final long POLL_MILLIS = 3;

    private record Session(int node, WireSession wire) {}

    private final SqlNodes nodes;
    private final Map<Character, Session> sessions = new HashMap<>();
    private final Map<Character, CompletableFuture<StepOutcome>> running = new TreeMap<>();

    ScheduleSessions(SqlNodes nodes, SqlSchedule schedule) throws IOException {
        this.nodes = nodes;
        nodes.reset(schedule.hasDdl());
        for (char name : schedule.sessions()) {
            int node = nodes.afterLeader(schedule.nodeOf(name));
            sessions.put(name, new Session(node, nodes.connect(node)));
        }
    }

    boolean isWaiting(char session) {
        return running.containsKey(session);
    }

    void start(ScheduleStep step) throws IOException {
        if (step.equals(ScheduleStep.SWITCHOVER)) {
            nodes.switchOver();
            return;
        }
        var wire = session(step.session()).wire();
        running.put(
                step.session(),
                CompletableFuture.supplyAsync(
                        () -> wire.run(step.text()), Thread.ofVirtual()::start));
    }

    /// The outcomes on PostgreSQL, which shows its waits exactly: a session is at rest if it has a
    /// blocker, unless the deadlock detector has yet to break a cycle.
    Map<Character, StepOutcome> settleExactly() throws IOException {
        var outcomes = new TreeMap<Character, StepOutcome>();
        long began = System.nanoTime();
        Map<Character, Set<Character>> previous = Map.of();
        while (collectAnswers(outcomes)) {
            var blockers = new HashMap<Character, Set<Character>>();
            for (char name : running.keySet()) {
                blockers.put(name, sessionsOf(blockingPids(name)));
            }
            // Two equal looks are needed, because one look at several sessions is not atomic.
            if (blockers.equals(previous)
                    && !blockers.containsValue(Set.of())
                    && !hasCycle(blockers)) {
                running.keySet().forEach(name -> outcomes.put(name, StepOutcome.WAITS));
                break;
            }
            if (hasPassed(PATIENCE, began)) {
                throw new IOException("PostgreSQL does not come to rest: " + blockers);
            }
            previous = blockers;
        }
        return outcomes;
    }

    /// The outcomes on a cluster, where a follower hears a moment late that a wait has ended. So a
    /// session counts as waiting only when it has been shown so without a break for some time.
    ///
    /// @param expected the sessions that wait on PostgreSQL
    Map<Character, StepOutcome> settle(Set<Character> expected, Pace pace) throws IOException {
        var outcomes = new TreeMap<Character, StepOutcome>();
        var waitingSince = new HashMap<Character, Long>();
        long began = System.nanoTime();
        while (collectAnswers(outcomes)) {
            var isAtRest = true;
            for (char name : running.keySet()) {
                var needed = expected.contains(name) ? pace.expectedWait : pace.unexpectedWait;
                if (!blockingPids(name).isEmpty()) {
                    long since = waitingSince.computeIfAbsent(name, _ -> System.nanoTime());
                    isAtRest &= hasPassed(needed, since);
                } else {
                    waitingSince.remove(name);
                    isAtRest = false;
                }
            }
            if (isAtRest || hasPassed(PATIENCE, began)) {
                for (char name : running.keySet()) {
                    var waits = waitingSince.containsKey(name);
                    outcomes.put(name, waits ? StepOutcome.WAITS : StepOutcome.HANGS);
                }
                break;
            }
        }
        return outcomes;
    }

    /// Rolls back the sessions that do not wait, and returns the outcomes that follow on
    /// PostgreSQL.
    Map<Character, StepOutcome> rollBackIdleSessions() throws IOException {
        for (char name : sessions.keySet()) {
            if (!isWaiting(name)) {
                start(ScheduleStep.of(name, "rollback"));
            }
        }
        return settleExactly();
    }

    /// Runs a step again on PostgreSQL, after its session has caught up with the catalogs. Inside a
    /// transaction a session does that only when it takes a lock that it does not hold yet.
    StepOutcome repeatWithFreshCatalogs(ScheduleStep step) throws IOException {
        session(step.session()).wire().run("lock pg_catalog.pg_am in access share mode");
        start(step);
        return Objects.requireNonNull(settleExactly().get(step.session()));
    }

    /// Returns whether PostgreSQL shows the wait for a row, and not for a table or an advisory
    /// lock.
    boolean waitsForTransaction(char name) throws IOException {
        return askMonitor(name, "select locktype from pg_locks where pid = %d and not granted")
                .contains("transactionid");
    }

    /// Returns whether PostgreSQL shows the wait for the lock of an index.
    boolean waitsForIndex(char name) throws IOException {
        return !askMonitor(
                        name,
                        "select 1 from pg_locks join pg_index on indexrelid = relation where pid ="
                                + " %d and not granted")
                .isEmpty();
    }

    /// Returns whether PostgreSQL shows the wait for the table `parent`, or for one of its rows.
    boolean waitsForParent(char name) throws IOException {
        var query =
                """
                select 1 from pg_locks join pg_class on pg_class.oid = relation
                where pid = %d and relname = 'parent' and (not granted or locktype = 'tuple')
                """;
        return !askMonitor(name, query).isEmpty();
    }

    /// Returns whether PostgreSQL shows that a session waits to read the table `part`, or names
    /// that wait in the session's deadlock.
    boolean isStoppedAtPartitionedTable(char name, StepOutcome outcome) throws IOException {
        var query =
                """
                select 1 from pg_class c where relname = 'part' and (
                  $$DETAIL$$ ~ ('Process %d waits for AccessShareLock on relation ' || c.oid || ' ')
                  or exists (select from pg_locks where pid = %d and relation = c.oid
                    and mode = 'AccessShareLock' and not granted))
                """;
        return !askMonitor(name, query.replace("DETAIL", outcome.message())).isEmpty();
    }

    /// Returns whether this is PostgreSQL 17 or later, and the session holds two modes of a lock
    /// for which another session waits.
    boolean mayHavePassedWaiters(char name) throws IOException {
        var query =
                """
                select 1 from pg_locks own join pg_locks other
                  on (own.locktype, own.relation, own.objid) is not distinct from
                    (other.locktype, other.relation, other.objid)
                where own.pid = %d and own.granted and not other.granted
                  and own.locktype in ('relation', 'advisory')
                  and current_setting('server_version_num')::int >= 170000
                group by other.pid having count(*) > 1
                """;
        return !askMonitor(name, query).isEmpty();
    }

    /// Returns whether a session's outcome is a deadlock in which the lock of an index takes part.
    boolean isDeadlockOnIndex(char name, StepOutcome outcome) throws IOException {
        var query = "select 1 from pg_index where $$DETAIL$$ ~ (' relation ' || indexrelid || ' ')";
        return outcome.isError("40P01")
                && !askMonitor(name, query.replace("DETAIL", outcome.message())).isEmpty();
    }

    /// Returns whether PostgreSQL shows that another session has REINDEX's lock on another index of
    /// the same table.
    boolean isOtherIndexLocked(char name, String index) throws IOException {
        var query =
                """
                select 1 from pg_index own join pg_index other using (indrelid)
                  join pg_locks on relation = other.indexrelid
                where own.indexrelid = to_regclass('INDEX') and relation <> own.indexrelid
                  and pid <> %d and granted and mode = 'AccessExclusiveLock'
                """;
        return !askMonitor(name, query.replace("INDEX", index)).isEmpty();
    }

    /// Gives the running steps a moment, and returns whether any of them still runs.
    private boolean collectAnswers(Map<Character, StepOutcome> outcomes) {
        CompletableFuture.allOf(running.values().toArray(CompletableFuture<?>[]::new))
                .completeOnTimeout(null, POLL_MILLIS, TimeUnit.MILLISECONDS)
                .join();
        running.forEach((name, answer) -> {
            if (answer.isDone()) {
                outcomes.put(name, answer.join());
            }
        });
        running.keySet().removeAll(outcomes.keySet());
        return !running.isEmpty();
    }

    private List<String> blockingPids(char name) throws IOException {
        return askMonitor(name, "select unnest(pg_blocking_pids(%d))");
    }

    private List<String> askMonitor(char name, String query) throws IOException {
        var session = session(name);
        var pid = String.valueOf(session.wire().processId());
        return nodes.monitor(session.node()).rows(query.replace("%d", pid));
    }

    private Set<Character> sessionsOf(List<String> pids) {
        return sessions.keySet().stream()
                .filter(name -> pids.contains(String.valueOf(session(name).wire().processId())))
                .collect(Collectors.toSet());
    }

    private static boolean hasCycle(Map<Character, Set<Character>> blockers) {
        var left = new HashMap<>(blockers);
        while (left.values().removeIf(own -> own.stream().noneMatch(left::containsKey))) {
            // A session that waits for no waiting session is part of no cycle.
        }
        return !left.isEmpty();
    }

    private static boolean hasPassed(Duration duration, long sinceNanos) {
        return System.nanoTime() - sinceNanos >= duration.toNanos();
    }

    private Session session(char name) {
        return Objects.requireNonNull(sessions.get(name));
    }

    /// Ends waiting sessions first: their statements must not run on into the next schedule.
    @Override
    public void close() throws IOException {
        for (char name : running.keySet()) {
            var _ = askMonitor(name, "select pg_terminate_backend(%d)");
        }
        for (var entry : sessions.entrySet()) {
            if (!isWaiting(entry.getKey())) {
                entry.getValue().wire().close();
            }
        }
        for (var entry : running.entrySet()) {
            entry.getValue().join();
            session(entry.getKey()).wire().close();
        }
    }
}
