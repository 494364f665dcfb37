package dev.mainstay.sql.session;

import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.setting.SessionSettings;
import dev.mainstay.sql.txn.Database;
import dev.mainstay.sql.txn.IdempotentAttempt;
import dev.mainstay.sql.txn.Isolation;
import dev.mainstay.sql.txn.ReadProof;
import dev.mainstay.sql.txn.Recency;
import dev.mainstay.sql.txn.SessionAsyncCommits;
import dev.mainstay.sql.txn.SessionLocks;
import dev.mainstay.sql.txn.Transaction;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The session's transaction: one of a single statement or message sequence, or a block between
/// BEGIN and its end. The store's transaction begins with the first statement that needs it, so
/// that its modes can still be set.
final class TransactionBlock {

    enum State {
        /// There is none.
        IDLE('I'),
        /// It ends with its statement, its text or the next Sync.
        IMPLICIT('I'),
        OPEN('T'),
        /// Only its end is waited for.
        FAILED('E');

        private final char letter;

        State(char letter) {
            this.letter = letter;
        }

        /// As ReadyForQuery shows it.
        char letter() {
            return letter;
        }
    }

    /// What BEGIN and SET TRANSACTION choose. `isolation` is PostgreSQL's name.
    record Modes(String isolation, boolean isReadOnly, boolean isDeferrable) {}

    private final Database database;
    private final SessionSettings settings;
    private final SessionRole role;

    private final SessionLocks session;
    private final HeldAdvisoryLocks advisory;
    private final List<Savepoint> savepoints = new ArrayList<>();

    /// Volatile, because others may cancel it.
    private volatile @Nullable Transaction transaction;

    private State state = State.IDLE;

    /// See [#repeat].
    private @Nullable IdempotentAttempt attempt;

    private Modes modes = new Modes("read committed", false, false);
    private long startMicros;

    /// Whether the session was a standby's when it began: it shows what this node has.
    private boolean isLocal;

    /// What the store's transaction was told last.
    private long lockTimeoutMillis;

    private final ReadMode readMode;

    private final SessionAsyncCommits early = new SessionAsyncCommits();

    private long committedLsn;
    private boolean isUsed;

    /// Whether a statement has taken a snapshot. LOCK and SET CONSTRAINTS take none.
    private boolean hasSnapshot;

    /// Whether `committedLsn` may lack what the session has committed.
    private boolean isEarly;

    TransactionBlock(
            Database database,
            SessionSettings settings,
            SessionRole role,
            SessionLocks session,
            HeldAdvisoryLocks advisory) {
        this.role = role;
        this.session = session;
        this.advisory = advisory;
        this.database = database;
        this.settings = settings;
        readMode = new ReadMode(settings);
    }

    State state() {
        return state;
    }

    boolean isOpen() {
        return state == State.OPEN;
    }

    /// When it began, in microseconds since 2000-01-01 UTC.
    long startMicros() {
        return startMicros;
    }

    Modes modes() {
        return state == State.IDLE ? defaults() : modes;
    }

    private Modes defaults() {
        return new Modes(
                settings.get("default_transaction_isolation"),
                isStandby() || settings.isOn("default_transaction_read_only"),
                settings.isOn("default_transaction_deferrable"));
    }

    /// See [SessionRole#isStandby].
    boolean isStandby() {
        return role.isStandby();
    }

    /// Whether the present transaction began as a standby's.
    boolean isLocal() {
        return isLocal;
    }

    /// Begins an implicit transaction if there is none.
    void start(long nowMicros) {
        if (state == State.IDLE) {
            isLocal = isStandby();
            modes = defaults();
            startMicros = nowMicros;
            isUsed = false;
            hasSnapshot = false;
            early.beginTransaction();
            settings.begin();
            state = State.IMPLICIT;
        }
    }

    /// BEGIN; what the implicit transaction did until now belongs to the block.
    void open() {
        state = State.OPEN;
    }

    /// A statement that reads waits until the session's own commits show that had not waited for a
    /// majority. False if there was none.
    boolean awaitOwn(boolean isProven, Runnable check) {
        if (!early.isUnderWay() || !(isProven || level() != Isolation.READ_COMMITTED)) {
            return false;
        }
        early.await(check);
        return true;
    }

    SessionAsyncCommits early() {
        return early;
    }

    /// The view of a new statement. One that is kept may be needed by a later statement that reads,
    /// so it is always proven.
    Transaction beginStatement(ReadProof proof) {
        var present = transaction();
        long timeout = settings.limits().lockTimeoutMillis();
        if (timeout != lockTimeoutMillis) {
            lockTimeoutMillis = timeout;
            present.setLockTimeout(timeout);
        }
        var recency = readMode.recency(isLocal);
        present.setRecency(recency);
        // A session that chose to read without the leader does not ask it for locks either.
        boolean hasLeader = recency.mode() == Recency.Mode.STRICT || !database.store().isStandby();
        present.tables().setLocksReads(!isLocal && !isStandby() && hasLeader);
        if (!hasSnapshot) {
            present.tables().deferSnapshot();
        }
        boolean isKept = level() != Isolation.READ_COMMITTED;
        boolean mayAssume =
                proof == ReadProof.AT_COMMIT && !isKept && recency.mode() == Recency.Mode.STRICT;
        if (!mayAssume || !database.leaderSnapshots().beginStatement(present)) {
            present.beginStatement(isKept || proof != ReadProof.NONE);
        }

        return present;
    }

    /// A position that contains all that this session has committed; 0 if it has not.
    long committedLsn() {
        if (isEarly) {
            early.await(() -> {});
            committedLsn = database.store().lsn();
            isEarly = false;
        }
        return committedLsn;
    }

    /// A query runs: from now on its modes are fixed.
    void use() {
        isUsed = true;
        hasSnapshot = true;
    }

    /// The present view is the one that REPEATABLE READ and SERIALIZABLE keep.
    void keepSnapshot() {
        hasSnapshot = true;
    }

    /// Whether the isolation level keeps the first snapshot.
    boolean isSnapshotKept() {
        return level() != Isolation.READ_COMMITTED;
    }

    /// Whether later statements see no newer state than the present one.
    boolean isSnapshotFixed() {
        return hasSnapshot && level() != Isolation.READ_COMMITTED;
    }

    Transaction transaction() {
        var present = transaction;
        if (present == null) {
            // Temporary tables may be written even so: #checkWritable looks at the others.
            boolean isReadOnly = modes.isReadOnly() && level() == Isolation.SERIALIZABLE;
            lockTimeoutMillis = settings.limits().lockTimeoutMillis();
            present = database.begin(level(), isReadOnly, lockTimeoutMillis, session);
            transaction = present;
        }
        return present;
    }

    /// Whether it has changed something, or is about to.
    boolean hasWritten() {
        var present = transaction;
        return present != null && present.isNumbered();
    }

    /// The store's transaction if it has begun; from any thread.
    @Nullable Transaction begun() {
        return transaction;
    }

    private Isolation level() {
        return switch (modes.isolation()) {
            case "serializable" -> Isolation.SERIALIZABLE;
            case "repeatable read" -> Isolation.REPEATABLE_READ;
            default -> Isolation.READ_COMMITTED;
        };
    }

    void setIsolation(String isolation) {
        if (!isolation.equals(modes.isolation())) {
            checkUnused("SET TRANSACTION ISOLATION LEVEL must be called before any query");
            if (!savepoints.isEmpty()) {
                throw active(
                        "SET TRANSACTION ISOLATION LEVEL must not be called in a subtransaction");
            }
        }
        modes = new Modes(isolation, modes.isReadOnly(), modes.isDeferrable());
        restart();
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
        modes = new Modes(modes.isolation(), isReadOnly, modes.isDeferrable());
        restart();
    }

    /// SET TRANSACTION SNAPSHOT.
    void adopt(String name) {
        checkUnused("SET TRANSACTION SNAPSHOT must be called before any query");
        if (level() == Isolation.READ_COMMITTED) {
            throw new SqlException(
                    SqlState.FEATURE_NOT_SUPPORTED,
                    "a snapshot-importing transaction must have isolation level SERIALIZABLE or"
                            + " REPEATABLE READ");
        }
        // It may have begun for the catalog's sake.
        restart();
        if (!database.adopt(transaction(), name)) {
            throw new SqlException(
                    SqlState.INVALID_PARAMETER_VALUE,
                    "invalid snapshot identifier: \"" + name + "\"");
        }
        use();
    }

    /// `pg_export_snapshot()`.
    String export() {
        if (!savepoints.isEmpty()) {
            throw active("cannot export a snapshot from a subtransaction");
        }
        return database.export(transaction());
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

    /// A transaction that began before its modes were set has done nothing yet: begin it again.
    private void restart() {
        var present = transaction;
        if (present != null && !isUsed && savepoints.isEmpty()) {
            transaction = null;
            hasSnapshot = false;
            database.rollback(present);
        }
    }

    /// Throws 25006 where nothing may be changed.
    void checkWritable(String tag) {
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

    /// Throws 25006 where another node leads.
    void checkNotStandby(String tag) {
        if (isStandby()) {
            throw new SqlException(
                    SqlState.READ_ONLY_SQL_TRANSACTION,
                    "cannot execute " + tag + " during recovery");
        }
    }

    void savepoint(String name, long portals, Runnable undo) {
        settings.mark(savepoints.size());
        savepoints.add(
                new Savepoint(name, transaction().mark(), advisory.mark(), portals, modes, undo));
    }

    void release(String name) {
        int place = find(name);
        modes = savepoints.get(place).modes();
        while (savepoints.size() > place) {
            savepoints.removeLast();
        }
    }

    /// Answers how many portals there were at the savepoint: later ones end.
    long rollbackTo(String name) {
        int place = find(name);
        while (savepoints.size() > place + 1) {
            savepoints.removeLast();
        }
        var savepoint = savepoints.get(place);
        transaction().rollbackTo(savepoint.mark());
        advisory.rollbackTo(savepoint.advisory());
        settings.rollbackTo(place);
        savepoint.undo().run();
        modes = savepoint.modes();
        // A block of code can have savepoints without BEGIN.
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

    /// Whether a rollback to a savepoint can still save the block.
    boolean hasSavepoints() {
        return !savepoints.isEmpty();
    }

    /// The client has given this transaction a key; answers whether it was committed before.
    /// Outside of a block it would name nothing but the SET.
    boolean repeat(String key) {
        attempt = key.isEmpty() || !isOpen() ? null : database.attempt(key);
        return attempt != null && attempt.isCommitted();
    }

    /// Null if there is no key, or if a savepoint before it was returned to.
    private @Nullable IdempotentAttempt attempt() {
        var present = attempt;
        return present != null && present.key().equals(settings.get("ha.idempotency_key"))
                ? present
                : null;
    }

    /// @param hasty who commits without waiting for a majority; null for others
    void commit(SessionAsyncCommits.@Nullable Author hasty) {
        var present = attempt() == null ? transaction : transaction();
        try {
            if (present != null) {
                commit(present, hasty);
                committedLsn = database.store().lsn();
                isEarly = early.isUnderWay();
            }
            settings.commit();
        } catch (RuntimeException | Error e) {
            settings.rollback();
            throw e;
        } finally {
            forget();
        }
    }

    private void commit(Transaction present, SessionAsyncCommits.@Nullable Author hasty) {
        long timeout = settings.limits().commitTimeoutMillis();
        if (attempt() == null && (hasty != null || early.isUsed())) {
            database.commit(present, early, hasty, timeout);
            return;
        }
        try {
            early.await(present::checkCancelled);
            early.checkNothingLost();
        } catch (RuntimeException | Error e) {
            database.rollback(present);
            throw e;
        }
        database.commit(present, attempt(), timeout);
    }

    void rollback() {
        var present = transaction;
        try {
            if (present != null) {
                database.rollback(present);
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

    /// A new block with the modes of the one that has just ended.
    void chain(Modes before, long nowMicros) {
        start(nowMicros);
        modes = before;
        state = State.OPEN;
    }

    /// After an error a block waits for its end. The locks since its last savepoint go at once.
    void fail() {
        state = State.FAILED;
        var present = transaction;
        if (present != null && savepoints.isEmpty()) {
            transaction = null;
            database.rollback(present);
        } else if (present != null) {
            present.unlockSince(savepoints.getLast().mark());
        }
        advisory.rollbackTo(savepoints.isEmpty() ? 0 : savepoints.getLast().advisory());
    }
}
