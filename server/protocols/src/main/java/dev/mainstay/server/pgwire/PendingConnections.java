package dev.mainstay.server.pgwire;

import dev.mainstay.support.Deadline;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;

/// Limits the connections that have no session: those that have not logged in yet, and those that
/// are still being told why their session has ended. Thread-safe.
///
/// Refusing new connections at the limit would let silent ones lock everybody out. So a new
/// connection waits for room, and another is closed once it has had its time.
final class PendingConnections {

    private final int limit;
    private final Duration grace;

    /// When the grace period of each connection ends.
    private final Map<PgConnection, Deadline> pending = new HashMap<>();

    /// @param grace how long a connection may stay although others wait
    PendingConnections(int limit, Duration grace) {
        this.limit = limit;
        this.grace = grace;
    }

    /// Blocks until there is room for one more connection.
    synchronized void awaitRoom() throws InterruptedException {
        long origin = System.nanoTime();
        while (pending.size() >= limit) {
            var first =
                    Collections.min(
                            pending.entrySet(),
                            Comparator.comparingLong(one -> one.getValue().nanoTime() - origin));
            if (!first.getValue().waitOn(this)) {
                first.getKey().close();
                pending.remove(first.getKey());
            }
        }
    }

    synchronized void add(PgConnection connection) {
        pending.put(connection, Deadline.in(grace));
    }

    /// Gives a connection more time, unless it was closed already.
    synchronized void extend(PgConnection connection, Duration time) {
        pending.replace(connection, Deadline.in(time));
    }

    synchronized void remove(PgConnection connection) {
        if (pending.remove(connection) != null) {
            notifyAll();
        }
    }
}
