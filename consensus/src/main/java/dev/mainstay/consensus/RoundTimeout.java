package dev.mainstay.consensus;

import java.time.Duration;

/// The timeout of a round of [ReadIndexRounds], which grows when answers are slow. With a fixed
/// timeout, overloaded members would answer every round just too late, and no read would succeed.
/// Silence does not lengthen the timeout. Thread-safe.
final class RoundTimeout {

    private static final int FACTOR = 4;
    private static final long MOST_NANOS = ReadIndexRounds.ANSWER_TIME_MAX.toNanos();
    private static final long MEMORY_NANOS = Duration.ofSeconds(5).toNanos();

    private final long leastNanos;

    /// The slowest recent answer, and when it came. Guarded by `this`.
    private long slowestNanos;

    private long slowestAt;

    RoundTimeout(Duration least) {
        leastNanos = least.toNanos();
    }

    /// Notes an answer, also one whose round has timed out.
    synchronized void answered(long sent, long now) {
        if (now - sent >= slowestNanos(now)) {
            slowestNanos = Math.min(now - sent, MOST_NANOS);
            slowestAt = now;
        }
    }

    /// Returns the time of the slowest recent answer, which counts half after each five seconds.
    synchronized long slowestNanos(long now) {
        return slowestNanos >> Math.clamp((now - slowestAt) / MEMORY_NANOS, 0, Long.SIZE - 1);
    }

    long nanos(long now) {
        return Math.max(leastNanos, Math.min(FACTOR * slowestNanos(now), MOST_NANOS));
    }
}
