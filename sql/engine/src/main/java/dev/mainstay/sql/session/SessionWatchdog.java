package dev.mainstay.sql.session;

import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.service.SessionClock;
import dev.mainstay.sql.txn.Isolation;
import dev.mainstay.sql.txn.SnapshotTooOld;
import dev.mainstay.sql.txn.Transaction;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Enforces limits on a session from a background thread. The disk must keep every version that has
/// changed since a snapshot, so the watchdog expires the snapshots that [SnapshotEviction] chooses,
/// and those beyond `ha.max_snapshot_age` or `ha.snapshot_space_limit`. With
/// `ha.terminate_dropped_roles` it terminates the sessions of dropped roles.
final class SessionWatchdog {

    private final SessionContext context;

    SessionWatchdog(SessionContext context) {
        this.context = context;
    }

    /// @param catalog must have been read after the session began
    static void check(Session session, CatalogView catalog) {
        var watchdog = new SessionWatchdog(session.context());
        if (watchdog.mustEnd(catalog) || session.context().failover.mustEnd()) {
            session.terminate();
        } else {
            watchdog.checkSnapshotAge();
            watchdog.checkExportedSnapshot();
        }
    }

    /// Whether the session must be terminated because its role was dropped, because DROP or RENAME
    /// of its database has missed it, or because it keeps a full disk from recovering.
    private boolean mustEnd(CatalogView catalog) {
        if (isOverdue()) {
            context.interrupts.noteOverdueSnapshot();
            return true;
        }
        var database = catalog.database(context.databaseOid);
        if (database == null || !database.name().equals(context.login.database())) {
            return true;
        }
        return context.loginRole != 0
                && catalog.role(context.loginRole) == null
                && context.settings.isOn("ha.terminate_dropped_roles");
    }

    /// Whether an evicted snapshot is still in use: by a query whose client does not read, or by a
    /// long query in a transaction that has written. A writing statement may be freeing space.
    private boolean isOverdue() {
        return snapshotAgeNanos(null) > context.node.eviction.overdueNanos()
                && !context.cancellation.isWriting();
    }

    /// Returns the age of the session's oldest snapshot, or 0 if it has none.
    long snapshotAgeNanos(@Nullable ReplicationCommands replication) {
        var transaction = context.block.begun();
        return Math.max(
                transaction == null ? 0 : transaction.snapshots().ageNanos(),
                replication == null ? 0 : replication.snapshotAgeNanos());
    }

    /// Cancels a query whose snapshot is too old, and expires the snapshots of an idle session. A
    /// statement may finish if it writes, or if its transaction has written.
    private void checkSnapshotAge() {
        var old = tooOld();
        if (old == null) {
            return;
        }
        boolean isReadingIt =
                hasFixedSnapshot(old) || context.cancellation.ageNanos() > limitNanos();
        if (isReadingIt && !old.hasId() && !context.cancellation.isWriting()) {
            context.cancellation.request(SnapshotTooOld.MESSAGE);
        }
        context.client.ifIdle(this::expire);
    }

    /// Ends the export of a slot's snapshot that is too old.
    private void checkExportedSnapshot() {
        var replication = context.replication;
        if (replication != null && replication.snapshotAgeNanos() > limitNanos()) {
            context.client.ifIdle(replication::closeSnapshot);
        }
    }

    /// Whether all statements share one snapshot. Otherwise the old snapshot may belong to a cursor
    /// that was closed long ago.
    private static boolean hasFixedSnapshot(Transaction transaction) {
        return transaction.isolation() != Isolation.READ_COMMITTED;
    }

    /// Returns the greatest snapshot age that all limits allow now.
    private long limitNanos() {
        long millis = context.settings.number("ha.max_snapshot_age");
        long kilobytes = context.settings.number("ha.snapshot_space_limit");
        long bySettings =
                Math.min(
                        millis == 0 ? Long.MAX_VALUE : TimeUnit.MILLISECONDS.toNanos(millis),
                        kilobytes == 0
                                ? Long.MAX_VALUE
                                : context.node
                                        .written()
                                        .ageNanos(kilobytes << 10, System.nanoTime()));
        return Math.min(bySettings, context.node.eviction.limitNanos());
    }

    /// Returns the session's transaction if its oldest snapshot is too old, else null.
    private @Nullable Transaction tooOld() {
        var transaction = context.block.begun();
        if (transaction == null) {
            return null;
        }
        long age = transaction.snapshots().ageNanos();
        return age > limitNanos() ? transaction : null;
    }

    /// Checks the age again, because the session may be in another transaction by now.
    private void expire() {
        var old = tooOld();
        if (old != null) {
            long begun = SessionClock.micros() - TimeUnit.NANOSECONDS.toMicros(limitNanos());
            context.expire(hasFixedSnapshot(old) ? Long.MAX_VALUE : begun);
        }
    }
}
