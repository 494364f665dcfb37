package dev.mainstay.client.jdbc;

import java.time.Duration;

/// A point in time, by [System#nanoTime].
record Deadline(long nanos) {

    static Deadline in(Duration time) {
        return new Deadline(System.nanoTime() + time.toNanos());
    }

    boolean hasPassed() {
        return System.nanoTime() - nanos >= 0;
    }
}
