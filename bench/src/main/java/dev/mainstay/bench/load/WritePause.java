package dev.mainstay.bench.load;

import java.util.concurrent.TimeUnit;

/// Measures one writer's pause during a leader change: the longest gap between acknowledged writes,
/// from just before the change until a write that began after it.
final class WritePause {

    private long last = System.nanoTime();
    private long longest;
    private long changedAt;
    private boolean isChanged;
    private boolean isOver;

    /// Marks the moment at which the old leader has stopped leading.
    synchronized void changed() {
        changedAt = System.nanoTime();
        isChanged = true;
    }

    synchronized void acknowledged(long startedAt, long now) {
        if (!isOver) {
            longest = Math.max(longest, now - last);
            last = now;
            isOver = isChanged && startedAt - changedAt > 0;
        }
    }

    synchronized boolean isOver() {
        return isOver;
    }

    synchronized long millis() {
        return TimeUnit.NANOSECONDS.toMillis(longest);
    }
}
