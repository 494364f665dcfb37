package dev.mainstay.sql.session;

import dev.mainstay.sql.error.Notice;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.setting.StandbyNames;
import dev.mainstay.sql.txn.SessionAsyncCommits;
import dev.mainstay.sql.txn.SyncStandbyRule;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Makes a commit wait for more than the majority, as `synchronous_commit` and
/// `synchronous_standby_names` say. Others see the transaction meanwhile, and whoever ends the wait
/// does not undo it.
final class CommitWait {

    private static final long LOOK_NANOS = 50_000_000;

    private final SessionContext context;

    /// The last names that were read.
    private String text = "";

    private StandbyNames names = StandbyNames.NONE;

    CommitWait(SessionContext context) {
        this.context = context;
    }

    /// What the transaction that ends now wants; null for nothing. Asked before its end, since it
    /// may have settings of its own.
    @Nullable SyncStandbyRule wanted() {
        var level = context.state.durability();
        // The majority is more than they ask for.
        if (level.equals("off") || level.equals("local")) {
            return null;
        }
        return copies(level.equals("remote_apply"));
    }

    /// Who commits without waiting for the majority; null if the transaction that ends now does.
    SessionAsyncCommits.@Nullable Author hasty() {
        // Only what a majority has has a position.
        return context.state.durability().equals("off")
                        && !context.settings.isOn("ha.report_commit_lsn")
                ? new SessionAsyncCommits.Author(
                        context.login.database(),
                        context.settings.get("session_authorization"),
                        context.processId)
                : null;
    }

    private @Nullable SyncStandbyRule copies(boolean isApplied) {
        var present = names();
        return present.isNone() && !isApplied
                ? null
                : new SyncStandbyRule(
                        present.isAny(), present.count(), present::priority, isApplied);
    }

    private StandbyNames names() {
        var now = context.settings.get("synchronous_standby_names");
        if (!now.equals(text)) {
            names = StandbyNames.parse(now);
            text = now;
        }
        return names;
    }

    /// Who lowers the demands by ALTER SYSTEM ends waits that have become needless.
    void await(SyncStandbyRule first) {
        long timeout = context.settings.number("ha.sync_wait_timeout");
        long begin = System.nanoTime();
        long end = begin + TimeUnit.MILLISECONDS.toNanos(timeout);
        context.cancellation.begin();
        try {
            @Nullable SyncStandbyRule wanted = first;
            while (wanted != null && !isDone(wanted)) {
                if (timeout != 0 && System.nanoTime() - end >= 0) {
                    warn("canceling wait for synchronous replication due to ha.sync_wait_timeout");
                    return;
                }
                wanted = copies(first.isApplied());
            }
        } catch (SqlException e) {
            warn("canceling wait for synchronous replication due to user request");
        } finally {
            context.cancellation.end();
            context.node.database().store().waitedForCopies(System.nanoTime() - begin);
        }
    }

    /// Looks for a moment.
    private boolean isDone(SyncStandbyRule copies) {
        long end = System.nanoTime() + LOOK_NANOS;
        context.cancellation.checkReason();
        context.node.look();
        return context.node
                .database()
                .store()
                .awaitCopies(copies, () -> System.nanoTime() - end < 0);
    }

    private void warn(String message) {
        context.client.tell(
                new Notice(
                        Notice.Severity.WARNING,
                        new SqlException(SqlState.WARNING, message)
                                .withDetail(
                                        "The transaction is committed and on disk on a majority,"
                                                + " but might not have reached all members in"
                                                + " synchronous_standby_names.")));
    }
}
