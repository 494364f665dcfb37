package dev.mainstay.sql.session;

import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.error.StatementErrors;
import dev.mainstay.sql.txn.Isolation;

/// The isolation level and the access mode of a session's transaction, and the rules for what they
/// allow and until when they can change.
public final class TransactionModes {

    /// The modes that BEGIN and SET TRANSACTION choose. `isolation` is PostgreSQL's name of the
    /// level.
    public record Modes(String isolation, boolean isReadOnly, boolean isDeferrable) {}

    private final SessionContext context;

    private Modes modes = new Modes("read committed", false, false);

    /// Whether the session was a standby when the transaction began, so that it reads local state.
    private boolean isLocal;

    private boolean isUsed;

    /// Whether a statement has taken a snapshot. LOCK and SET CONSTRAINTS take none.
    private boolean hasSnapshot;

    /// Whether the current snapshot is that of [DiagnosticReads], which must never become fixed.
    private boolean isDiagnostic;

    TransactionModes(SessionContext context) {
        this.context = context;
    }

    /// Gives a new transaction the session's defaults.
    void reset() {
        isLocal = context.role.isStandby();
        modes = defaults();
        isUsed = false;
        isDiagnostic = false;
        hasSnapshot = false;
    }

    /// Restores the modes of a savepoint, or those of the previous transaction for AND CHAIN.
    public void restore(Modes earlier) {
        modes = earlier;
    }

    boolean hasSnapshot() {
        return hasSnapshot;
    }

    public Modes current() {
        return context.block.state() == TransactionBlock.State.IDLE ? defaults() : modes;
    }

    private Modes defaults() {
        return new Modes(
                context.settings.getCached("default_transaction_isolation"),
                context.role.isStandby()
                        || context.settings.getCached("default_transaction_read_only").equals("on"),
                context.settings.getCached("default_transaction_deferrable").equals("on"));
    }

    boolean isLocal() {
        return isLocal;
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

    /// Undoes [#keepSnapshot], because the snapshot was never proven.
    void forgetSnapshot() {
        hasSnapshot = false;
    }

    void noteDiagnosticSnapshot() {
        isDiagnostic = true;
    }

    /// Makes the statement that begins take a new snapshot, if the last one was diagnostic.
    void dropDiagnosticSnapshot() {
        hasSnapshot &= !isDiagnostic;
        isDiagnostic = false;
    }

    public boolean isSnapshotKept() {
        return level() != Isolation.READ_COMMITTED;
    }

    /// Whether later statements will use the current snapshot.
    public boolean isSnapshotFixed() {
        return hasSnapshot && !isDiagnostic && level() != Isolation.READ_COMMITTED;
    }

    /// Other read-only transactions may write temporary tables; [#checkWritable] guards the rest.
    boolean neverWrites() {
        return modes.isReadOnly() && level() == Isolation.SERIALIZABLE;
    }

    Isolation level() {
        return switch (modes.isolation()) {
            case "serializable" -> Isolation.SERIALIZABLE;
            case "repeatable read" -> Isolation.REPEATABLE_READ;
            default -> Isolation.READ_COMMITTED;
        };
    }

    public void setIsolation(String isolation) {
        if (!isolation.equals(modes.isolation())) {
            checkUnused("SET TRANSACTION ISOLATION LEVEL must be called before any query");
            if (context.block.hasSavepoints()) {
                throw active(
                        "SET TRANSACTION ISOLATION LEVEL must not be called in a subtransaction");
            }
            hasSnapshot = false;
        }
        setModes(new Modes(isolation, modes.isReadOnly(), modes.isDeferrable()));
    }

    void setReadOnly(boolean isReadOnly) {
        if (!isReadOnly && modes.isReadOnly()) {
            if (context.block.hasSavepoints()) {
                throw active(
                        "cannot set transaction read-write mode inside a read-only transaction");
            }
            checkUnused("transaction read-write mode must be set before any query");
            if (context.role.isStandby()) {
                throw SqlErrors.notSupported(
                        "cannot set transaction read-write mode during recovery");
            }
        }
        setModes(new Modes(modes.isolation(), isReadOnly, modes.isDeferrable()));
    }

    /// Executes SET TRANSACTION SNAPSHOT.
    public void importSnapshot(String name) {
        checkUnused("SET TRANSACTION SNAPSHOT must be called before any query");
        if (level() == Isolation.READ_COMMITTED) {
            throw SqlErrors.notSupported(
                    "a snapshot-importing transaction must have isolation level SERIALIZABLE or"
                            + " REPEATABLE READ");
        }
        if (!context.node.transactions().importSnapshot(context.transaction(), name)) {
            throw SqlErrors.invalidParameter("invalid snapshot identifier: \"" + name + "\"");
        }
        isDiagnostic = false;
        markUsed();
    }

    String exportSnapshot() {
        if (context.block.hasSavepoints()) {
            throw active("cannot export a snapshot from a subtransaction");
        }
        return context.node.transactions().exportSnapshot(context.transaction());
    }

    void setDeferrable(boolean isDeferrable) {
        if (context.block.hasSavepoints()) {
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
        var current = context.block.begun();
        if (current != null && !isUsed && !context.block.hasSavepoints()) {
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
        if (context.role.isStandby()) {
            throw StatementErrors.leaderChanged()
                    .withDetail("This session has become one of a standby.")
                    .withHint("The transaction might succeed if retried on the new leader.");
        }
    }

    /// Throws 25006 if the session is a standby.
    public void checkNotStandby(String tag) {
        if (context.role.isStandby()) {
            throw new SqlException(
                    SqlState.READ_ONLY_SQL_TRANSACTION,
                    "cannot execute " + tag + " during recovery");
        }
    }
}
