package dev.mainstay.jepsen.checker;

import dev.mainstay.jepsen.history.Op;
import dev.mainstay.jepsen.history.RunHistory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/// Derives from the history of the workload `progress` which voters were healthy at which time.
///
/// A voter is impaired from the beginning of a fault that hits it. It is healthy again when the
/// fault has ended and the voter has served a new write, or else 15 s into the next round of
/// faults, before which the schedule has seen every node serve. `ha.health` has no say in this.
final class FaultTimeline {

    // A node that has started accepts SQL clients later than it serves the schedule's keys.
    private static final long READY_NANOS = Duration.ofSeconds(15).toNanos();

    /// Faults that overlap, and the time until the next fault or the end of the history.
    record Round(List<RecordedFault> faults, TimeSpan rest) {}

    private record Impairment(String node, RecordedFault fault, TimeSpan span) {}

    private final Set<String> voters = new TreeSet<>();
    private final List<RecordedFault> faults;
    private final List<Round> rounds = new ArrayList<>();
    private final List<Impairment> impairments = new ArrayList<>();
    private final List<TimeSpan> stalls = new ArrayList<>();
    private final long end;

    FaultTimeline(RunHistory history) {
        var ops = history.ops();
        end = history.events().isEmpty() ? 0 : history.events().getLast().nanos();
        for (var op : ops) {
            if (op.function().equals(ProgressChecker.STALL)) {
                stalls.add(new TimeSpan(EventValues.number(op.value(), 0), op.invoke().nanos()));
            } else {
                voters.add(op.about().node());
            }
        }
        faults = history.faults().stream().map(op -> RecordedFault.of(op, voters, end)).toList();
        findRounds();
        var writes = ops.stream().filter(op -> op.isOk() && ProgressChecker.isWrite(op)).toList();
        rounds.forEach(round -> findImpairments(round, writes));
    }

    private void findRounds() {
        int first = 0;
        long healed = 0;
        for (int next = 1; next <= faults.size(); next++) {
            healed = Math.max(healed, faults.get(next - 1).span().to());
            long nextBegins = next < faults.size() ? faults.get(next).span().from() : end;
            if (healed <= nextBegins) {
                rounds.add(
                        new Round(faults.subList(first, next), new TimeSpan(healed, nextBegins)));
                first = next;
            }
        }
    }

    private void findImpairments(Round round, List<Op> writes) {
        for (var fault : round.faults()) {
            for (var node : fault.impaired()) {
                long recovered =
                        writes.stream()
                                .filter(op -> op.invoke().nanos() >= fault.span().to())
                                .filter(op -> op.about().node().equals(node))
                                .mapToLong(op -> span(op).to())
                                .reduce(round.rest().to() + READY_NANOS, Math::min);
                impairments.add(
                        new Impairment(node, fault, new TimeSpan(fault.span().from(), recovered)));
            }
        }
    }

    Set<String> voters() {
        return voters;
    }

    List<RecordedFault> faults() {
        return faults;
    }

    List<Round> rounds() {
        return rounds;
    }

    /// Returns the time that a call took. A call without a completion lasts to the history's end.
    TimeSpan span(Op op) {
        var completion = op.completion();
        return new TimeSpan(op.invoke().nanos(), completion == null ? end : completion.nanos());
    }

    /// Returns the faults that impair the node at some time of the period.
    List<RecordedFault> impairing(String node, TimeSpan period) {
        return impairments.stream()
                .filter(each -> each.node().equals(node) && each.span().overlaps(period))
                .map(Impairment::fault)
                .toList();
    }

    /// Returns the unbroken parts of the period in which the node belongs to a healthy majority.
    List<TimeSpan> inHealthyMajority(String node, TimeSpan period) {
        var near = impairments.stream().filter(each -> each.span().overlaps(period)).toList();
        var changes = new TreeSet<>(List.of(period.to()));
        near.forEach(each -> changes.addAll(List.of(each.span().from(), each.span().to())));
        var parts = new ArrayList<TimeSpan>();
        long from = period.from();
        for (long to : changes.subSet(period.from(), false, period.to(), true)) {
            var impaired = impairedAt(from, near);
            if (!impaired.contains(node) && 2 * impaired.size() < voters.size()) {
                boolean continues = !parts.isEmpty() && parts.getLast().to() == from;
                parts.add(new TimeSpan(continues ? parts.removeLast().from() : from, to));
            }
            from = to;
        }
        return parts;
    }

    private static Set<String> impairedAt(long time, List<Impairment> impairments) {
        return impairments.stream()
                .filter(each -> each.span().contains(time))
                .map(Impairment::node)
                .collect(Collectors.toSet());
    }

    /// Returns the length of the period without the time in which the suite itself stood still.
    long runningNanos(TimeSpan period) {
        return period.nanos() - stalls.stream().mapToLong(period::shared).sum();
    }

    boolean hasMostlyStalled() {
        return runningNanos(new TimeSpan(0, end)) < end / 2;
    }

    /// Describes the faults of the period and the last one before it, each on a new line.
    String describe(TimeSpan period) {
        var text = new StringBuilder();
        faults.stream()
                .filter(fault -> fault.span().overlaps(period))
                .forEach(fault -> text.append("\nunder ").append(fault));
        faults.stream()
                .filter(fault -> fault.span().to() <= period.from())
                .max(Comparator.comparingLong(fault -> fault.span().to()))
                .ifPresent(fault -> text.append("\nafter ").append(fault));
        return text.isEmpty() ? "\nbefore any fault" : text.toString();
    }
}
