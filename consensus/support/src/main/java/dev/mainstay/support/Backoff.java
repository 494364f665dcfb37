package dev.mainstay.support;

import java.time.Duration;
import java.util.concurrent.locks.LockSupport;

/// The pauses between the attempts of one operation. Each pause is twice the one before, up to a
/// limit. Not thread-safe.
public final class Backoff {

    private final long firstNanos;
    private final long longestNanos;
    private long nextNanos;

    public Backoff(Duration first, Duration longest) {
        firstNanos = first.toNanos();
        longestNanos = longest.toNanos();
        nextNanos = firstNanos;
    }

    /// Returns the backoff for a condition that is cheap to check.
    public static Backoff polling() {
        return new Backoff(Duration.ofMillis(1), Duration.ofMillis(20));
    }

    /// Returns the next pause, for a caller that must not block.
    public Duration next() {
        long nanos = nextNanos;
        nextNanos = Math.min(2 * nanos, longestNanos);
        return Duration.ofNanos(nanos);
    }

    /// Sleeps for the next pause, but not beyond the deadline.
    ///
    /// @return false, without a pause, if the deadline has passed
    public boolean pause(Deadline deadline) throws InterruptedException {
        if (deadline.hasPassed()) {
            return false;
        }
        var end = Deadline.in(next()).earlier(deadline);
        do {
            LockSupport.parkNanos(end.remainingNanos());
            if (Thread.interrupted()) {
                throw new InterruptedException();
            }
        } while (!end.hasPassed());
        return true;
    }

    /// Begins again with the first pause, after a success.
    public void reset() {
        nextNanos = firstNanos;
    }
}
