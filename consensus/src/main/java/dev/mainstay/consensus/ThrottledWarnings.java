package dev.mainstay.consensus;

import dev.mainstay.support.Deadline;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicReference;

/// Allows one warning a minute, so that a misbehaving remote peer cannot flood the server log.
/// Thread-safe.
public final class ThrottledWarnings {

    private static final Duration EVERY = Duration.ofSeconds(60);

    private final AtomicReference<Deadline> next = new AtomicReference<>(Deadline.now());

    /// Returns true at most once a minute.
    public boolean isDue() {
        var due = next.get();
        return due.hasPassed() && next.compareAndSet(due, Deadline.in(EVERY));
    }
}
