package dev.mainstay.sql.service;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// All sessions of this node.
public interface Backends {

    /// One session, as `pg_stat_activity` shows it. Times count microseconds since 2000-01-01 UTC;
    /// 0 is none.
    ///
    /// @param state as `idle in transaction`
    /// @param clientAddress null for one without a network
    /// @param waitsFor the kind of lock that it waits for, as `pg_locks` calls it, or null
    record Activity(
            int processId,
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
            @Nullable String waitsFor) {}

    List<Activity> all();

    /// The sessions that this one waits for; empty if it waits for none.
    List<Integer> blockers(int processId);

    /// Ends what a session is doing; false if there is no such session.
    boolean cancel(int processId);

    /// Ends a session; false if there is no such one.
    boolean terminate(int processId);

    /// See `pg_stat_statements_reset()`.
    void forgetStatements();

    /// When this node began to serve, in microseconds since 2000-01-01 UTC.
    long startMicros();
}
