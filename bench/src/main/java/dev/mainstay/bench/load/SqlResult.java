package dev.mainstay.bench.load;

import dev.mainstay.bench.load.SqlSuite.Kind;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.ToDoubleFunction;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;

/// The rounds of one load on all systems. Systems are counted from 0, and the last is our build.
final class SqlResult {

    /// One round on one system.
    ///
    /// @param cpuMillis the processor time of all servers for one operation
    record Sample(double perSecond, double cpuMillis, double p99Millis) {}

    /// How many times as good as an opponent our build was, over the rounds.
    record Ratio(double median, double least, double most) {}

    private final String label;
    private final Kind kind;
    private final List<List<Sample>> samples = new ArrayList<>();
    private final Map<Integer, String> failures = new HashMap<>();

    SqlResult(String label, Kind kind, int systems) {
        this.label = label;
        this.kind = kind;
        for (int system = 0; system < systems; system++) {
            samples.add(new ArrayList<>());
        }
    }

    String label() {
        return label;
    }

    Kind kind() {
        return kind;
    }

    void add(int system, Sample sample) {
        samples.get(system).add(sample);
    }

    void fail(int system, String why) {
        failures.putIfAbsent(system, why);
    }

    Optional<String> failure(int system) {
        return Optional.ofNullable(failures.get(system));
    }

    boolean hasFailed() {
        return !failures.isEmpty();
    }

    /// Compares each of our rounds with the opponent's round of the same number.
    ///
    /// @param merit a figure of which more is better
    /// @return nothing if either system failed, or if a figure was too small to measure
    Optional<Ratio> ratio(int opponent, ToDoubleFunction<Sample> merit) {
        var theirs = valid(opponent).stream().mapToDouble(merit).toArray();
        var ours = valid(samples.size() - 1).stream().mapToDouble(merit).toArray();
        var ratios =
                IntStream.range(0, Math.min(ours.length, theirs.length))
                        .mapToDouble(round -> ours[round] / theirs[round])
                        .filter(ratio -> ratio > 0 && Double.isFinite(ratio))
                        .sorted()
                        .toArray();
        return ratios.length == 0
                ? Optional.empty()
                : Optional.of(new Ratio(median(ratios), ratios[0], ratios[ratios.length - 1]));
    }

    /// Returns the medians of a system's speed, processor time and p99 latency, as texts.
    List<String> cells(int system) {
        var rounds = valid(system);
        if (rounds.isEmpty()) {
            return List.of("failed: " + failure(system).orElse("no round"), "", "");
        }
        return cells(
                new Sample(
                        median(rounds.stream().mapToDouble(Sample::perSecond).toArray()),
                        median(rounds.stream().mapToDouble(Sample::cpuMillis).toArray()),
                        median(rounds.stream().mapToDouble(Sample::p99Millis).toArray())));
    }

    /// Describes a system's newest round; for an opponent, with our ratio to it.
    String lastRound(int system) {
        if (valid(system).isEmpty()) {
            return "failed";
        }
        var sample = valid(system).getLast();
        var cells = cells(sample);
        var text = "%s, CPU %s".formatted(cells.get(0), cells.get(1));
        text += cells.get(2).isEmpty() ? "" : ", p99 " + cells.get(2);
        var ours = valid(samples.size() - 1);
        return system == samples.size() - 1 || ours.isEmpty()
                ? text
                : text + ", ratio " + decimal(ours.getLast().perSecond() / sample.perSecond());
    }

    private List<String> cells(Sample sample) {
        return List.of(
                kind == Kind.TRANSACTIONS
                        ? String.format(Locale.ROOT, "%,.0f/s", sample.perSecond())
                        : time(1000 / sample.perSecond()),
                time(sample.cpuMillis()),
                kind == Kind.BULK ? "" : time(sample.p99Millis()));
    }

    private List<Sample> valid(int system) {
        return failures.containsKey(system) ? List.of() : samples.get(system);
    }

    static String decimal(double value) {
        return String.format(Locale.ROOT, "%.2f", value);
    }

    static String time(double millis) {
        if (millis < 1) {
            return String.format(Locale.ROOT, "%.0f µs", millis * 1000);
        }
        return millis < 1000
                ? String.format(Locale.ROOT, millis < 10 ? "%.1f ms" : "%.0f ms", millis)
                : String.format(Locale.ROOT, "%.1f s", millis / 1000);
    }

    static double median(double[] values) {
        var sorted = DoubleStream.of(values).sorted().toArray();
        return (sorted[(sorted.length - 1) / 2] + sorted[sorted.length / 2]) / 2;
    }
}
