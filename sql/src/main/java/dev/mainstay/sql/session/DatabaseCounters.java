package dev.mainstay.sql.session;

import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.session.SessionActivity.Times;
import java.util.concurrent.atomic.LongAdder;

/// What the sessions of this node have done since it started, for `pg_stat_database`. Any thread.
final class DatabaseCounters {

    final long startedMicros = SessionClock.micros();
    final LongAdder commits = new LongAdder();
    final LongAdder rollbacks = new LongAdder();
    final LongAdder deadlocks = new LongAdder();
    final LongAdder oldSnapshots = new LongAdder();
    final LongAdder sessions = new LongAdder();
    final LongAdder killedSessions = new LongAdder();

    final StatementTimes statements = new StatementTimes();

    /// Of the sessions that are over. Guarded by itself.
    private final Times past = new Times();

    void failed(SqlException error) {
        switch (error.state()) {
            case T_R_DEADLOCK_DETECTED -> deadlocks.increment();
            case SNAPSHOT_TOO_OLD -> oldSnapshots.increment();
            default -> {}
        }
    }

    void closed(SessionActivity session) {
        synchronized (past) {
            session.addTo(past);
        }
    }

    /// A sum to which the open sessions can be added.
    Times pastTimes() {
        var copy = new Times();
        synchronized (past) {
            copy.session = past.session;
            copy.active = past.active;
            copy.idleInTransaction = past.idleInTransaction;
        }
        return copy;
    }
}
