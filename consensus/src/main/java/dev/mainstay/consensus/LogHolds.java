package dev.mainstay.consensus;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.function.LongSupplier;

/// Keeps the log entries that members need after the checkpoints they are fetching. Without a hold,
/// a slow fetch would end after those entries were purged, and repeat for ever.
///
/// A hold outlasts its last use by a fixed time, or by the duration of its use if that is longer,
/// because the entries written during a long fetch must be sent too. Thread-safe.
public final class LogHolds {

    private record Hold(LogIndex end, long madeAt, long usedAt) {

        boolean isOver(long now, long lastsNanos) {
            return now - usedAt > Math.max(lastsNanos, usedAt - madeAt);
        }
    }

    private final long lastsNanos;
    private final LongSupplier nanoTime;
    private final Map<String, Hold> holds = new HashMap<>();

    /// @param lasts the minimum time that a hold outlasts its last use
    public LogHolds(Duration lasts) {
        this(lasts, System::nanoTime);
    }

    LogHolds(Duration lasts, LongSupplier nanoTime) {
        this.lastsNanos = lasts.toNanos();
        this.nanoTime = nanoTime;
    }

    /// Keeps every entry after `end`.
    public synchronized void hold(String checkpoint, LogIndex end) {
        long now = nanoTime.getAsLong();
        holds.put(checkpoint, new Hold(end, now, now));
    }

    /// Ends a hold at once.
    public synchronized void release(String checkpoint) {
        holds.remove(checkpoint);
    }

    /// Extends the hold of a checkpoint that a member is still fetching or has just fetched.
    public synchronized void used(String checkpoint) {
        holds.computeIfPresent(
                checkpoint, (_, h) -> new Hold(h.end, h.madeAt, nanoTime.getAsLong()));
    }

    /// Returns the index up to which the log may be purged: `durable`, or the oldest hold before
    /// it.
    public synchronized LogIndex limit(LogIndex durable) {
        long now = nanoTime.getAsLong();
        holds.values().removeIf(hold -> hold.isOver(now, lastsNanos));
        var limit = durable;
        for (var hold : holds.values()) {
            limit = hold.end.compareTo(limit) < 0 ? hold.end : limit;
        }
        return limit;
    }
}
