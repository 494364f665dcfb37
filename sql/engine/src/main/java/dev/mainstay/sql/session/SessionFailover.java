package dev.mainstay.sql.session;

import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.service.SessionClock;
import dev.mainstay.sql.txn.CommitReceipts;
import dev.mainstay.sql.txn.Transaction;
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

    private final SessionContext context;

    /// Volatile, like the next two fields: the watchdog uses them.
    private volatile @Nullable Client client;

    private volatile boolean isSentAway;
    volatile boolean isPinned;

    /// Used by the watchdog only.
    private boolean wasLeaderless;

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
        client = new Client(id, receipt);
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
    }

    /// Refuses to do again what no rollback has undone.
    void checkNotRepeated() {
        if (mode != Mode.FIRST) {
            throw new SqlException(
                            SqlState.T_R_STATEMENT_COMPLETION_UNKNOWN,
                            "a failover has interrupted the statement, which may have taken effect")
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
    /// or because it waits on a node that is cut off. Called by the watchdog.
    boolean mustEnd() {
        var known = client;
        if (known == null) {
            return false;
        }
        boolean isLeaderless = !context.node.transactions().store().hasLeader();
        boolean isWaiting = context.waitEvent != null || context.waitsFor() != null;
        boolean mayHoldLocks = isPinned || context.block.begun() != null;
        if ((wasLeaderless && isLeaderless && isWaiting && !isPinned)
                || (mayHoldLocks && receipts().isFenced(known.id))) {
            isSentAway = true;
        }
        wasLeaderless = isLeaderless;
        return isSentAway;
    }

    private CommitReceipts receipts() {
        return context.node.transactions().receipts();
    }
}
