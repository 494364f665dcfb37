package dev.mainstay.jepsen.schedules;

import dev.mainstay.jepsen.cluster.ExternalCommand;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Collectors;

/// The sessions of one schedule on one server. After each step the caller waits until every session
/// has its answer or is shown to wait for a lock.
final class ScheduleSessions implements AutoCloseable {
    /// A step that neither finishes nor waits for a lock in this time hangs.
    private static final Duration PATIENCE = Duration.ofSeconds(30);

    /// A hang also needs so many polls, so that a pause of the machine is none.
    private static final int MIN_POLLS = 2000;

    private static final long POLL_MILLIS = 3;

    private record Session(int node, WireSession wire) {}

    private final SqlNodes nodes;
    private final Map<Character, Session> sessions = new HashMap<>();
    private final Map<Character, CompletableFuture<StepOutcome>> running = new TreeMap<>();
    private final Set<Character> paused = new HashSet<>();
    private Map<Character, Set<Character>> blockers = Map.of();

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

    /// Returns the sessions for which a session waited at the end of [#settle].
    Set<Character> blockersOf(char name) {
        return blockers.getOrDefault(name, Set.of());
    }

    WireSession wire(char name) {
        return session(name).wire();
    }

    void start(ScheduleStep step) throws IOException {
        if (step.equals(ScheduleStep.SWITCHOVER)) {
            nodes.switchOver();
            running.put(
                    step.session(),
                    CompletableFuture.completedFuture(StepOutcome.success("done", List.of())));
        } else {
            start(step.session(), wire -> wire.run(step.text()));
        }
    }

    void start(char name, Function<WireSession, StepOutcome> work) {
        var wire = wire(name);
        running.put(
                name,
                CompletableFuture.supplyAsync(() -> work.apply(wire), Thread.ofVirtual()::start));
    }

    /// Cancels a waiting step, and waits for its error.
    void cancel(char name) throws IOException {
        resume(name);
        var _ = askMonitor(name, "select pg_cancel_backend(%d)");
        Objects.requireNonNull(running.get(name)).join();
    }

    /// Keeps a waiting backend from running, as a busy machine may. Does nothing on a server that
    /// the test has not started itself.
    void pause(char name) throws IOException {
        if (nodes.isOwnPostgres() && paused.add(name)) {
            signal(name, "STOP");
        }
    }

    void resume(char name) throws IOException {
        if (paused.remove(name)) {
            signal(name, "CONT");
        }
    }

    private void signal(char name, String signal) throws IOException {
        var command = "kill -%s %d".formatted(signal, wire(name).processId());
        var ran = ExternalCommand.run(List.of("sh", "-c", command), PATIENCE);
        if (!ran.succeeded()) {
            throw new IOException(command + ": " + ran.err());
        }
    }

    /// Returns the outcomes of the running steps. No clock decides that a step waits: the server's
    /// lock table must name another session as its blocker, and show no deadlock.
    Map<Character, StepOutcome> settle() throws IOException {
        var outcomes = new TreeMap<Character, StepOutcome>();
        long began = System.nanoTime();
        blockers = Map.of();
        for (int polls = 0; collectAnswers(outcomes); polls++) {
            var previous = blockers;
            blockers = new HashMap<>();
            for (char name : running.keySet()) {
                if (!paused.contains(name)) {
                    blockers.put(name, sessionsOf(blockingPids(name)));
                }
            }
            // Two equal polls are needed, because one poll of several sessions is not atomic.
            var isAtRest =
                    blockers.equals(previous)
                            && !blockers.containsValue(Set.of())
                            && !hasCycle(blockers);
            if (isAtRest || (polls > MIN_POLLS && hasPassed(PATIENCE, began))) {
                var outcome = isAtRest ? StepOutcome.WAITS : StepOutcome.HANGS;
                running.keySet().forEach(name -> outcomes.put(name, outcome));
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
        return settle();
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

    /// Runs a query beside a session, whose process id replaces `%d`.
    List<String> askMonitor(char name, String query) throws IOException {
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
            resume(name);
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
