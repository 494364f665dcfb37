package dev.mainstay.sql.session;

import dev.mainstay.sql.error.Notice;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.error.WaitEvent;
import dev.mainstay.sql.setting.StandbyNames;
import dev.mainstay.sql.txn.store.SessionAsyncCommits;
import dev.mainstay.sql.txn.store.SyncStandbyRule;
import dev.mainstay.support.Deadline;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Applies `synchronous_commit` and `synchronous_standby_names`: makes a commit wait for standbys
/// beyond the majority, like PostgreSQL's `syncrep.c`. The transaction is already visible during
/// that wait, and cancelling the wait does not undo it.
public final class CommitWait {

    private static final Duration POLL = Duration.ofMillis(50);

    /// The values of `synchronous_commit`, weakest first.
    private static final List<String> LEVELS =
            List.of("off", "local", "remote_write", "on", "remote_apply");

    private final SessionContext context;

    /// The last value of `synchronous_standby_names`, and its parsed form.
    private String text = "";

    private StandbyNames names = StandbyNames.NONE;

    CommitWait(SessionContext context) {
        this.context = context;
    }

    /// Returns the standbys that the current transaction must wait for, or null for none. Call it
    /// before the transaction ends, because SET LOCAL may have changed the settings.
    @Nullable SyncStandbyRule requiredStandbys() {
        var level = durability();
        // The majority already exceeds these levels.
        if (level.equals("off") || level.equals("local")) {
            return null;
        }
        return copies(level.equals("remote_apply"));
    }

    /// Returns the author for an asynchronous commit, or null if the current transaction must wait
    /// for the majority.
    SessionAsyncCommits.@Nullable Author asyncAuthor() {
        // A commit has no LSN to report before a majority has it, and a session that has moved
        // could not be told of a lost commit.
        return durability().equals("off")
                        && !context.failover.isEnabled()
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

    /// Waits for the standbys. The setting is read again during the wait, so relaxing it with ALTER
    /// SYSTEM ends the wait.
    void await(SyncStandbyRule first) {
        long timeout = context.settings.number("ha.sync_wait_timeout");
        long begin = System.nanoTime();
        var outer = context.interrupts.show(WaitEvent.SYNC_REP);
        try {
            // The transaction has committed, so no cancel request may become an error.
            context.cancellation.runCancellable(() -> poll(first, timeout));
        } catch (SqlException e) {
            warn("canceling wait for synchronous replication due to user request");
        } finally {
            var _ = context.interrupts.show(outer);

            context.node.transactions().store().recordStandbyWait(System.nanoTime() - begin);
        }
    }

    private void poll(SyncStandbyRule first, long timeout) {
        var end = Deadline.in(Duration.ofMillis(timeout));
        @Nullable SyncStandbyRule wanted = first;
        while (wanted != null && !isDone(wanted)) {
            if (timeout != 0 && end.hasPassed()) {
                warn("canceling wait for synchronous replication due to ha.sync_wait_timeout");
                return;
            }
            wanted = copies(first.isApplied());
        }
    }

    /// Waits for one polling interval, and returns whether the standbys have the commit.
    private boolean isDone(SyncStandbyRule copies) {
        var end = Deadline.in(POLL);
        context.cancellation.checkReason();
        context.node.currentCatalog();
        return context.node.transactions().store().awaitStandbys(copies, () -> !end.hasPassed());
    }

    private void warn(String message) {
        context.client.sendNotice(
                new Notice(
                        Notice.Severity.WARNING,
                        new SqlException(SqlState.WARNING, message)
                                .withDetail(
                                        "The transaction is committed and on disk on a majority,"
                                                + " but might not have reached all members in"
                                                + " synchronous_standby_names.")));
    }

    /// Returns `synchronous_commit`, raised to `ha.min_synchronous_commit`. The setting can be
    /// lower if the session began with it, or set it before the minimum was raised.
    private String durability() {
        var level = context.settings.get("synchronous_commit");
        var least = context.settings.get("ha.min_synchronous_commit");
        return LEVELS.indexOf(level) < LEVELS.indexOf(least) ? least : level;
    }

    /// Throws 22023 for a `synchronous_commit` below `ha.min_synchronous_commit`.
    void checkDurable(String level) {
        var least = context.settings.get("ha.min_synchronous_commit");
        if (LEVELS.indexOf(level) < LEVELS.indexOf(least)) {
            throw SqlErrors.invalidParameter(
                            "invalid value for parameter \"synchronous_commit\": \"" + level + "\"")
                    .withDetail("ha.min_synchronous_commit is " + least + ".");
        }
    }
}
