package dev.mainstay.jepsen.checker;

import dev.mainstay.jepsen.history.Op;
import dev.mainstay.jepsen.history.RunHistory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Checks that a client of a healthy majority waits at most 8 s for a commit. [FaultTimeline]
/// defines that majority. A wait lasts from a client's first attempt to its next success, so errors
/// do not end it.
///
/// Calls:
///
/// - `own-row` and `shared-row`, each from one client on every voter;
/// - `stall` of `[since]`: the suite itself has not run since then, and that time does not count.
///
/// | anomaly | meaning |
/// |---|---|
/// | `long-wait` | a client waited too long while its node belonged to a healthy majority |
/// | `long-outage` | no client at all committed for too long after all faults were healed |
/// | `never-recovered` | a client has not committed since the last fault |
public final class ProgressChecker implements Checker {

    public static final String OWN_ROW = "own-row";
    public static final String SHARED_ROW = "shared-row";
    public static final String STALL = "stall";

    private static final long WAIT_NANOS_MAX = Duration.ofSeconds(8).toNanos();
    private static final int ERRORS_SHOWN = 3;

    /// @param judged a part of the attempts' time in which their node was in a healthy majority
    private record Wait(List<Op> attempts, TimeSpan judged, long nanos) {}

    @Override
    public String name() {
        return "waits";
    }

    static boolean isWrite(Op op) {
        return op.function().equals(OWN_ROW) || op.function().equals(SHARED_ROW);
    }

    @Override
    public CheckerVerdict check(RunHistory history) {
        var findings = new Findings(name());
        var timeline = new FaultTimeline(history);
        var writes = history.ops().stream().filter(ProgressChecker::isWrite).toList();
        var waits = new ArrayList<Wait>();
        for (var calls :
                writes.stream().collect(Collectors.groupingBy(ProgressChecker::client)).values()) {
            waits.addAll(waits(calls, timeline));
            judgeEnd(calls, timeline, findings);
        }
        waits.sort(Comparator.comparingLong(Wait::nanos).reversed());
        findings.count("waits", waits.size());
        findings.count(
                "longest wait in ms", waits.isEmpty() ? 0 : waits.getFirst().nanos() / 1_000_000);
        reportLongWaits(waits, timeline, findings);
        timeline.rounds().forEach(round -> judgeRest(round, writes, timeline, findings));
        var verdict = findings.verdict();
        return verdict.isValid() && timeline.hasMostlyStalled()
                ? CheckerVerdict.unknown(
                        name(), "the suite stood still for most of the run", verdict.counts())
                : verdict;
    }

    private static String client(Op op) {
        return "the client of %s that updates the %s".formatted(op.about().node(), op.function());
    }

    private static List<Wait> waits(List<Op> calls, FaultTimeline timeline) {
        var waits = new ArrayList<Wait>();
        int first = 0;
        for (int last = 0; last < calls.size(); last++) {
            var call = calls.get(last);
            if (call.isOk() || last == calls.size() - 1) {
                var attempts = calls.subList(first, last + 1);
                var whole =
                        new TimeSpan(calls.get(first).invoke().nanos(), timeline.span(call).to());
                for (var part : timeline.inHealthyMajority(call.about().node(), whole)) {
                    waits.add(new Wait(attempts, part, timeline.runningNanos(part)));
                }
                first = last + 1;
            }
        }
        return waits;
    }

    /// Reports only the longest of simultaneous waits, so that one outage does not hide the others.
    private static void reportLongWaits(
            List<Wait> longestFirst, FaultTimeline timeline, Findings findings) {
        var left = new ArrayList<>(longestFirst);
        left.removeIf(wait -> wait.nanos() <= WAIT_NANOS_MAX);
        while (!left.isEmpty()) {
            var wait = left.removeFirst();
            var first = wait.attempts().getFirst();
            var text =
                    new StringBuilder(
                            "%s waited %s in a healthy majority, %s"
                                    .formatted(
                                            client(first),
                                            TimeSpan.seconds(wait.nanos()),
                                            wait.judged()));
            text.append(timeline.describe(wait.judged())).append(errors(wait.attempts()));
            for (var other : List.copyOf(left)) {
                if (other.judged().overlaps(wait.judged())) {
                    left.remove(other);
                    text.append(
                            "\n%s also waited, %s"
                                    .formatted(
                                            client(other.attempts().getFirst()), other.judged()));
                }
            }
            findings.add("long-wait", text.toString(), first, wait.attempts().getLast());
        }
    }

    private static String errors(List<Op> attempts) {
        return attempts.stream()
                .flatMap(op -> Stream.ofNullable(op.completion()))
                .flatMap(event -> Stream.ofNullable(event.failure()))
                .map(failure -> "\nit got " + failure.message().replace('\n', ' '))
                .distinct()
                .limit(ERRORS_SHOWN)
                .collect(Collectors.joining());
    }

    /// Judges the time after a round. If the round hit a majority, an outage would otherwise keep
    /// that majority impaired, and so excuse itself.
    private static void judgeRest(
            FaultTimeline.Round round, List<Op> writes, FaultTimeline timeline, Findings findings) {
        if (round.faults().stream().anyMatch(fault -> RecordedFault.endsAllNodes(fault.name()))) {
            return;
        }
        var rest = round.rest();
        long committed =
                writes.stream()
                        .filter(Op::isOk)
                        .mapToLong(op -> timeline.span(op).to())
                        .filter(rest::contains)
                        .min()
                        .orElse(rest.to());
        var outage = new TimeSpan(rest.from(), committed);
        if (timeline.runningNanos(outage) > WAIT_NANOS_MAX) {
            findings.add(
                    "long-outage", "no client committed " + outage + timeline.describe(outage));
        }
    }

    /// Judges the time after the last round. The run goes on until all nodes have served for a
    /// while.
    private static void judgeEnd(List<Op> calls, FaultTimeline timeline, Findings findings) {
        if (timeline.rounds().isEmpty()) {
            return;
        }
        var rest = timeline.rounds().getLast().rest();
        var attempts = calls.stream().filter(op -> timeline.span(op).to() >= rest.from()).toList();
        if (timeline.runningNanos(rest) > WAIT_NANOS_MAX && attempts.stream().noneMatch(Op::isOk)) {
            var text = "%s committed nothing %s".formatted(client(calls.getLast()), rest);
            findings.add(
                    "never-recovered",
                    text + timeline.describe(rest) + errors(attempts.reversed()),
                    calls.getLast());
        }
    }
}
