package dev.mainstay.sql.session;

import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.error.WaitEvent;
import dev.mainstay.sql.service.SessionClock;
import dev.mainstay.sql.txn.CommitReceipts;
import dev.mainstay.sql.txn.Transaction;
import java.util.EnumSet;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/// What a session does for a client that continues it on another node after a failure, as our JDBC
/// driver does. It does nothing until [#enable]. `client/DESIGN.md` explains the whole.
public final class SessionFailover {

    /// What the client's next messages may do.
    public enum Mode {
        /// They are sent for the first time.
        FIRST,
        /// A lost session may have run them, and has not committed them.
        REPEATED,
        /// The application has seen their results, which the client must compare before a commit.
        COMPARED
    }

    /// Makes the content of a receipt.
    public interface Receipt {

        /// @param tag the command tag that the client has yet to get; empty if it has it; null if
        ///   the statement or the query goes on after this commit
        byte[] content(@Nullable String tag);
    }

    private record Client(UUID id, Receipt receipt) {}

    /// The waits that a follower's slow disk or network prolongs, beside those for locks.
    private static final Set<WaitEvent> REPLICATION_WAITS =
            EnumSet.of(
                    WaitEvent.WAL_WRITE,
                    WaitEvent.LEADER_SEARCH,
                    WaitEvent.LEADER_REPLY,
                    WaitEvent.READ_BARRIER,
                    WaitEvent.LOG_APPLY);

    private final SessionContext context;

    /// Volatile, like the next three fields: the watchdog uses them.
    private volatile @Nullable Client client;

    private volatile boolean isSentAway;
    volatile boolean isPinned;

    /// Whether the node has been a slow follower since the session began. The client may know no
    /// better node then, and would only return.
    private volatile boolean hasChosenSlowNode;

    /// Used by the watchdog only, like the next field.
    private boolean wasLeaderless;

    private boolean wasSlowFollower;

    private Mode mode = Mode.FIRST;
    private @Nullable String tag;
    private boolean isInterrupted;

    /// Whether further statements of a simple Query follow the current one.
    boolean isMidQuery;

    SessionFailover(SessionContext context) {
        this.context = context;
    }

    /// From now on each commit stores a receipt, and the session writes through any node.
    ///
    /// @param id a secret of the client
    public void enable(UUID id, Receipt receipt) {
        hasChosenSlowNode = context.node.transactions().store().isSlowFollower();
        client = new Client(id, receipt);
        context.commits.adoptEarlierCommits();
        context.settings.setDefault("ha.route", "leader");
    }

    /// Keeps the cleanup of an ending session from overwriting the receipt.
    void disable() {
        client = null;
    }

    boolean isEnabled() {
        return client != null;
    }

    public void setMode(Mode next) {
        mode = next;
    }

    /// Notes that the next commit is the last work of its statement. See [Receipt#content].
    public void expectCommit(@Nullable String lastTag) {
        if (isInterrupted) {
            context.rollback();
            throw interrupted();
        }
        tag = isMidQuery ? null : lastTag;
    }

    void attachReceipt(Transaction transaction) {
        var known = client;
        if (known == null) {
            return;
        }
        receipts()
                .attach(
                        transaction,
                        known.id,
                        () -> {
                            if (mode == Mode.COMPARED) {
                                context.attempt.end();
                                throw interrupted();
                            }
                            return known.receipt.content(tag);
                        });
    }

    void endTransaction() {
        tag = null;
        isInterrupted = false;
        if (client == null) {
            // Over gRPC, only a call that has committed nothing is repeated.
            mode = Mode.FIRST;
        }
    }

    /// Refuses to do again what no rollback has undone.
    void checkNotRepeated() {
        if (mode != Mode.FIRST) {
            throw new SqlException(
                            SqlState.T_R_STATEMENT_COMPLETION_UNKNOWN,
                            "an earlier run of the statement may have taken effect")
                    .withDetail("No rollback undoes that effect, so it is not repeated.");
        }
    }

    /// Keeps a lost session from committing, and returns its last receipt, or null if it has none.
    public byte @Nullable [] fence(UUID lost) {
        var found = new AtomicReference<byte @Nullable []>();
        context.interrupts.run(() -> {
            found.set(receipts().fence(lost));
            var standbys = context.commitWait.requiredStandbys();
            if (standbys != null) {
                context.commitWait.await(standbys);
            }
        });
        return found.get();
    }

    /// Opens a failed block in place of a transaction that could not be replayed. All statements
    /// but ROLLBACK then fail with 40001.
    public void openInterruptedBlock() {
        context.rollback();
        context.block.start(SessionClock.micros());
        context.block.open();
        context.block.fail();
        isInterrupted = true;
    }

    SqlException explain(SqlException error) {
        return isInterrupted ? interrupted() : error;
    }

    private static SqlException interrupted() {
        return SqlErrors.serializationFailure(
                        "could not serialize access because a failover has interrupted the"
                                + " transaction")
                .withDetail(
                        "The transaction could not be replayed with the same results, and is"
                                + " rolled back.")
                .withHint("The transaction might succeed if retried.");
    }

    /// Returns whether the session ends for a reason that another node would not have.
    public boolean isSentAway() {
        return isSentAway || context.node.isStopping();
    }

    /// Returns whether the session should end: because its client has moved on and needs its locks,
    /// or because it waits on a node that is cut off or slow. Called by the watchdog.
    boolean mustEnd() {
        var known = client;
        if (known == null) {
            return false;
        }
        boolean isLeaderless = !context.node.transactions().store().hasLeader();
        boolean isWaiting = context.waitEvent != null || context.waitsFor() != null;
        boolean mayHoldLocks = isPinned || context.block.begun() != null;
        boolean isHeldUp = checkSlowFollower() || (wasLeaderless && isLeaderless && isWaiting);
        if ((isHeldUp && !isPinned) || (mayHoldLocks && receipts().isFenced(known.id))) {
            isSentAway = true;
        }
        wasLeaderless = isLeaderless;
        return isSentAway;
    }

    /// Returns whether the session waits on a follower that was also slow at the last check. Such a
    /// node answers the client's probes, so the client would stay for as long as the fault lasts.
    private boolean checkSlowFollower() {
        boolean isSlow = context.node.transactions().store().isSlowFollower();
        boolean hasLasted = wasSlowFollower && isSlow;
        wasSlowFollower = isSlow;
        if (!isSlow) {
            hasChosenSlowNode = false;
        }
        return hasLasted
                && !hasChosenSlowNode
                && (REPLICATION_WAITS.contains(context.waitEvent) || context.waitsFor() != null);
    }

    private CommitReceipts receipts() {
        return context.node.transactions().receipts();
    }
}
