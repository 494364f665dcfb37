package dev.mainstay.server.pgwire;

import dev.mainstay.support.Deadline;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;

/// Limits the connections that have no session: those that have not logged in yet, and those that
/// are still being told why their session has ended. Thread-safe.
///
/// Refusing new connections at the limit would let silent ones lock everybody out. So a new
/// connection waits for room, and the oldest is closed once it has had its time.
final class PendingConnections {

    private final int limit;
    private final Duration grace;

    /// When the grace period of each connection ends, the oldest first.
    private final Map<PgConnection, Deadline> pending = new LinkedHashMap<>();

    /// @param grace how long a connection may stay although others wait
    PendingConnections(int limit, Duration grace) {
        this.limit = limit;
        this.grace = grace;
    }

    /// Blocks until there is room for one more connection.
    synchronized void awaitRoom() throws InterruptedException {
        while (pending.size() >= limit) {
            var oldest = pending.entrySet().iterator().next();
            if (!oldest.getValue().waitOn(this)) {
                oldest.getKey().close();
                pending.remove(oldest.getKey());
            }
        }
    }

    synchronized void add(PgConnection connection) {
        pending.put(connection, Deadline.in(grace));
    }

    synchronized void remove(PgConnection connection) {
        if (pending.remove(connection) != null) {
            notifyAll();
        }
    }
}
