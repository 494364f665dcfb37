package dev.mainstay.sql.service;

import dev.mainstay.sql.error.WaitEvent;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// All sessions of this node.
public interface Backends {

    /// One session, as `pg_stat_activity` shows it. Times are microseconds since 2000-01-01 UTC,
    /// and 0 means none.
    ///
    /// @param state such as `idle in transaction`
    /// @param clientAddress null for an in-process session
    /// @param waitsFor the `locktype` of the awaited lock, or null
    record Activity(
            int processId,
            int databaseOid,
            String database,
            String user,
            int role,
            String applicationName,
            @Nullable String clientAddress,
            int clientPort,
            long startMicros,
            long transactionMicros,
            long queryMicros,
            long stateMicros,
            String state,
            String query,
            long queryId,
            @Nullable String waitsFor,
            @Nullable WaitEvent otherWait) {

        public @Nullable String waitEventType() {
            if (waitsFor != null) {
                return "Lock";
            }
            return otherWait == null ? null : otherWait.type;
        }

        public @Nullable String waitEvent() {
            return waitsFor != null || otherWait == null ? waitsFor : otherWait.label;
        }
    }

    /// Returns the sessions that block a session, for `pg_blocking_pids()`.
    List<Integer> blockers(int processId);

    /// See `pg_stat_statements_reset()`.
    void resetStatementStatistics();

    /// Returns when this node began to serve, in microseconds since 2000-01-01 UTC.
    long startMicros();
}
