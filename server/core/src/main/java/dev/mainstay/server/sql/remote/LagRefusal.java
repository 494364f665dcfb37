package dev.mainstay.server.sql.remote;

import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.support.Deadline;
import java.time.Duration;

/// Refuses row and advisory locks to the sessions of a node that the leader has revoked for being
/// slow, until the node has recovered. Thread-safe.
final class LagRefusal {
    private static final Duration AFTER_RECOVERY = Duration.ofSeconds(2);

    /// Volatile: written by the event loop and the timer.
    private volatile Deadline end = Deadline.now();

    void begin() {
        end = Deadline.in(AFTER_RECOVERY);
    }

    /// Prolongs a refusal that has begun. Called often while this node is slow.
    void prolong() {
        if (!end.hasPassed()) {
            begin();
        }
    }

    void check() {
        if (!end.hasPassed()) {
            throw new SqlException(
                            SqlState.CANNOT_CONNECT_NOW, "this node is too slow to take locks")
                    .withDetail("Its sessions have kept those of other nodes waiting.")
                    .withHint("Connect to another node. TABLE ha.health shows the cause.");
        }
    }
}
