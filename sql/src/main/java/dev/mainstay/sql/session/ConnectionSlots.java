package dev.mainstay.sql.session;

import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.setting.SettingRules;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/// Counts a node's sessions against `max_connections`. Thread-safe.
///
/// As in PostgreSQL, the last `superuser_reserved_connections` slots are for superusers, and
/// replication connections have slots of their own. The node's own work and the console need no
/// slot, so no number of clients can stop them.
public final class ConnectionSlots {

    public enum Kind {
        CLIENT,
        REPLICATION,
        INTERNAL
    }

    private final int limit;
    private final long reserved = SettingRules.number("superuser_reserved_connections", Map.of());

    // The process ids of the sessions that have a slot.
    private final Set<Integer> clients = new HashSet<>();
    private final Set<Integer> senders = new HashSet<>();

    ConnectionSlots(int limit) {
        this.limit = limit;
    }

    int limit() {
        return limit;
    }

    /// Throws 53300 if no slot is left for this session.
    synchronized void take(int processId, Kind kind, boolean isSuperuser) {
        if (kind == Kind.INTERNAL) {
            return;
        }
        var taken = kind == Kind.CLIENT ? clients : senders;
        if (taken.size() >= limit) {
            throw new SqlException(
                    SqlState.TOO_MANY_CONNECTIONS, "sorry, too many clients already");
        }
        if (kind == Kind.CLIENT && !isSuperuser && taken.size() >= limit - reserved) {
            throw Sessions.slotsReserved();
        }
        taken.add(processId);
    }

    synchronized void release(int processId) {
        clients.remove(processId);
        senders.remove(processId);
    }

    synchronized boolean isTakenBy(int processId) {
        return clients.contains(processId) || senders.contains(processId);
    }
}
