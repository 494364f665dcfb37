package dev.mainstay.server.movein;

/// The advisory lock that keeps a second command away from a move. A command holds it on the source
/// while it runs. A closed source admits no second command that could try the lock there, so the
/// session that may open the target for writes holds the lock on the target too.
final class MoveLock {
    private static final long KEY = 0x6d6f76652d696eL;

    private MoveLock() {}

    /// Locks until the session ends, or fails.
    static void take(SqlConnection session) {
        if (!session.isTrue("SELECT pg_try_advisory_lock(" + KEY + ")")) {
            throw new MoveInFailure("another mainstay move-in is running for " + session.address());
        }
    }
}
