package dev.mainstay.server.gateway;

import java.util.ArrayDeque;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/// Samples of the newest revision over time, by this process's monotonic clock. Not thread-safe.
final class SeenRevisions {

    private static final int KEPT_MAX = 100;

    private record Seen(long nanos, long revision) {}

    private final long gapNanos;
    private final LongSupplier nanoTime;
    private final ArrayDeque<Seen> all = new ArrayDeque<>();

    /// @param gapMicros the minimum time between two samples
    SeenRevisions(long gapMicros, LongSupplier nanoTime) {
        this.gapNanos = TimeUnit.MICROSECONDS.toNanos(gapMicros);
        this.nanoTime = nanoTime;
    }

    void add(long newest) {
        long now = nanoTime.getAsLong();
        var last = all.peekLast();
        if (last == null || now - last.nanos >= gapNanos) {
            all.add(new Seen(now, newest));
        }
        if (all.size() > KEPT_MAX) {
            all.remove();
        }
    }

    /// Returns the newest sample that is older than `micros`; 0 if there is none.
    long before(long micros) {
        long nanos = TimeUnit.MICROSECONDS.toNanos(micros);
        long now = nanoTime.getAsLong();
        long found = 0;
        for (var seen : all) {
            if (now - seen.nanos >= nanos) {
                found = seen.revision;
            }
        }
        return found;
    }

    /// Returns the first sample of the last `micros`, so every later revision is certainly younger;
    /// `Long.MAX_VALUE` if there is none.
    long firstWithin(long micros) {
        long nanos = TimeUnit.MICROSECONDS.toNanos(micros);
        long now = nanoTime.getAsLong();
        for (var seen : all) {
            if (now - seen.nanos < nanos) {
                return seen.revision;
            }
        }
        return Long.MAX_VALUE;
    }
}
