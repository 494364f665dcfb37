package dev.mainstay.sql.session;

import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.setting.SessionSettings;
import dev.mainstay.sql.txn.IdempotentAttempt;
import dev.mainstay.sql.txn.Isolation;
import dev.mainstay.sql.txn.ReadProof;
import dev.mainstay.sql.txn.Transaction;
import dev.mainstay.sql.txn.TransactionManager;
import dev.mainstay.sql.txn.owner.SessionLocks;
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

    /// The modes that BEGIN and SET TRANSACTION choose. `isolation` is PostgreSQL's name of the
    /// level.
    public record Modes(String isolation, boolean isReadOnly, boolean isDeferrable) {}

    private final TransactionManager transactions;
    private final SessionSettings settings;
    private final SessionRole role;

    private final SessionLocks session;
    private final HeldAdvisoryLocks advisory;
    private final List<Savepoint> savepoints = new ArrayList<>();

    /// Volatile: other threads read it to cancel it.
    private volatile @Nullable Transaction transaction;

    private State state = State.IDLE;

    /// The attempt under the transaction's idempotency key; see [#setIdempotencyKey].
    private @Nullable IdempotentAttempt attempt;

    private Modes modes = new Modes("read committed", false, false);
    private long startMicros;

    /// Whether the session was a standby when the transaction began, so that it reads local state.
    private boolean isLocal;

    /// The lock timeout that was last passed to the transaction.
    private long lockTimeoutMillis;

    private final ReadMode readMode;

    private final SessionAsyncCommits async = new SessionAsyncCommits();

    private long committedLsn;
    private boolean isUsed;

    /// Whether a statement has taken a snapshot. LOCK and SET CONSTRAINTS take none.
    private boolean hasSnapshot;

    /// Whether `committedLsn` may not cover the session's asynchronous commits yet.
    private boolean isLsnPending;

    TransactionBlock(
            TransactionManager transactions,
            SessionSettings settings,
            SessionRole role,
            SessionLocks session,
            HeldAdvisoryLocks advisory) {
        this.role = role;
        this.session = session;
        this.advisory = advisory;
        this.transactions = transactions;
        this.settings = settings;
        readMode = new ReadMode(settings);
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

    public Modes modes() {
        return state == State.IDLE ? defaults() : modes;
    }

    private Modes defaults() {
        return new Modes(
                settings.getCached("default_transaction_isolation"),
                isStandby() || settings.getCached("default_transaction_read_only").equals("on"),
                settings.getCached("default_transaction_deferrable").equals("on"));
    }

    public boolean isStandby() {
        return role.isStandby();
    }

    boolean isLocal() {
        return isLocal;
    }

    /// Begins an implicit transaction if there is none.
    public void start(long nowMicros) {
        if (state == State.IDLE) {
            settings.begin();
            isLocal = isStandby();
            modes = defaults();
            startMicros = nowMicros;
            isUsed = false;
            hasSnapshot = false;
            async.beginTransaction();
            state = State.IMPLICIT;
        }
    }

    /// Executes BEGIN. The work of the implicit transaction becomes part of the block.
    public void open() {
        state = State.OPEN;
    }

    /// Before a statement that reads, waits until the session's asynchronous commits are visible.
    /// Returns whether it had to wait.
    boolean awaitAsyncCommits(boolean isProven, Runnable check) {
        if (!async.isInFlight() || !(isProven || level() != Isolation.READ_COMMITTED)) {
            return false;
        }
        async.await(check);
        return true;
    }

    SessionAsyncCommits async() {
        return async;
    }

    /// Begins a statement in the transaction. A snapshot that the isolation level keeps is always
    /// proven fresh, since a later statement may read from it.
    Transaction beginStatement(ReadProof proof) {
        var current = transaction();
        session.setDeadlockTimeout(settings.limits().deadlockTimeoutMillis());
        long timeout = settings.limits().lockTimeoutMillis();
        if (timeout != lockTimeoutMillis) {
            lockTimeoutMillis = timeout;
            current.setLockTimeout(timeout);
        }
        var recency = readMode.recency(isLocal);
        current.setRecency(recency);
        // A session that chose to read without the leader does not ask it for locks either.
        boolean hasLeader =
                recency.mode() == Recency.Mode.STRICT || !transactions.store().isStandby();
        current.tables().setLocksReads(!isLocal && !isStandby() && hasLeader);
        if (!hasSnapshot) {
            current.tables().deferSnapshot();
        }
        boolean isKept = level() != Isolation.READ_COMMITTED;
        boolean mayAssume = proof.isDeferred() && !isKept && recency.mode() == Recency.Mode.STRICT;
        if (!mayAssume || !transactions.leaderSnapshots().beginStatement(current)) {
            current.beginStatement(isKept || proof != ReadProof.NONE);
        }

        return current;
    }

    /// Returns an LSN that covers all commits of this session; 0 if there was none.
    long committedLsn() {
        if (isLsnPending) {
            async.await(() -> {});
            committedLsn = transactions.store().lsn();
            isLsnPending = false;
        }
        return committedLsn;
    }

    /// Records that a query has run, which fixes the transaction's modes.
    public void markUsed() {
        isUsed = true;
        hasSnapshot = true;
    }

    /// Makes the current snapshot the one that REPEATABLE READ and SERIALIZABLE keep.
    void keepSnapshot() {
        hasSnapshot = true;
    }

    public boolean isSnapshotKept() {
        return level() != Isolation.READ_COMMITTED;
    }

    /// Whether later statements will use the current snapshot.
    public boolean isSnapshotFixed() {
        return hasSnapshot && level() != Isolation.READ_COMMITTED;
    }

    Transaction transaction() {
        var current = transaction;
        if (current == null) {
            lockTimeoutMillis = settings.limits().lockTimeoutMillis();
            session.setDeadlockTimeout(settings.limits().deadlockTimeoutMillis());
            current = transactions.begin(level(), neverWrites(), lockTimeoutMillis, session);
            transaction = current;
        }
        return current;
    }

    /// Other read-only transactions may write temporary tables; [#checkWritable] guards the rest.
    private boolean neverWrites() {
        return modes.isReadOnly() && level() == Isolation.SERIALIZABLE;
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

    private Isolation level() {
        return switch (modes.isolation()) {
            case "serializable" -> Isolation.SERIALIZABLE;
            case "repeatable read" -> Isolation.REPEATABLE_READ;
            default -> Isolation.READ_COMMITTED;
        };
    }

    public void setIsolation(String isolation) {
        if (!isolation.equals(modes.isolation())) {
            checkUnused("SET TRANSACTION ISOLATION LEVEL must be called before any query");
            if (!savepoints.isEmpty()) {
                throw active(
                        "SET TRANSACTION ISOLATION LEVEL must not be called in a subtransaction");
            }
            hasSnapshot = false;
        }
        setModes(new Modes(isolation, modes.isReadOnly(), modes.isDeferrable()));
    }

    void setReadOnly(boolean isReadOnly) {
        if (!isReadOnly && modes.isReadOnly()) {
            if (!savepoints.isEmpty()) {
                throw active(
                        "cannot set transaction read-write mode inside a read-only transaction");
            }
            checkUnused("transaction read-write mode must be set before any query");
            if (isStandby()) {
                throw new SqlException(
                        SqlState.FEATURE_NOT_SUPPORTED,
                        "cannot set transaction read-write mode during recovery");
            }
        }
        setModes(new Modes(modes.isolation(), isReadOnly, modes.isDeferrable()));
    }

    /// Executes SET TRANSACTION SNAPSHOT.
    public void importSnapshot(String name) {
        checkUnused("SET TRANSACTION SNAPSHOT must be called before any query");
        if (level() == Isolation.READ_COMMITTED) {
            throw new SqlException(
                    SqlState.FEATURE_NOT_SUPPORTED,
                    "a snapshot-importing transaction must have isolation level SERIALIZABLE or"
                            + " REPEATABLE READ");
        }
        if (!transactions.importSnapshot(transaction(), name)) {
            throw new SqlException(
                    SqlState.INVALID_PARAMETER_VALUE,
                    "invalid snapshot identifier: \"" + name + "\"");
        }
        markUsed();
    }

    String exportSnapshot() {
        if (!savepoints.isEmpty()) {
            throw active("cannot export a snapshot from a subtransaction");
        }
        return transactions.exportSnapshot(transaction());
    }

    void setDeferrable(boolean isDeferrable) {
        if (!savepoints.isEmpty()) {
            throw active(
                    "SET TRANSACTION [NOT] DEFERRABLE cannot be called within a subtransaction");
        }
        checkUnused("SET TRANSACTION [NOT] DEFERRABLE must be called before any query");
        modes = new Modes(modes.isolation(), modes.isReadOnly(), isDeferrable);
    }

    private void checkUnused(String message) {
        if (isUsed) {
            throw active(message);
        }
    }

    private static SqlException active(String message) {
        return new SqlException(SqlState.ACTIVE_SQL_TRANSACTION, message);
    }

    /// The transaction may have begun already, to lock tables or to read the catalog.
    private void setModes(Modes changed) {
        modes = changed;
        var current = transaction;
        if (current != null && !isUsed && savepoints.isEmpty()) {
            current.setModes(level(), neverWrites());
        }
    }

    /// Throws 25006 in a read-only transaction, and 40001 if the session has become a standby since
    /// the transaction began.
    public void checkWritable(String tag) {
        if (modes.isReadOnly()) {
            throw new SqlException(
                    SqlState.READ_ONLY_SQL_TRANSACTION,
                    "cannot execute " + tag + " in a read-only transaction");
        }
        if (isStandby()) {
            throw new SqlException(
                            SqlState.T_R_SERIALIZATION_FAILURE,
                            "could not serialize access because another node leads now")
                    .withDetail("This session has become one of a standby.")
                    .withHint("The transaction might succeed if retried on the new leader.");
        }
    }

    /// Throws 25006 if the session is a standby.
    public void checkNotStandby(String tag) {
        if (isStandby()) {
            throw new SqlException(
                    SqlState.READ_ONLY_SQL_TRANSACTION,
                    "cannot execute " + tag + " during recovery");
        }
    }

    public void savepoint(String name, long portals, Runnable undo) {
        settings.savepoint(savepoints.size());
        savepoints.add(
                new Savepoint(name, transaction().mark(), advisory.mark(), portals, modes, undo));
    }

    public void release(String name) {
        int index = find(name);
        modes = savepoints.get(index).modes();
        transaction().release(savepoints.get(index).mark());
        savepoints.subList(index, savepoints.size()).clear();
    }

    /// Executes ROLLBACK TO. Returns the number of portals at the savepoint; the caller closes
    /// later ones.
    public long rollbackTo(String name) {
        int index = find(name);
        while (savepoints.size() > index + 1) {
            savepoints.removeLast();
        }
        var savepoint = savepoints.get(index);
        transaction().rollbackTo(savepoint.mark());
        advisory.rollbackTo(savepoint.advisory());
        settings.rollbackTo(index);
        savepoint.undo().run();
        modes = savepoint.modes();
        // An exception block of PL/pgSQL sets savepoints without BEGIN.
        state = state == State.IMPLICIT ? state : State.OPEN;
        return savepoint.portals();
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

    /// Sets the transaction's idempotency key, and returns whether that key was committed before.
    /// Outside a block the key is ignored, since it would cover only the SET.
    boolean setIdempotencyKey(String key) {
        attempt = key.isEmpty() || !isOpen() ? null : transactions.attempt(session.scoped(key));
        return attempt != null && attempt.isCommitted();
    }

    /// Returns the attempt, or null if there is no key or ROLLBACK TO has undone its SET.
    private @Nullable IdempotentAttempt attempt() {
        var current = attempt;
        return current != null
                        && current.key().equals(session.scoped(settings.get("ha.idempotency_key")))
                ? current
                : null;
    }

    /// @param asyncAuthor null for a synchronous commit
    void commit(SessionAsyncCommits.@Nullable Author asyncAuthor) {
        var current = attempt() == null ? transaction : transaction();
        try {
            if (current != null) {
                commit(current, asyncAuthor);
                committedLsn = transactions.store().lsn();
                isLsnPending = async.isInFlight();
            }
            settings.commit();
        } catch (RuntimeException | Error e) {
            settings.rollback();
            throw e;
        } finally {
            forget();
        }
    }

    private void commit(Transaction current, SessionAsyncCommits.@Nullable Author asyncAuthor) {
        long timeout = settings.limits().commitTimeoutMillis();
        if (attempt() == null && (asyncAuthor != null || async.isUsed())) {
            transactions.commit(current, async, asyncAuthor, timeout);
            return;
        }
        try {
            async.await(current::checkCancelled);
            async.checkNothingLost();
        } catch (RuntimeException | Error e) {
            transactions.rollback(current);
            throw e;
        }
        transactions.commit(current, attempt(), timeout);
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
        attempt = null;
        transaction = null;
        savepoints.clear();
        state = State.IDLE;
    }

    /// Gives a transaction that has just started the modes of the previous one, for AND CHAIN.
    public void chain(Modes before, boolean isBlock) {
        modes = before;
        state = isBlock ? State.OPEN : state;
    }

    /// Marks the block as failed, and at once undoes the locks and settings since its last
    /// savepoint.
    void fail() {
        state = State.FAILED;
        var current = transaction;
        if (current != null && savepoints.isEmpty()) {
            transaction = null;
            transactions.rollback(current);
        } else if (current != null) {
            current.unlockSince(savepoints.getLast().mark());
        }
        advisory.rollbackTo(savepoints.isEmpty() ? 0 : savepoints.getLast().advisory());
        settings.abort(savepoints.size());
    }
}
