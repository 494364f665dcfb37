package dev.mainstay.sql.session.statistics;

import dev.mainstay.sql.error.SqlException;
import java.util.Map;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The counters of `pg_stat_database`, for this node's sessions of one database since the node
/// started. Thread-safe.
public final class DatabaseCounters {

    /// Sums over sessions, in microseconds.
    public static final class Times {
        public long session;
        public long active;
        public long idleInTransaction;
    }

    public final LongAdder tempFiles = new LongAdder();
    public final LongAdder tempBytes = new LongAdder();
    public final LongAdder commits = new LongAdder();
    public final LongAdder rollbacks = new LongAdder();
    public final LongAdder deadlocks = new LongAdder();
    public final LongAdder oldSnapshots = new LongAdder();
    public final LongAdder sessions = new LongAdder();
    public final LongAdder killedSessions = new LongAdder();
    public final LongAdder abandonedSessions = new LongAdder();
    public final LongAdder fatalSessions = new LongAdder();

    /// The row of `pg_stat_database` at the last `pg_stat_reset()`, which the view subtracts,
    /// because metrics need counters that never decrease. Volatile: any session writes it.
    public volatile Map<String, @Nullable Object> atReset = Map.of();

    /// The times of closed sessions. Guarded by itself.
    private final Times past = new Times();

    public void failed(SqlException error) {
        switch (error.state()) {
            case T_R_DEADLOCK_DETECTED -> deadlocks.increment();
            case SNAPSHOT_TOO_OLD -> oldSnapshots.increment();
            default -> {}
        }
    }

    /// Lets a session that ends add its times.
    public void closed(Consumer<Times> addTimes) {
        synchronized (past) {
            addTimes.accept(past);
        }
    }

    /// Returns a copy of the closed sessions' times, to which the caller adds the open sessions.
    public Times pastTimes() {
        var copy = new Times();
        synchronized (past) {
            copy.session = past.session;
            copy.active = past.active;
            copy.idleInTransaction = past.idleInTransaction;
        }
        return copy;
    }
}
