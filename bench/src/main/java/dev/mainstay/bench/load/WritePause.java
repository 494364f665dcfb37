package dev.mainstay.bench.load;

import java.util.concurrent.TimeUnit;

/// How long one writer waits while the leader changes: the longest time between two of its writes
/// that were acknowledged, from just before the change until one that was begun after it.
final class WritePause {

    private long last = System.nanoTime();
    private long longest;
    private long changedAt;
    private boolean isChanged;
    private boolean isOver;

    /// The old leader leads no more.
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
