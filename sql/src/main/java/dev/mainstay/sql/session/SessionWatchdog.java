package dev.mainstay.sql.session;

import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.txn.Isolation;
import dev.mainstay.sql.txn.SnapshotTooOld;
import dev.mainstay.sql.txn.Transaction;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Takes from a session what it may have no longer: a state that is beyond `ha.max_snapshot_age` or
/// `ha.snapshot_space_limit`, for which the disk keeps all that has changed since, and with
/// `ha.terminate_dropped_roles` its life. One thread other than the session's.
final class SessionWatchdog {

    private final SessionContext context;

    SessionWatchdog(SessionContext context) {
        this.context = context;
    }

    /// @param catalog read after the session had begun
    boolean mustEnd(CatalogView catalog) {
        return context.loginRole != 0
                && catalog.role(context.loginRole) == null
                && context.settings.isOn("ha.terminate_dropped_roles");
    }

    /// A statement of a transaction that writes, as a long COPY does, is left to end.
    void lookAtAge() {
        var old = tooOld();
        if (old == null) {
            return;
        }
        boolean isReadingIt = hasOneState(old) || context.cancellation.ageNanos() > limitNanos();
        if (isReadingIt && !old.isNumbered()) {
            context.cancellation.ask(SnapshotTooOld.MESSAGE);
        }
        context.client.ifIdle(this::expire);
    }

    /// Else each statement has its own, and the old one may be that of a cursor which is long
    /// closed.
    private static boolean hasOneState(Transaction transaction) {
        return transaction.isolation() != Isolation.READ_COMMITTED;
    }

    /// The greatest age that both limits allow now.
    private long limitNanos() {
        long millis = context.settings.number("ha.max_snapshot_age");
        long kilobytes = context.settings.number("ha.snapshot_space_limit");
        return Math.min(
                millis == 0 ? Long.MAX_VALUE : TimeUnit.MILLISECONDS.toNanos(millis),
                kilobytes == 0
                        ? Long.MAX_VALUE
                        : context.node.written().ageNanos(kilobytes << 10, System.nanoTime()));
    }

    /// The session's transaction, if it keeps a state that is.
    private @Nullable Transaction tooOld() {
        var transaction = context.block.begun();
        if (transaction == null) {
            return null;
        }
        long age = transaction.views().ageNanos();
        return age > limitNanos() ? transaction : null;
    }

    /// It may be in another transaction by now.
    private void expire() {
        var old = tooOld();
        if (old != null) {
            long begun = SessionClock.micros() - TimeUnit.NANOSECONDS.toMicros(limitNanos());
            context.expire(hasOneState(old) ? Long.MAX_VALUE : begun);
        }
    }
}
