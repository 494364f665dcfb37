package dev.mainstay.sql.session;

import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.setting.SettingRules;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/// Counts a node's sessions against `max_connections`. Thread-safe.
///
/// As in PostgreSQL, the last `superuser_reserved_connections` slots are for superusers, the
/// `reserved_connections` before them also for `pg_use_reserved_connections`, and replication
/// connections have slots of their own. The node's own work and the console need no slot, so no
/// number of clients can stop them. A lower limit ends no session.
public final class ConnectionSlots {

    public enum Kind {
        CLIENT,
        REPLICATION,
        INTERNAL
    }

    private static final String LIMIT = "max_connections";

    private final int defaultLimit;
    private final Supplier<Map<String, String>> systemValues;

    // The process ids of the sessions that have a slot.
    private final Set<Integer> clients = new HashSet<>();
    private final Set<Integer> senders = new HashSet<>();

    /// @param systemValues supplies what ALTER SYSTEM has set for this node
    ConnectionSlots(int defaultLimit, Supplier<Map<String, String>> systemValues) {
        this.defaultLimit = defaultLimit;
        this.systemValues = systemValues;
    }

    int limit() {
        var values = systemValues.get();
        return values.containsKey(LIMIT) ? (int) SettingRules.number(LIMIT, values) : defaultLimit;
    }

    /// Throws 53300 if no slot is left for this session.
    synchronized void take(
            int processId, Kind kind, boolean isSuperuser, BooleanSupplier mayUseReserved) {
        if (kind == Kind.INTERNAL) {
            return;
        }
        int limit = limit();
        long reserved = SettingRules.number("superuser_reserved_connections", systemValues.get());
        var taken = kind == Kind.CLIENT ? clients : senders;
        if (taken.size() >= limit) {
            throw new SqlException(
                    SqlState.TOO_MANY_CONNECTIONS, "sorry, too many clients already");
        }
        if (kind == Kind.CLIENT && !isSuperuser && taken.size() >= limit - reserved) {
            throw Sessions.slotsReserved();
        }
        long forMembers = SettingRules.number("reserved_connections", systemValues.get());
        if (kind == Kind.CLIENT
                && !isSuperuser
                && taken.size() >= limit - reserved - forMembers
                && !mayUseReserved.getAsBoolean()) {
            throw new SqlException(
                    SqlState.TOO_MANY_CONNECTIONS,
                    "remaining connection slots are reserved for roles with privileges of the"
                            + " \"pg_use_reserved_connections\" role");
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
