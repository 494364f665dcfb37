package dev.mainstay.server.sql.commit;

import java.util.concurrent.locks.LockSupport;

/// The pauses of a thread that looks again and again for what mostly comes within the time of a
/// message. If it does not, the node is busy, and many that look often would take its time.
final class PollBackoff {

    private static final long SHORTEST_NANOS = 50_000;
    private static final long LONGEST_NANOS = 5_000_000;

    /// No wait gets longer by more than this part of it.
    private static final int PART = 8;

    private PollBackoff() {}

    /// @param began the time of the first look, by [System#nanoTime]
    static void pause(long began) {
        LockSupport.parkNanos(
                Math.clamp((System.nanoTime() - began) / PART, SHORTEST_NANOS, LONGEST_NANOS));
    }
}
