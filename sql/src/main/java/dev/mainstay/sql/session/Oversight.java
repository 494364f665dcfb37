package dev.mainstay.sql.session;

import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.txn.OldState;
import dev.mainstay.sql.txn.Transaction;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Takes from a session what it may have no longer: a state that is older than
/// `ha.max_snapshot_age`, for which the disk keeps all that has changed since, and with
/// `ha.terminate_dropped_roles` its life. One thread other than the session's.
final class Oversight {

    private final Context context;

    Oversight(Context context) {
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
            context.cancellation.ask(OldState.MESSAGE);
        }
        context.client.ifIdle(this::expire);
    }

    /// Else each statement has its own, and the old one may be that of a cursor which is long
    /// closed.
    private static boolean hasOneState(Transaction transaction) {
        return transaction.isolation() != Transaction.Isolation.READ_COMMITTED;
    }

    private long limitNanos() {
        return TimeUnit.MILLISECONDS.toNanos(context.settings.number("ha.max_snapshot_age"));
    }

    /// The session's transaction, if it keeps a state that is.
    private @Nullable Transaction tooOld() {
        var transaction = context.block.begun();
        if (transaction == null) {
            return null;
        }
        long limit = limitNanos();
        return limit > 0 && context.node.database().ageNanos(transaction) > limit
                ? transaction
                : null;
    }

    /// It may be in another transaction by now.
    private void expire() {
        var old = tooOld();
        if (old != null) {
            long begun = Clock.micros() - TimeUnit.NANOSECONDS.toMicros(limitNanos());
            context.expire(hasOneState(old) ? Long.MAX_VALUE : begun);
        }
    }
}
