package dev.mainstay.support;

import java.time.Duration;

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

    /// Returns the next pause, as for [Deadline#sleep].
    public Duration next() {
        long nanos = nextNanos;
        nextNanos = Math.min(2 * nanos, longestNanos);
        return Duration.ofNanos(nanos);
    }

    /// Begins again with the first pause, after a success.
    public void reset() {
        nextNanos = firstNanos;
    }
}
