package dev.mainstay.client.jdbc;

import java.time.Duration;

/// A point in time, by [System#nanoTime].
record Deadline(long nanos) {

    static Deadline in(Duration time) {
        return new Deadline(System.nanoTime() + time.toNanos());
    }

    /// Returns the deadline of one attempt, so that a slow node leaves time for the others. Later
    /// attempts get more, because all nodes may be slow.
    Deadline share(int earlierTimeouts) {
        var own = in(Duration.ofSeconds(3L << Math.min(earlierTimeouts, 8)));
        return own.nanos - nanos < 0 ? own : this;
    }

    boolean hasPassed() {
        return System.nanoTime() - nanos >= 0;
    }

    long remainingMillis() {
        return Duration.ofNanos(nanos - System.nanoTime()).toMillis();
    }
}
