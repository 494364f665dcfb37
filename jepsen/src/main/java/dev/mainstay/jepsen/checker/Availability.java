package dev.mainstay.jepsen.checker;

import dev.mainstay.jepsen.history.Event;
import dev.mainstay.jepsen.history.Op;
import dev.mainstay.jepsen.history.RunHistory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Checks that enough calls got a response for the other verdicts to mean something.
///
/// For each function, a minimum share of the calls must get a response: an acknowledgement or a
/// definite refusal (a failed comparison, a conflict, a rejection). If the history is long enough,
/// each node that reads were pinned to must also have served a minimum number of them. That minimum
/// shrinks with the time that the node spent under faults.
public final class Availability implements Checker {

    // A function with fewer calls is not checked. If it has any response, a burst is one call.

    private static final long CALLS_MIN = 20;
    // A function that is refused so often must also succeed once.
    private static final long REFUSALS_MAX = 100;

    /// A node may still be starting for this long after a fault.
    private static final Duration STARTING = Duration.ofSeconds(30);

    private static final Duration PAUSE = Duration.ofMillis(500);

    /// While no call of any function gets a response, the pause is so many times as long. Otherwise
    /// one restart of all nodes would outweigh the responses of a function that is called rarely.
    private static final int OUTAGE_PAUSES = 10;

    private final int percentMin;
    private final long readsPerNodeMin;
    private final Duration longEnough;
    private final long pauseNanos;

    /// @param percentMin the share of each function's calls that must get a response
    /// @param readsPerNodeMin the acknowledged reads required of each node that reads were pinned
    ///   to
    /// @param longEnough shorter histories need no minimum of reads; a node with less fault-free
    ///   time than this needs proportionally fewer
    public Availability(int percentMin, long readsPerNodeMin, Duration longEnough) {
        this(percentMin, readsPerNodeMin, longEnough, Duration.ZERO);
    }

    /// @param pause a function's unanswered calls that are closer together than this count once;
    ///   otherwise a client that fails fast and retries would outweigh those that wait
    Availability(int percentMin, long readsPerNodeMin, Duration longEnough, Duration pause) {
        this.pauseNanos = pause.toNanos();
        this.percentMin = percentMin;
        this.readsPerNodeMin = readsPerNodeMin;
        this.longEnough = longEnough;
    }

    /// Returns the thresholds for workloads in which some clients only read from one node.
    public static Availability ofReaders() {
        return new Availability(30, 100, Duration.ofSeconds(60), PAUSE);
    }

    /// Returns the thresholds for all other workloads.
    public static Availability ofCalls() {
        return new Availability(30, 0, Duration.ZERO, PAUSE);
    }

    @Override
    public String name() {
        return "availability";
    }

    @Override
    public CheckerVerdict check(RunHistory history) {
        Map<String, Tally> byFunction = new TreeMap<>();
        Map<String, Tally> byNode = new TreeMap<>();
        long responses = 0;
        for (var op : history.ops()) {
            responses += Tally.isAnswered(op) ? 1 : 0;
            byFunction
                    .computeIfAbsent(op.function(), _ -> new Tally())
                    .add(op, pauseNanos, responses);
            var asked = op.invoke().about();
            if (!asked.node().isEmpty() && !asked.mode().isEmpty()) {
                byNode.computeIfAbsent(asked.node(), _ -> new Tally())
                        .add(op, pauseNanos, responses);
            }
        }
        var findings = new Findings(name());
        byFunction.forEach((function, tally) -> judgeFunction(function, tally, findings));
        if (isLongEnough(history.events())) {
            byNode.forEach(
                    (node, tally) -> judgeNode(node, tally, readsMin(history, node), findings));
        }
        return findings.verdict();
    }

    private void judgeFunction(String function, Tally tally, Findings findings) {
        findings.count(function + " calls", tally.calls);
        findings.count(function + " ok", tally.ok);
        findings.count(function + " unknown", tally.unknown);
        if (tally.ok == 0 && tally.answered >= REFUSALS_MAX) {
            findings.add(
                    "always-refused",
                    "%s was refused %d times, and never succeeded"
                            .formatted(function, tally.answered),
                    List.of());
        }
        var calls = tally.answered == 0 ? tally.calls : tally.counted();
        if (calls >= CALLS_MIN && tally.answered * 100 < tally.counted() * percentMin) {
            findings.add(
                    tally.shortage(),
                    "%d of %d calls of %s were answered, less than %d %%"
                            .formatted(tally.answered, tally.counted(), function, percentMin),
                    List.of());
        }
    }

    /// A node owes the full minimum, but at most half of the reads that it was asked for while it
    /// was neither under a fault nor starting. It owes a tenth of the minimum however few were
    /// asked.
    private long readsMin(RunHistory history, String node) {
        var excused = new ArrayList<TimeSpan>();
        for (var fault : history.faults()) {
            var healed = fault.completion();
            if (Restarts.isTarget(healed, node)) {
                excused.add(
                        new TimeSpan(
                                fault.invoke().nanos(),
                                healed == null
                                        ? Long.MAX_VALUE
                                        : healed.nanos() + STARTING.toNanos()));
            }
        }
        long asked =
                history.ops().stream()
                        .map(Op::invoke)
                        .filter(call ->
                                call.about().node().equals(node) && !call.about().mode().isEmpty())
                        .filter(call ->
                                excused.stream().noneMatch(span -> span.contains(call.nanos())))
                        .count();
        long full = readsMin(calmNanos(history, node));
        return Math.clamp(asked / 2, full / 10, full);
    }

    private long readsMin(long calmNanos) {
        var share = Math.min(1, calmNanos / (double) Math.max(1, longEnough.toNanos()));
        return Math.round(readsPerNodeMin * share);
    }

    /// Returns the total time in which no fault targeted the node.
    private static long calmNanos(RunHistory history, String node) {
        var events = history.events();
        var end = events.getLast().nanos();
        var calm = 0L;
        var since = events.getFirst().nanos();
        for (var fault : history.faults()) {
            var healed = fault.completion();
            if (Restarts.isTarget(healed, node)) {
                calm += Math.max(0, fault.invoke().nanos() - since);
                since = Math.max(since, healed == null ? end : healed.nanos());
            }
        }
        return calm + end - since;
    }

    private static void judgeNode(String node, Tally tally, long readsMin, Findings findings) {
        findings.count("reads of " + node, tally.ok);
        if (tally.ok < readsMin) {
            findings.add(
                    tally.shortage(),
                    "%d of %d reads of %s were answered, less than %d"
                            .formatted(tally.ok, tally.calls, node, readsMin),
                    List.of());
        }
    }

    private boolean isLongEnough(List<Event> events) {
        return !events.isEmpty()
                && events.getLast().nanos() - events.getFirst().nanos() >= longEnough.toNanos();
    }

    private static final class Tally {

        private long calls;
        private long ok;
        private long unknown;
        private long answered;
        // The unanswered calls, counting each burst once.
        private long unanswered;
        private long unansweredNanos = Long.MIN_VALUE / 2;

        private long responsesAtUnanswered = -1;

        /// @param responses how many calls of all functions were answered so far
        void add(Op op, long pauseNanos, long responses) {
            var pause = pauseNanos * (responses == responsesAtUnanswered ? OUTAGE_PAUSES : 1);

            calls++;
            ok += op.isOk() ? 1 : 0;
            unknown += op.isUnknown() ? 1 : 0;
            if (isAnswered(op)) {
                answered++;
            } else if (op.invoke().nanos() - unansweredNanos >= pause) {
                responsesAtUnanswered = responses;

                unanswered++;
                unansweredNanos = op.invoke().nanos();
            }
        }

        /// Names too few answers. A slow machine can explain a few, but not none.
        String shortage() {
            return ok == 0 ? "never-answered" : "unavailable";
        }

        long counted() {
            return answered + unanswered;
        }

        static boolean isAnswered(Op op) {
            return op.isOk() || isStoresNo(op);
        }

        private static boolean isStoresNo(Op op) {
            var completion = op.completion();
            var failure = completion == null ? null : completion.failure();
            if (op.type() != Event.Type.FAIL || failure == null) {
                return false;
            }
            return switch (failure.kind()) {
                case PRECONDITION, CONFLICT, REFUSED -> true;
                case NOT_SENT, TIMEOUT, DISCONNECTED, OVERLOAD -> false;
            };
        }
    }
}
