package dev.mainstay.server.condition;

import com.google.common.primitives.Longs;
import dev.mainstay.support.Deadline;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;

/// Measures by how much the network to one member has become slower. Distance is no fault, so the
/// fastest call ever does not count. A congested network prolongs every call. One that loses
/// packets stalls single calls until TCP repeats them. Thread-safe.
final class RoundTripMeter {

    /// So many calls must be slow, either in a row or as separate stalls.
    private static final int CALLS = 3;

    /// TCP repeats a packet after 200 ms at the earliest.
    private static final long STALL_MILLIS = 150;

    /// A longer stall comes from an outage.
    private static final long STALL_MILLIS_MAX = 1_000;

    private record Stall(long millis, Deadline expiry) {}

    private final Duration memory;
    private final long[] latest = new long[CALLS];
    private final Deque<Stall> stalls = new ArrayDeque<>();
    private int next;
    private long fastest = Long.MAX_VALUE;
    private long lastExtra;

    /// @param memory for how long a stall counts
    RoundTripMeter(Duration memory) {
        this.memory = memory;
    }

    synchronized void add(long millis) {
        latest[next] = millis;
        next = (next + 1) % CALLS;
        fastest = Math.min(fastest, millis);
        long extra = millis - fastest;
        if (lastExtra >= Math.max(STALL_MILLIS, Survey.FACTOR * extra)
                && lastExtra < STALL_MILLIS_MAX) {
            stalls.add(new Stall(lastExtra, Deadline.in(memory)));
        }
        lastExtra = extra;
    }

    /// Forgets the stalls that are old, or that a busy process explains. Returns whether any is
    /// left.
    ///
    /// @param queueMillis how long calls have lately waited inside either member
    synchronized boolean reviewStalls(long queueMillis) {
        stalls.removeIf(
                stall -> stall.expiry.hasPassed() || stall.millis < Survey.FACTOR * queueMillis);
        return !stalls.isEmpty();
    }

    synchronized long extraMillis() {
        long stalled =
                stalls.size() < CALLS
                        ? 0
                        : stalls.stream().mapToLong(Stall::millis).min().orElseThrow();
        return Math.max(stalled, Longs.min(latest) - fastest);
    }
}
