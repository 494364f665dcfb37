package dev.mainstay.sql.session;

import dev.mainstay.sql.ast.SessionStmt.TransactionStmt;
import dev.mainstay.sql.ast.Statement;
import dev.mainstay.sql.error.Interrupts;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.setting.SessionSettings;
import dev.mainstay.sql.txn.ReadProof;
import dev.mainstay.sql.txn.Transaction;
import dev.mainstay.sql.txn.TransactionManager;
import dev.mainstay.sql.txn.store.Recency;
import dev.mainstay.sql.txn.store.SessionAsyncCommits;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The transaction state of a session, like the block states of PostgreSQL's `xact.c`: implicit, or
/// a block between BEGIN and its end. The underlying [Transaction] begins only with the first
/// statement that needs it.
public final class TransactionBlock {

    public enum State {
        IDLE('I'),
        /// The transaction ends with its simple Query or at the next Sync.
        IMPLICIT('I'),
        OPEN('T'),
        /// A statement has failed, and only a rollback can follow.
        FAILED('E');

        private final char letter;

        State(char letter) {
            this.letter = letter;
        }

        /// Returns the status letter for ReadyForQuery.
        char letter() {
            return letter;
        }
    }

    private final SessionContext context;
    private final TransactionManager transactions;
    private final SessionSettings settings;
    private final TransactionModes modes;

    private final List<Savepoint> savepoints = new ArrayList<>();

    /// Volatile: other threads read it to cancel it.
    private volatile @Nullable Transaction transaction;

    private State state = State.IDLE;

    private long startMicros;

    /// The lock timeout that was last passed to the transaction.
    private long lockTimeoutMillis;

    private final ReadMode readMode;
    final TransactionTimeout timeout;

    TransactionBlock(SessionContext context) {
        this.context = context;
        transactions = context.node.transactions();
        settings = context.settings;
        modes = context.modes;
        readMode = new ReadMode(settings, context.node);
        timeout = new TransactionTimeout(context);
    }

    public State state() {
        return state;
    }

    public boolean isOpen() {
        return state == State.OPEN;
    }

    /// Returns when the transaction began, in microseconds since 2000-01-01 UTC.
    long startMicros() {
        return startMicros;
    }

    /// Begins an implicit transaction if there is none.
    public void start(long nowMicros) {
        if (state == State.IDLE) {
            settings.begin();
            context.log.statements.beginTransaction();
            modes.reset();
            startMicros = nowMicros;
            context.commits.async.beginTransaction();
            state = State.IMPLICIT;
        }
        if (state != State.FAILED) {
            timeout.follow(settings.limits().transactionTimeoutMillis());
        }
    }

    /// Executes BEGIN. The work of the implicit transaction becomes part of the block.
    public void open() {
        state = State.OPEN;
    }

    /// Before a statement that reads, waits until the session's asynchronous commits are visible.
    /// Returns whether it had to wait.
    boolean awaitAsyncCommits(boolean isProven) {
        if (!context.commits.async.isInFlight() || !(isProven || modes.isSnapshotKept())) {
            return false;
        }
        context.commits.async.await();
        return true;
    }

    /// Waits for the commits whose rows the transaction has taken early. Returns whether the
    /// current snapshot may lack one of them.
    public boolean awaitPredecessors() {
        var current = transaction;
        return current != null && current.predecessors().await();
    }

    /// Begins a statement in the transaction. A snapshot that the isolation level keeps is always
    /// proven fresh, since a later statement may read from it.
    Transaction beginStatement(ReadProof proof) {
        var current = transaction();
        modes.dropDiagnosticSnapshot();
        context.sessionLocks.setDeadlockTimeout(settings.limits().deadlockTimeoutMillis());
        long millis = settings.limits().lockTimeoutMillis();
        if (millis != lockTimeoutMillis) {
            lockTimeoutMillis = millis;
            current.locks().setTimeoutMillis(millis);
        }
        var recency = recency();
        current.setRecency(recency);
        // A session that chose to read without the leader does not ask it for locks either.
        boolean hasLeader = recency.isLinearizable() || !transactions.store().isStandby();
        boolean locksReads = !modes.isLocal() && !context.role.isStandby() && hasLeader;
        current.tables().setLocksReads(locksReads);
        if (!modes.hasSnapshot()) {
            current.tables().deferSnapshot();
        }
        if (recency.isLinearizable()
                && canDefer(proof)
                && transactions.leaderSnapshots().beginStatement(current)) {
            return current;
        }
        // A session that has become a standby needs the leader only if a new standby would.
        if (modes.isSnapshotFixed()
                && proof != ReadProof.NONE
                && !context.postponed.isBeginning()
                && (locksReads || readMode.recency(true).isLinearizable())) {
            current.prefetch.proveCatalog();
        }
        boolean isProven = modes.isSnapshotKept() || proof != ReadProof.NONE;
        current.beginStatement(isProven && !context.postponed.isBeginning());
        return current;
    }

    /// Returns whether a statement on the leader may leave its proof to the commit. Under a fixed
    /// snapshot only the catalog needs a proof, which is free with a read lease.
    private boolean canDefer(ReadProof proof) {
        if (!modes.isSnapshotKept()) {
            return proof.isDeferred();
        }
        return proof == ReadProof.AT_COMMIT
                && modes.isSnapshotFixed()
                && !transactions.store().holdsReadLease();
    }

    /// Begins a statement with an unproven snapshot, which no isolation level keeps. A snapshot
    /// that is fixed already stays.
    Transaction beginDiagnosticStatement() {
        var current = transaction();
        current.setRecency(recency());
        current.tables().setLocksReads(false);
        if (modes.isSnapshotFixed()) {
            current.beginStatement(false);
        } else {
            modes.noteDiagnosticSnapshot();
            current.tables().deferSnapshot();
            current.beginStatement(false);
            current.tables().deferSnapshot();
        }
        return current;
    }

    /// Returns how fresh the snapshot of a statement that begins now must be.
    Recency recency() {
        return readMode.recency(modes.isLocal());
    }

    Transaction transaction() {
        var current = transaction;
        if (current == null) {
            lockTimeoutMillis = settings.limits().lockTimeoutMillis();
            context.sessionLocks.setDeadlockTimeout(settings.limits().deadlockTimeoutMillis());
            current =
                    transactions.begin(
                            modes.level(),
                            modes.neverWrites(),
                            lockTimeoutMillis,
                            context.sessionLocks);
            transaction = current;
        }
        return current;
    }

    /// Whether the transaction has written or has an id.
    boolean hasWritten() {
        var current = transaction;
        return current != null && current.hasId();
    }

    /// Returns the transaction, or null if it has not begun. Any thread.
    public @Nullable Transaction begun() {
        return transaction;
    }

    public void savepoint(String name) {
        long portals = context.portals.created();
        var undo = context.listening.mark();
        settings.savepoint(savepoints.size());
        int mark = transaction().savepoints().mark();
        savepoints.add(
                new Savepoint(name, mark, context.locks.mark(), portals, modes.current(), undo));
    }

    public void release(String name) {
        int index = find(name);
        modes.restore(savepoints.get(index).modes());
        transaction().savepoints().release(savepoints.get(index).mark());
        savepoints.subList(index, savepoints.size()).clear();
    }

    /// Executes ROLLBACK TO.
    public void rollbackTo(String name) {
        int index = find(name);
        while (savepoints.size() > index + 1) {
            savepoints.removeLast();
        }
        var savepoint = savepoints.get(index);
        transaction().savepoints().rollbackTo(savepoint.mark());
        context.locks.rollbackTo(savepoint.advisory());
        settings.rollbackTo(index);
        savepoint.undo().run();
        modes.restore(savepoint.modes());
        // An exception block of PL/pgSQL sets savepoints without BEGIN.
        state = state == State.IMPLICIT ? state : State.OPEN;
        context.portals.rollbackTo(savepoint.portals());
    }

    private int find(String name) {
        for (int i = savepoints.size() - 1; i >= 0; i--) {
            if (savepoints.get(i).name().equals(name)) {
                return i;
            }
        }
        throw new SqlException(
                SqlState.S_E_INVALID_SPECIFICATION, "savepoint \"" + name + "\" does not exist");
    }

    boolean hasSavepoints() {
        return !savepoints.isEmpty();
    }

    /// @param asyncAuthor null for a synchronous commit
    void commit(SessionAsyncCommits.@Nullable Author asyncAuthor) {
        timeout.stopForCommit();
        var current = context.commits.keys() == null ? transaction : transaction();
        try {
            if (current != null) {
                context.failover.attachReceipt(current);
                context.commits.commit(current, asyncAuthor);
            }
            Interrupts.hold(settings::commit);
        } catch (RuntimeException | Error e) {
            settings.rollback();
            throw e;
        } finally {
            forget();
        }
    }

    void rollback() {
        var current = transaction;
        try {
            if (current != null) {
                transactions.rollback(current);
            }
        } finally {
            if (state != State.IDLE) {
                settings.rollback();
            }
            forget();
        }
    }

    private void forget() {
        timeout.stop();
        context.commits.forgetKeys();
        context.failover.endTransaction();
        transaction = null;
        savepoints.clear();
        state = State.IDLE;
    }

    /// Marks the block as failed, and at once undoes the locks and settings since its last
    /// savepoint.
    void fail() {
        state = State.FAILED;
        if (savepoints.isEmpty()) {
            timeout.stop();
        }
        var current = transaction;
        if (current != null && savepoints.isEmpty()) {
            transaction = null;
            transactions.rollback(current);
        } else if (current != null) {
            current.savepoints().unlockSince(savepoints.getLast().mark());
        }
        context.locks.rollbackTo(savepoints.isEmpty() ? 0 : savepoints.getLast().advisory());
        settings.abort(savepoints.size());
    }

    /// Throws 25P02 in a failed block, unless the statement ends the block or returns to a
    /// savepoint.
    void checkNotFailed(@Nullable Statement statement) {
        if (state == State.FAILED && !isExit(statement)) {
            throw new SqlException(
                    SqlState.IN_FAILED_SQL_TRANSACTION,
                    "current transaction is aborted, commands ignored until end of transaction"
                            + " block");
        }
    }

    private static boolean isExit(@Nullable Statement statement) {
        return statement instanceof TransactionStmt transaction
                && switch (transaction.kind()) {
                    case COMMIT, ROLLBACK, ROLLBACK_TO, PREPARE -> true;
                    default -> false;
                };
    }
}
