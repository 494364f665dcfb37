package dev.mainstay.consensus;

import java.util.concurrent.atomic.AtomicLong;

/// Allows one warning a minute, so that a misbehaving remote peer cannot flood the server log.
/// Thread-safe.
public final class ThrottledWarnings {

    private static final long EVERY_NANOS = 60_000_000_000L;

    private final AtomicLong last = new AtomicLong(System.nanoTime() - EVERY_NANOS);

    /// Returns true at most once a minute.
    public boolean isDue() {
        long now = System.nanoTime();
        long before = last.get();
        return now - before >= EVERY_NANOS && last.compareAndSet(before, now);
    }
}
