package dev.mainstay.jepsen.rehearsal;

import dev.mainstay.jepsen.cluster.Capacity;
import java.sql.SQLException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/// The record of a rehearsal: its steps, requests, errors and verdicts. Times are seconds since the
/// application began. Thread-safe.
final class Timeline {

    /// The errors that "Retry errors" of the manual lists. The driver reports a broken connection
    /// as 08001, 08003 or 08006.
    static final Set<String> RETRIED =
            Set.of("40001", "40P01", "57P03", "25006", "57P01", "08007", "08001", "08003", "08006");

    /// The work of the operator that connects to any node but the leader.
    static final String DUMP = "operator: pg_dump";

    /// The errors of a session that its node has ended.
    private static final Set<String> TERMINATED = Set.of("57P01", "08006", "08007");

    /// The seconds after a step in which a client may still use a connection that the step broke.
    private static final double AFTERMATH = 5;

    /// The seconds from which the report explains a wait.
    static final double LONG_WAIT = 3;

    /// The seconds that a request may wait. No incident takes the majority away, so only a switch
    /// of the sites excuses a wait.
    private static final int WAIT_MAX = 10;

    /// The seconds that the application gets to work off the requests that an incident has queued.
    private static final double BACKLOG_MAX = 60;

    /// Which errors a step may cause, by the manual.
    enum Effect {
        NONE(Set.of()),
        LOCKS_TABLES(Set.of("40P01")),
        /// A driver that connects meanwhile may ask each node just when it does not lead.
        MOVES_LEADER(Set.of("08001")),
        /// A short pause can cost the leadership, but breaks no connection.
        PAUSES_NODES(Set.of("40001", "57P03", "25006", "08007", "08001")),
        DISTURBS_NODES(RETRIED),
        /// Only [#DUMP] reads from the standby, so the step explains no other work's errors.
        DISTURBS_STANDBY(RETRIED),
        /// The time of such a step does not count towards [#WAIT_MAX].
        SWITCHES_SITES(RETRIED);

        // The set is immutable.
        @SuppressWarnings("ImmutableEnumChecker")
        private final Set<String> states;

        Effect(Set<String> states) {
            this.states = states;
        }

        boolean explains(Failure failure) {
            if (this == DISTURBS_STANDBY && !failure.work().equals(DUMP)) {
                return false;
            }
            var mayDemote = this == MOVES_LEADER || this == PAUSES_NODES;
            return states.contains(failure.state())
                    || (mayDemote
                            && failure.endsOnDemotion()
                            && TERMINATED.contains(failure.state()));
        }
    }

    record Step(String name, Effect effect, double began, double ended) {}

    /// @param due when the request should have been sent, by the steady rate
    /// @param seconds from then until its success, with all retries
    record Request(double due, double seconds) {}

    /// A request that took at least [#LONG_WAIT], whether it succeeded or not.
    record LongWait(
            String request,
            String pool,
            double due,
            double ended,
            List<RequestTrace.Phase> phases) {
        double seconds() {
            return ended - due;
        }
    }

    /// @param work the request or the step that got the error
    /// @param began when the attempt that failed began
    /// @param ordinary why the error needs no step as its cause; empty if it does
    /// @param endsOnDemotion whether the session had `ha.on_demote = terminate`
    record Failure(
            String work,
            String state,
            String message,
            double began,
            double at,
            String ordinary,
            boolean endsOnDemotion) {}

    /// @param isOfWaits whether a slow machine could break the check
    record Verdict(String name, boolean holds, String evidence, boolean isOfWaits) {}

    interface Action {
        void run() throws Exception;
    }

    private final Capacity capacity;
    private final long origin = System.nanoTime();
    private final Instant start = Instant.now();
    // All guarded by this.
    private final List<Step> steps = new ArrayList<>();
    private final List<Request> requests = new ArrayList<>();
    private final NavigableSet<Double> unanswered = new TreeSet<>();
    private final List<LongWait> longWaits = new ArrayList<>();
    private final List<Failure> failures = new ArrayList<>();
    private final List<Verdict> verdicts = new ArrayList<>();
    private double nextWaitLine;

    Timeline(Capacity capacity) {
        this.capacity = capacity;
    }

    Capacity capacity() {
        return capacity;
    }

    double now() {
        return (System.nanoTime() - origin) / 1e9;
    }

    void sleepUntil(double time) throws InterruptedException {
        Thread.sleep(Math.max(0, Math.round((time - now()) * 1000)));
    }

    void step(String name, Effect effect, Action action) throws Exception {
        var began = now();
        say(name);
        try {
            action.run();
        } finally {
            say("%s: ended after %.1f s".formatted(name, now() - began));
            add(new Step(name, effect, began, now()));
        }
    }

    synchronized void add(Step step) {
        steps.add(step);
    }

    synchronized void sent(double due) {
        unanswered.add(due);
    }

    synchronized void ended(double due, boolean hasSucceeded) {
        unanswered.remove(due);
        if (hasSucceeded) {
            requests.add(new Request(due, now() - due));
        }
    }

    /// Waits until the requests that are under way now have ended, at most for [#BACKLOG_MAX].
    void awaitBacklog() throws InterruptedException {
        var began = now();
        while (hasUnansweredBefore(began) && now() < began + BACKLOG_MAX) {
            Thread.sleep(100);
        }
    }

    private synchronized boolean hasUnansweredBefore(double time) {
        return unanswered.lower(time) != null;
    }

    /// Returns when the last step that may break connections has ended, or 0.
    synchronized double lastDisturbance() {
        return steps.stream()
                .filter(step -> step.effect().states.equals(RETRIED))
                .mapToDouble(Step::ended)
                .max()
                .orElse(0);
    }

    synchronized void waited(LongWait wait) {
        if (wait.seconds() >= LONG_WAIT) {
            longWaits.add(wait);
        }
        // A line per second lets a reader stop a long run that cannot pass any more.
        if (wait.seconds() > WAIT_MAX && wait.ended() >= nextWaitLine) {
            nextWaitLine = wait.ended() + 1;
            say(
                    "a request in the pool %s has waited %.1f s"
                            .formatted(wait.pool(), wait.seconds()));
        }
    }

    /// Returns the long waits, the longest first.
    synchronized List<LongWait> longWaits() {
        return longWaits.stream()
                .sorted(Comparator.comparingDouble(LongWait::seconds).reversed())
                .toList();
    }

    /// Judges the waits, once all requests and steps have ended.
    synchronized void judgeWaits() {
        var tooLong = longWaits.stream().filter(wait -> unexcused(wait) > WAIT_MAX).count();
        var evidence =
                longWaits.stream()
                        .max(Comparator.comparingDouble(this::unexcused))
                        .map(wait ->
                                "%,d do; the longest wait is %.1f s, due at %.1f s in the pool %s"
                                        .formatted(
                                                tooLong, unexcused(wait), wait.due(), wait.pool()))
                        .orElse("none waits %.0f s".formatted(LONG_WAIT));
        var name = "no request waits over %d s, except while the sites switch".formatted(WAIT_MAX);
        add(new Verdict(name, tooLong == 0, evidence, true));
    }

    /// Judges the errors, once all steps have ended. A slow machine can cost a leader its term at
    /// any time, so an error that the manual says to retry belongs to the verdict on waits.
    synchronized void judgeErrors() {
        for (var isRetried : List.of(false, true)) {
            var errors =
                    failures.stream()
                            .filter(f -> RETRIED.contains(f.state()) == isRetried)
                            .toList();
            var unexplained = errors.stream().filter(failure -> cause(failure).isEmpty()).toList();
            var name =
                    isRetried
                            ? "every error has a cause that the manual names"
                            : "every error is one that the manual says to retry";
            var evidence =
                    unexplained.isEmpty()
                            ? "%,d errors".formatted(failures.size())
                            : "%,d do not, such as %s"
                                    .formatted(unexplained.size(), unexplained.getFirst());
            add(new Verdict(name, unexplained.isEmpty(), evidence, isRetried));
        }
    }

    /// Returns the seconds of a wait that lie outside the switches of the sites.
    private double unexcused(LongWait wait) {
        var seconds = wait.seconds();
        for (var step : steps) {
            if (step.effect() == Effect.SWITCHES_SITES) {
                var from = Math.max(wait.due(), step.began());
                seconds -= Math.max(0, Math.min(wait.ended(), step.ended()) - from);
            }
        }
        return seconds;
    }

    /// Returns the time of day, for a search in the journals.
    Instant instant(double time) {
        return start.plusMillis(Math.round(time * 1000));
    }

    synchronized void failed(
            String work,
            SQLException error,
            double began,
            String ordinary,
            boolean endsOnDemotion) {
        var state = Objects.requireNonNullElse(error.getSQLState(), "none");
        var message = String.valueOf(error.getMessage()).lines().findFirst().orElse("");
        failures.add(new Failure(work, state, message, began, now(), ordinary, endsOnDemotion));
        if (!RETRIED.contains(state) && ordinary.isEmpty()) {
            say("%s failed: %s %s".formatted(work, state, error.getMessage()));
        }
    }

    synchronized void judge(String name, boolean holds, String evidence) {
        add(new Verdict(name, holds, evidence, false));
    }

    private synchronized void add(Verdict verdict) {
        verdicts.add(verdict);
        say("%-10s %s: %s".formatted(word(verdict), verdict.name(), verdict.evidence()));
    }

    String word(Verdict verdict) {
        if (verdict.isOfWaits() && !capacity.judgesWaits()) {
            return "not judged";
        }
        return verdict.holds() ? "holds" : "BROKEN";
    }

    /// Returns the verdict on the whole run.
    synchronized Capacity.Verdict result() {
        return capacity.verdict(
                verdicts.stream().allMatch(verdict -> verdict.holds() || verdict.isOfWaits()),
                verdicts.stream().allMatch(verdict -> verdict.holds() || !verdict.isOfWaits()));
    }

    /// Judges whether both have the same rows equally often, in any order.
    void compare(String name, Collection<String> expected, Collection<String> found) {
        var surplus = new HashMap<String, Integer>();
        found.forEach(row -> surplus.merge(row, 1, Integer::sum));
        expected.forEach(row -> surplus.merge(row, -1, Integer::sum));
        var differences =
                surplus.entrySet().stream()
                        .filter(row -> row.getValue() != 0)
                        .map(row -> (row.getValue() > 0 ? "has " : "lacks ") + row.getKey())
                        .toList();
        judge(
                name,
                differences.isEmpty(),
                differences.isEmpty()
                        ? (expected.isEmpty()
                                ? "no exception"
                                : "%,d compared".formatted(expected.size()))
                        : "%,d differences: %s"
                                .formatted(
                                        differences.size(),
                                        differences.stream().limit(6).toList()));
    }

    /// Returns the cause of an error. The answer is final once all steps have ended.
    synchronized Optional<String> cause(Failure failure) {
        if (!failure.ordinary().isEmpty()) {
            return Optional.of(failure.ordinary());
        }
        return steps.reversed().stream()
                .filter(step -> step.effect().explains(failure))
                .filter(step -> step.began() <= failure.at())
                .filter(step -> failure.began() <= step.ended() + AFTERMATH)
                .map(Step::name)
                .findFirst();
    }

    synchronized List<Step> steps() {
        return List.copyOf(steps);
    }

    synchronized List<Request> requests() {
        return List.copyOf(requests);
    }

    synchronized List<Failure> failures() {
        return List.copyOf(failures);
    }

    synchronized List<Verdict> verdicts() {
        return List.copyOf(verdicts);
    }

    /// Prints a line of progress, with the time of day for a search in the journals.
    void say(String text) {
        System.out.printf("%.23s %6.1f s  %s%n", Instant.now(), now(), text);
    }
}
