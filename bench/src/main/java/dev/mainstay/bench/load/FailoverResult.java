package dev.mainstay.bench.load;

import dev.mainstay.bench.load.PacedWriter.Commit;
import java.util.BitSet;
import java.util.List;
import java.util.Locale;

/// What one fault of `bench/failover` cost.
///
/// @param seconds the writer's longest time without an acknowledged commit
/// @param lost the acknowledged commits that the table lacks afterwards
/// @param splitBrain those lost commits that the old leader acknowledged when its successor had
///   already acknowledged one
/// @param rate the commits a second: the writer's while a disk is slow, or the load's before a kill
record FailoverResult(HostFault fault, double seconds, int lost, int splitBrain, double rate) {

    static final String HEADER =
            """
            | system | fault | repeats | seconds without writes, median | worst | lost commits \
            | of these, with two primaries | commits a second |
            |---|---|---|---|---|---|---|---|\
            """;

    /// @param struckAt when the fault had taken effect
    /// @param timed the commits of the writer that looks for the leader, in their order
    /// @param all the commits of all writers
    /// @param stored the rows that the table has afterwards
    static FailoverResult of(
            HostFault fault,
            long struckAt,
            List<Commit> timed,
            List<Commit> all,
            BitSet stored,
            double rate) {
        long longest = 0;
        for (int i = 1; i < timed.size(); i++) {
            long gap = timed.get(i).acknowledgedAt() - timed.get(i - 1).acknowledgedAt();
            longest = Math.max(longest, gap);
        }
        // Only the successor can have acknowledged a commit that was sent after the fault and kept.
        long succeededAfter =
                all.stream()
                        .filter(commit ->
                                commit.sentAt() - struckAt > 0 && stored.get(commit.row()))
                        .mapToLong(commit -> commit.acknowledgedAt() - struckAt)
                        .min()
                        .orElse(Long.MAX_VALUE);
        var lost = all.stream().filter(commit -> !stored.get(commit.row())).toList();
        var late = lost.stream().filter(c -> c.acknowledgedAt() - struckAt > succeededAfter);
        return new FailoverResult(fault, longest / 1e9, lost.size(), (int) late.count(), rate);
    }

    /// Returns the line of the table for the repeats of one fault.
    static String row(String system, List<FailoverResult> repeats) {
        var seconds = repeats.stream().mapToDouble(FailoverResult::seconds).sorted().toArray();
        double rate = repeats.stream().mapToDouble(FailoverResult::rate).average().orElseThrow();
        int count = seconds.length;
        return String.format(
                Locale.ROOT,
                "| %s | %s | %d | %.1f | %.1f | %d | %d | %s |",
                system,
                repeats.getFirst().fault().label(),
                count,
                (seconds[(count - 1) / 2] + seconds[count / 2]) / 2,
                seconds[count - 1],
                repeats.stream().mapToInt(FailoverResult::lost).sum(),
                repeats.stream().mapToInt(FailoverResult::splitBrain).sum(),
                repeats.getFirst().fault().hasRate()
                        ? String.format(Locale.ROOT, "%.1f", rate)
                        : "-");
    }
}
