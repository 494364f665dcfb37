package dev.mainstay.server.condition;

import com.google.common.primitives.Longs;

/// Measures by how much the network to one member has become slower. Distance is no fault, so the
/// fastest call ever does not count. Thread-safe.
final class RoundTripMeter {

    /// So many calls in a row must be slow.
    private static final int CALLS = 3;

    private final long[] latest = new long[CALLS];
    private int next;
    private long fastest = Long.MAX_VALUE;

    synchronized void add(long millis) {
        latest[next] = millis;
        next = (next + 1) % CALLS;
        fastest = Math.min(fastest, millis);
    }

    synchronized long extraMillis() {
        return Math.max(0, Longs.min(latest) - fastest);
    }
}
