package dev.mainstay.consensus;

import java.util.concurrent.atomic.AtomicLong;

/// Lets one warning a minute through about what strangers do: whoever comes again and again must
/// not fill the journal. Any thread.
public final class ThrottledWarnings {

    private static final long EVERY_NANOS = 60_000_000_000L;

    private final AtomicLong last = new AtomicLong(System.nanoTime() - EVERY_NANOS);

    /// True for the first in a minute.
    public boolean isDue() {
        long now = System.nanoTime();
        long before = last.get();
        return now - before >= EVERY_NANOS && last.compareAndSet(before, now);
    }
}
