package dev.mainstay.sql.session;

import dev.mainstay.sql.error.WaitEvent;
import dev.mainstay.sql.service.Backends.Activity;
import dev.mainstay.sql.service.SessionClock;
import dev.mainstay.sql.session.statistics.DatabaseCounters;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// A session's row of `pg_stat_activity`. The session's thread writes it and any thread reads it,
/// so it may be slightly stale.
public final class SessionActivity {

    /// PostgreSQL's `track_activity_query_size`, without the terminating zero.
    private static final int SHOWN = 1023;

    private final SessionContext context;
    private final long startMicros = SessionClock.micros();
    private volatile String query = "";
    private volatile boolean isRunning;
    private volatile long queryMicros;
    private volatile long stateMicros = startMicros;

    /// The total time spent running statements, and idle in a transaction.
    private final AtomicLong activeMicros = new AtomicLong();

    private final AtomicLong idleInTransactionMicros = new AtomicLong();

    SessionActivity(SessionContext context) {
        this.context = context;
    }

    /// Records that a message has arrived. A null `text` keeps the current query text.
    public void run(@Nullable String text) {
        long now = SessionClock.micros();
        context.env.beginMessage(now);
        context.log.statements.beginMessage();
        if (text != null) {
            show(text);
        }
        queryMicros = now;
        if (!isRunning) {
            if (context.block.state() != TransactionBlock.State.IDLE) {
                idleInTransactionMicros.addAndGet(now - stateMicros);
            }
            isRunning = true;
            stateMicros = now;
        }
    }

    /// Makes `text` the current query text.
    void show(String text) {
        context.queryText = text;
        query = text.length() > SHOWN ? text.substring(0, SHOWN) : text;
        context.tracking.clear();
    }

    boolean isRunning() {
        return isRunning;
    }

    /// Returns when the current message has arrived.
    long messageMicros() {
        return queryMicros;
    }

    /// @param isStatement whether the work was a client's statement, and not a replication stream
    ///   or the node's own work
    void idle(boolean isStatement) {
        context.queryText = null;
        context.log.source = null;
        context.tracking.forgetPlan();
        if (isRunning) {
            long now = SessionClock.micros();
            activeMicros.addAndGet(now - stateMicros);
            if (isStatement) {
                context.statistics.statements().add(Math.max(0, now - stateMicros) * 1_000);
            }
            isRunning = false;
            stateMicros = now;
        }
    }

    /// Adds this session's times to a sum.
    void addTo(DatabaseCounters.Times times) {
        times.session += SessionClock.micros() - startMicros;
        times.active += activeMicros.get();
        times.idleInTransaction += idleInTransactionMicros.get();
    }

    public Activity now() {
        var block = context.block.state();
        var login = context.login;
        return new Activity(
                context.processId,
                context.databaseOid,
                login.database(),
                login.user(),
                context.loginRole,
                String.valueOf(context.settings.value("application_name")),
                login.address(),
                login.port(),
                startMicros,
                block == TransactionBlock.State.IDLE ? 0 : context.block.startMicros(),
                queryMicros,
                stateMicros,
                state(block),
                query,
                context.tracking.queryId(),
                context.waitsFor(),
                waitEvent());
    }

    private @Nullable WaitEvent waitEvent() {
        if (context.client.isWriteBlocked()) {
            return WaitEvent.CLIENT_WRITE;
        }
        return isRunning || context.login.address() == null
                ? context.waitEvent
                : WaitEvent.CLIENT_READ;
    }

    private String state(TransactionBlock.State block) {
        if (isRunning) {
            return "active";
        }
        return switch (block) {
            case IDLE, IMPLICIT -> "idle";
            case OPEN -> "idle in transaction";
            case FAILED -> "idle in transaction (aborted)";
        };
    }
}
