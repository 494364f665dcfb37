package dev.mainstay.consensus.lease;

/// Measures how much later than the fastest follower one follower responds. Every commit waits for
/// the holders of leases, so a follower that is slow or distant gets none. Not thread-safe.
final class FollowerPace {

    /// A follower that is later than this on average gets no lease.
    private static final long LATE_NANOS = 15_000_000;

    /// One response counts as at most this late, so that a single pause costs no lease. A follower
    /// whose response is overdue by more gets no lease until it has caught up.
    private static final long OVERDUE_NANOS = 50_000_000;

    /// A follower that stored entries late gets another chance after so long without entries.
    private static final long MEMORY_NANOS = 10_000_000_000L;

    private long matched = -1;

    /// An index that another follower has had since `awaitedSince`. This follower is behind while
    /// `matched` is lower.
    private long awaited = -1;

    private long awaitedSince;
    private long entryLateness;
    private long lastEntry;
    private long heartbeatLateness;

    /// The duration of the last heartbeat.
    private long roundTripNanos = Long.MAX_VALUE;

    /// Records that some follower has the log up to `index`.
    void otherHas(long index, long now) {
        if (awaited <= matched && index > matched) {
            awaited = index;
            awaitedSince = now;
        }
    }

    /// Records that this follower has the log up to `index`.
    void has(long index, long now) {
        if (index <= matched) {
            return;
        }
        if (index >= awaited) {
            entryLateness = average(entryLateness, awaited > matched ? now - awaitedSince : 0);
            lastEntry = now;
        }
        matched = index;
    }

    /// @param fastestNanos the lowest [#roundTripNanos] of all followers
    void heartbeatTook(long nanos, long fastestNanos) {
        roundTripNanos = nanos;
        heartbeatLateness = average(heartbeatLateness, Math.max(0, nanos - fastestNanos));
    }

    long roundTripNanos() {
        return roundTripNanos;
    }

    private static long average(long average, long sample) {
        return average + (Math.min(sample, OVERDUE_NANOS) - average) / 4;
    }

    boolean keepsUp(long now) {
        return (awaited <= matched || now - awaitedSince < OVERDUE_NANOS)
                && (entryLateness < LATE_NANOS || now - lastEntry > MEMORY_NANOS)
                && heartbeatLateness < LATE_NANOS;
    }
}
