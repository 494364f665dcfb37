package dev.mainstay.sql.session;

import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.txn.OldState;
import java.util.concurrent.TimeUnit;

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

    /// A statement that writes, as a long COPY does, is left to end.
    void lookAtAge() {
        if (isTooOld()) {
            if (!context.block.hasWritten()) {
                context.cancellation.ask(OldState.MESSAGE);
            }
            context.client.ifIdle(this::expire);
        }
    }

    private boolean isTooOld() {
        var transaction = context.block.begun();
        if (transaction == null) {
            return false;
        }
        long limit = TimeUnit.MILLISECONDS.toNanos(context.settings.number("ha.max_snapshot_age"));
        return limit > 0 && context.node.database().ageNanos(transaction) > limit;
    }

    /// It may be in another transaction by now.
    private void expire() {
        if (isTooOld()) {
            context.expire();
        }
    }
}
