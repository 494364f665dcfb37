package dev.mainstay.server.gateway;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/// The wall clock, capped so that a host whose clock is ahead does not expire all history at once.
/// The time is never later than the first state's commit time plus the time that this process has
/// run since. Not thread-safe.
final class BoundedClock {

    private final LongSupplier nanoTime;
    private long firstMicros;
    private long firstNanos;

    BoundedClock(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    /// Returns the capped time.
    ///
    /// @param stateMicros when the state last changed, by its leader's clock; 0 if it never did
    long now(long wallMicros, long stateMicros) {
        long nanos = nanoTime.getAsLong();
        if (firstMicros == 0) {
            firstMicros = stateMicros;
            firstNanos = nanos;
        }
        long passed = TimeUnit.NANOSECONDS.toMicros(nanos - firstNanos);
        return Math.min(wallMicros, firstMicros + passed);
    }
}
