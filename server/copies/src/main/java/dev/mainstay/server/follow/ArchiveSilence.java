package dev.mainstay.server.follow;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/// Decides whether a primary has stopped writing to its archive. Even an idle primary renews a mark
/// within every `archive_timeout`. Thread-safe.
///
/// The silence counts from the last change of the mark, on the monotonic clock. Only the age of the
/// first mark needs the wall clocks of both sites, so that a restart does not hide a silence.
final class ArchiveSilence {

    /// Covers a failover of the primary, and a slow upload.
    private static final Duration LATENESS = Duration.ofSeconds(15);

    private final LongSupplier nanoTime;
    private final LongSupplier wallMicros;
    private long lastMark = -1;
    private long changedNanos;
    private long seenNanos;

    ArchiveSilence(LongSupplier nanoTime, LongSupplier wallMicros) {
        this.nanoTime = nanoTime;
        this.wallMicros = wallMicros;
    }

    /// Returns for how long this node has itself seen a mark as the newest. No wall clock counts.
    synchronized Duration observed(long markMicros) {
        return Duration.ofNanos(markMicros == lastMark ? nanoTime.getAsLong() - seenNanos : 0);
    }

    /// @param timeout zero if the primary archives only full segments, so that nothing is ever due
    synchronized boolean isOverdue(long markMicros, Duration timeout) {
        long now = nanoTime.getAsLong();
        if (markMicros != lastMark) {
            long age = lastMark < 0 ? Math.max(0, wallMicros.getAsLong() - markMicros) : 0;
            changedNanos = now - TimeUnit.MICROSECONDS.toNanos(age);
            lastMark = markMicros;
            seenNanos = now;
        }
        return timeout.isPositive()
                && now - changedNanos > timeout.multipliedBy(2).plus(LATENESS).toNanos();
    }
}
