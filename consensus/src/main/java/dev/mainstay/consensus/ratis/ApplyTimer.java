package dev.mainstay.consensus.ratis;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/// Measures how long entries take to apply, and estimates the time for the entries that wait. The
/// apply thread measures; any thread may ask, without a lock.
///
/// The mean covers the current and the previous *period* of work. A period ends by time, so the
/// mean follows a disk that turns slow at once, and still includes a rare large entry.
final class ApplyTimer {

    private static final long PERIOD_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final int PERIOD_ENTRIES_MAX = 1_000;
    private static final long STALE_NANOS = TimeUnit.SECONDS.toNanos(2);
    private static final long IDLE = Long.MIN_VALUE;

    private final LongSupplier nanoTime;

    /// When the work on the current entry began, or [#IDLE]. Written by the apply thread.
    private volatile long begun = IDLE;

    /// Written by the apply thread.
    private volatile long entryNanos;

    /// The least of [#latest], and when the last of those entries ended. Written by the apply
    /// thread.
    private volatile long leastNanos;

    private volatile long ended;

    /// The times of the latest entries, the newest first.
    private final long[] latest = new long[4];

    private long nanos;
    private int entries;
    private long previousNanos;
    private int previousEntries;

    ApplyTimer(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    void begin() {
        if (begun == IDLE) {
            begun = nanoTime.getAsLong();
        }
    }

    /// @param isNextWaiting whether another entry waits. Its time then begins now, and so includes
    ///   reading it from the log
    void end(boolean isNextWaiting) {
        long now = nanoTime.getAsLong();
        noteLatest(now - begun);
        ended = now;
        nanos += now - begun;
        entries++;
        begun = isNextWaiting ? now : IDLE;
        entryNanos = (previousNanos + nanos) / (previousEntries + entries);
        if (nanos >= PERIOD_NANOS || entries == PERIOD_ENTRIES_MAX) {
            previousNanos = nanos;
            previousEntries = entries;
            nanos = 0;
            entries = 0;
        }
    }

    private void noteLatest(long took) {
        long least = took;
        for (int i = latest.length - 1; i > 0; i--) {
            latest[i] = latest[i - 1];
            least = Math.min(least, latest[i]);
        }
        latest[0] = took;
        leastNanos = least;
    }

    /// Returns how long even the fastest of the latest entries took; 0 if apply has been idle for
    /// seconds. Unlike the mean, this ignores a few large entries.
    long leastMillis() {
        boolean isStale = begun == IDLE && nanoTime.getAsLong() - ended > STALE_NANOS;
        return isStale ? 0 : TimeUnit.NANOSECONDS.toMillis(leastNanos);
    }

    /// Stops timing the waiting entry, because a checkpoint has replaced it.
    void cancel() {
        begun = IDLE;
    }

    /// Returns the mean time of the latest entries.
    long entryNanos() {
        return entryNanos;
    }

    /// Estimates the time to apply so many entries. The first of them counts with its age.
    long millisFor(long unapplied) {
        if (unapplied <= 0) {
            return 0;
        }
        long now = nanoTime.getAsLong();
        long since = begun;
        long age = since == IDLE ? 0 : Math.max(0, now - since);
        return TimeUnit.NANOSECONDS.toMillis(age + (unapplied - 1) * entryNanos);
    }
}
