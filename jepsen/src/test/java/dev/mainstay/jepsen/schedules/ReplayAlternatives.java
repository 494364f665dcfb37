package dev.mainstay.jepsen.schedules;

import static dev.mainstay.jepsen.schedules.AcceptedDifference.OTHER_TIMING;
import static dev.mainstay.jepsen.schedules.AcceptedDifference.SNAPSHOT_BEFORE_TRUNCATE;

import dev.mainstay.jepsen.schedules.Adjustment.Kind;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// Collects the replays that are worth trying after one replay has differed in some round. Each
/// alternative is the list of that replay's adjustments with one more change.
final class ReplayAlternatives {
    private final RecordedRun run;
    private final List<Adjustment> adjustments;
    private final int round;
    private final List<List<Adjustment>> alternatives = new ArrayList<>();

    ReplayAlternatives(RecordedRun run, List<Adjustment> adjustments, int round) {
        this.run = run;
        this.adjustments = adjustments;
        this.round = round;
    }

    void add(Kind kind, RecordedStep step, AcceptedDifference reason) {
        extend(Stream.of(new Adjustment(kind, step, reason)));
    }

    /// Substitutes all such steps that have been sent so far.
    void substituteAll(Predicate<RecordedStep> wanted, AcceptedDifference reason) {
        extend(
                run.steps().stream()
                        .limit(round + 1L)
                        .filter(wanted)
                        .map(step -> new Adjustment(Kind.SUBSTITUTE, step, reason)));
    }

    void delay(RecordedStep step, int until, AcceptedDifference reason) {
        if (adjustments.stream()
                .anyMatch(one -> one.is(Kind.DELAY, step) && one.round() >= until)) {
            return;
        }
        var delay = new Adjustment(Kind.DELAY, step, until, reason);
        extend(Stream.of(delay));
        if (run.transactionOf(step).hasFixedSnapshot()) {
            extend(
                    Stream.of(
                            delay, new Adjustment(Kind.TAKE_SNAPSHOT, step, step.start(), reason)));
        }
    }

    /// Returns whether PostgreSQL got the step in this round at the earliest, for this reason.
    boolean isDelayed(RecordedStep step, AcceptedDifference reason) {
        return adjustments.stream()
                .anyMatch(one ->
                        one.is(Kind.DELAY, step) && one.reason() == reason && one.round() >= round);
    }

    /// Returns the collected alternatives, and then those with other timings, the latest wait
    /// first.
    List<List<Adjustment>> withOtherTimings() {
        restoreTruncates();
        for (var step : run.steps().subList(0, round).reversed()) {
            if (step.hasWaited()) {
                addTimingsOf(step);
            }
        }
        return List.copyOf(alternatives);
    }

    /// Delays a step only over rounds in which both servers let it wait. So no timing explains a
    /// wait that is needless, or lasts too long.
    private void addTimingsOf(RecordedStep step) {
        int last = Math.min(step.end(), round);
        for (int at = last; at > step.start(); at--) {
            var hasRival = run.activeIn(at).size() > 2 || run.steps().get(at).hasWaited();
            var hasWoken = !step.blockersIn(at).equals(step.blockersIn(at - 1));
            if (hasRival && (hasWoken || at == last)) {
                extend(Stream.of(new Adjustment(Kind.WAKE_LATE, step, at, OTHER_TIMING)));
            }
            if (at == last
                    || hasWoken
                    || run.steps().get(at).hasWaited()
                    || run.steps().get(at).step().equals(ScheduleStep.SWITCHOVER)) {
                delay(step, at, OTHER_TIMING);
            }
        }
    }

    /// Goes on with the real TRUNCATE, once its substitute has confirmed the queries so far. A
    /// transaction that writes a truncated table no longer sees the old rows on Mainstay either.
    private void restoreTruncates() {
        var restored = new ArrayList<>(adjustments);
        if (restored.removeIf(
                one -> one.kind() == Kind.SUBSTITUTE && one.reason() == SNAPSHOT_BEFORE_TRUNCATE)) {
            run.steps().stream()
                    .filter(step -> step.end() < round && step.answer().isQueryResult())
                    .filter(step -> run.transactionOf(step).hasFixedSnapshot())
                    .forEach(step ->
                            restored.add(
                                    new Adjustment(
                                            Kind.CONFIRMED, step, SNAPSHOT_BEFORE_TRUNCATE)));
            alternatives.add(restored.stream().distinct().toList());
        }
    }

    private void extend(Stream<Adjustment> more) {
        alternatives.add(
                Stream.concat(adjustments.stream(), more)
                        .distinct()
                        .sorted(Comparator.comparingInt(Adjustment::round))
                        .toList());
    }
}
