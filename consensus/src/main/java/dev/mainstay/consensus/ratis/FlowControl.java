package dev.mainstay.consensus.ratis;

import dev.mainstay.consensus.MemberId;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/// Spaces a leader's entries, so that its best follower can take over within a second. Any thread
/// records the followers' reports; the proposer thread asks.
///
/// At the target backlog the leader appends as fast as that follower applies, and above the target
/// more slowly. It never stops. If followers refused entries instead, a majority that includes a
/// restarted member would commit nothing until that member had caught up.
final class FlowControl {

    private static final double TARGET_MILLIS = 400;

    /// The leader appends at most so many times more slowly than the follower applies.
    private static final double SLOWDOWN_MAX = 8;

    private static final long INTERVAL_NANOS_MAX = TimeUnit.SECONDS.toNanos(1);

    /// A follower that lacks an entry so long after its commit cannot take over.
    private static final long STALE_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private record Voter(ApplyReport report, long commitIndex, LongSupplier matchIndex) {

        /// Adds the entries that were committed after the report. Otherwise a late response would
        /// let the leader append without limit. The first entry does not count, because
        /// [ApplyTimer#millisFor] counts only its age.
        ApplyReport estimate(long committed) {
            long unreported = Math.max(0, committed - commitIndex - 1);
            long millis = TimeUnit.NANOSECONDS.toMillis(unreported * report.entryNanos());
            return new ApplyReport(report.backlogMillis() + millis, report.entryNanos());
        }
    }

    private final Map<MemberId, Voter> voters = new ConcurrentHashMap<>();
    private final LongSupplier nanoTime;

    /// The commit index at the last two samples. Proposer thread only, as is the time.
    private long olderCommit = -1;

    private long newerCommit = -1;
    private long sampledAt;

    FlowControl(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
        sampledAt = nanoTime.getAsLong();
    }

    /// @param commitIndex the voter's commit index when it made the report
    void record(MemberId voter, ApplyReport report, long commitIndex, LongSupplier matchIndex) {
        voters.put(voter, new Voter(report, commitIndex, matchIndex));
    }

    /// Returns the backlog that a voter has last reported. Any thread.
    long backlogMillis(MemberId member) {
        var voter = voters.get(member);
        return voter == null ? 0 : voter.report.backlogMillis();
    }

    /// Returns the least time between two entries.
    long intervalNanos(long committed) {
        long now = nanoTime.getAsLong();
        if (now - sampledAt >= STALE_NANOS) {
            olderCommit = newerCommit;
            newerCommit = committed;
            sampledAt = now;
        }
        var best = bestEstimate(committed);
        if (best.backlogMillis() < ApplyReport.BACKLOG_MILLIS_MIN) {
            return 0;
        }
        double ratio = best.backlogMillis() / TARGET_MILLIS;
        double slowdown = Math.min(ratio * ratio, SLOWDOWN_MAX);
        return Math.min((long) (slowdown * best.entryNanos()), INTERVAL_NANOS_MAX);
    }

    private ApplyReport bestEstimate(long committed) {
        ApplyReport best = null;
        for (var voter : voters.values()) {
            var estimate = voter.estimate(committed);
            if (voter.matchIndex.getAsLong() >= olderCommit
                    && (best == null || estimate.backlogMillis() < best.backlogMillis())) {
                best = estimate;
            }
        }
        return best == null ? ApplyReport.NO_BACKLOG : best;
    }
}
