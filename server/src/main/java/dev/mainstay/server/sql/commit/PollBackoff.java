package dev.mainstay.server.sql.commit;

import java.util.concurrent.locks.LockSupport;

/// The backoff of a thread that polls for something that usually arrives within one network round
/// trip. If it takes longer the node is busy, and frequent polls would slow it down further.
final class PollBackoff {

    private static final long SHORTEST_NANOS = 50_000;
    private static final long LONGEST_NANOS = 5_000_000;

    /// A pause lasts 1/8 of the time waited so far, which bounds the added latency.
    private static final int DIVISOR = 8;

    private PollBackoff() {}

    /// @param began the time of the first poll, by [System#nanoTime]
    static void pause(long began) {
        LockSupport.parkNanos(
                Math.clamp((System.nanoTime() - began) / DIVISOR, SHORTEST_NANOS, LONGEST_NANOS));
    }
}
