package dev.mainstay.support;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/// A moment on the monotonic clock at which a wait ends or some work is due.
///
/// @param nanoTime a value of [System#nanoTime], which may wrap around: compare only differences
public record Deadline(long nanoTime) {

    /// About 146 years, so that the difference of two deadlines never overflows.
    private static final long FARTHEST_NANOS = Long.MAX_VALUE / 2;

    public static Deadline in(Duration timeout) {
        long nanos = Math.min(TimeUnit.NANOSECONDS.convert(timeout), FARTHEST_NANOS);
        return new Deadline(System.nanoTime() + nanos);
    }

    /// Returns a deadline that has passed already.
    public static Deadline now() {
        return new Deadline(System.nanoTime());
    }

    public boolean hasPassed() {
        return remainingNanos() == 0;
    }

    /// Returns the time left, which is zero once the deadline has passed.
    public long remainingNanos() {
        return Math.max(0, nanoTime - System.nanoTime());
    }

    public Duration remaining() {
        return Duration.ofNanos(remainingNanos());
    }

    public Deadline earlier(Deadline other) {
        return nanoTime - other.nanoTime <= 0 ? this : other;
    }

    /// Polls until the condition holds or the deadline has passed, and returns whether it holds.
    /// The condition is always asked once more after the last pause.
    public boolean await(BooleanSupplier condition) throws InterruptedException {
        var backoff = Backoff.polling();
        while (!condition.getAsBoolean()) {
            if (!backoff.pause(this)) {
                return false;
            }
        }
        return true;
    }
}
