package dev.mainstay.sql.table.lock;

import dev.mainstay.sql.catalog.ColumnMap;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.error.StatementErrors;
import dev.mainstay.sql.execute.Execution;
import dev.mainstay.sql.kind.LockWaitPolicy;
import dev.mainstay.sql.plan.tree.Recheck;
import dev.mainstay.sql.table.layout.ChildTables;
import dev.mainstay.sql.table.layout.IndexKeys;
import dev.mainstay.sql.table.layout.TableLayout;
import dev.mainstay.sql.table.layout.TableLayouts;
import dev.mainstay.sql.table.scan.ScanProjection;
import dev.mainstay.sql.table.scan.ScanSource;
import dev.mainstay.sql.txn.Isolation;
import dev.mainstay.sql.txn.NewestRows;
import dev.mainstay.sql.txn.RowMoves;
import dev.mainstay.sql.txn.StoredValue;
import dev.mainstay.sql.txn.Transaction;
import dev.mainstay.sql.txn.lock.LockWait;
import dev.mainstay.sql.txn.lock.RowLockMode;
import dev.mainstay.sql.txn.lock.RowPosition;
import dev.mainstay.sql.type.PgRecord;
import dev.mainstay.statemachine.mvcc.Key;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Locks the rows that a plan has read from one table, and finds the newest version of each, even
/// if its primary key has changed. PostgreSQL's counterpart is `table_tuple_lock`. Belongs to one
/// statement's thread.
public final class RowLock implements AutoCloseable {

    /// The result of locking a row, like PostgreSQL's `TM_Result`.
    public enum LockResult {
        /// The row is locked, and the version that was read is still valid.
        UNCHANGED,
        /// The row is locked in a newer version, which must pass a [RecheckRun].
        CHANGED,
        /// Another transaction has deleted the row.
        DELETED,
        /// The statement, or a trigger or function within it, has updated or deleted the row.
        SELF_MODIFIED,
        /// Another transaction has locked the row, and the statement says SKIP LOCKED.
        BUSY
    }

    private final Transaction transaction;
    private final Execution execution;
    private final TableLayouts layouts;

    /// The table that the plan names.
    private final TableLayout named;

    /// The table of the last row: the named one, or one of its partitions or inheritance children.
    private TableLayout layout;

    private final int keyColumn;
    private final LockWaitPolicy waitPolicy;
    private NewestRows newestRows;

    /// The last result of [#lockNewest]. The fields below hold that row's key, version and lock
    /// strength.
    private LockResult found = LockResult.UNCHANGED;

    private byte[] key = {};
    private @Nullable StoredValue newest;
    private RowLockMode taken = RowLockMode.KEY_SHARE;

    public RowLock(
            Relation table,
            TableLayouts layouts,
            int keyColumn,
            LockWaitPolicy waitPolicy,
            Execution execution) {
        this.execution = execution;
        this.layouts = layouts;
        transaction = execution.transaction();
        named = layouts.of(table, execution::type);
        layout = named;
        this.keyColumn = keyColumn;
        this.waitPolicy = waitPolicy;
        newestRows = new NewestRows(transaction.store(), IndexKeys.endOfPrefix(layout.rowPrefix()));
    }

    /// Locks the table's row within a row of the plan, and adds its version to the read set.
    ///
    /// @param row has no key if the table is on the null side of an outer join
    public LockResult lockAndRecord(@Nullable Object[] row, RowLockMode strength) {
        var result = lockNewest(row, strength);
        recordVersion();
        return result;
    }

    /// Locks like [#lockAndRecord], but leaves the read set alone. A caller that keeps the lock
    /// must call [#recordVersion].
    public LockResult lockNewest(@Nullable Object[] row, RowLockMode strength) {
        newest = null;
        taken = strength;
        found = LockResult.UNCHANGED;
        if (row[keyColumn] instanceof byte[] read) {
            key = read;
            if (!ChildTables.isOwn(layout.table(), key)) {
                enter(ChildTables.holding(named.table(), key, execution.catalog()));
            }
            long seen = row[keyColumn + 1] instanceof Long revision ? revision : 0;
            if (strength == RowLockMode.REWRITE) {
                newest = transaction.predecessors().lockEarly(key, seen);
            }
            found = newest != null ? LockResult.CHANGED : follow(seen, strength);
        }
        if ((found == LockResult.CHANGED || found == LockResult.DELETED) && hasFixedSnapshot()) {
            throw StatementErrors.concurrentUpdate();
        }
        return found;
    }

    /// Goes on with the rows of a child, which the statement has locked at its start.
    private void enter(Relation child) {
        layout = layouts.of(child, execution::type);
        newestRows.close();
        newestRows = new NewestRows(transaction.store(), IndexKeys.endOfPrefix(layout.rowPrefix()));
    }

    /// Upgrades the lock of an UPDATE that changes a key, so that it conflicts with FOR KEY SHARE.
    /// While it waits, the statement must not hold the weaker lock: a holder of FOR KEY SHARE may
    /// yet update the row.
    ///
    /// @return false if the row has changed during the wait, so that [#lockNewest] must run again
    public boolean upgradeForKeyChange() {
        taken = RowLockMode.REMOVAL;
        if (transaction.keyLocks().lock(key, taken, LockWait.NEVER)) {
            return true;
        }
        transaction.writerLocks().unlockForWriting(key, null);
        transaction.keyLocks().lock(key, taken, LockWait.BLOCK);
        var now = transaction.getNewest(key);
        if (now == null) {
            // The row's next writer may need the old key again.
            transaction.keyLocks().release(key);
        }
        return now != null && now.revision() == Objects.requireNonNull(newest).revision();
    }

    /// Weakens the lock of a row that the statement has not written to FOR UPDATE or FOR NO KEY
    /// UPDATE, so that an INSERT of its key does not wait.
    public void downgradeLock() {
        transaction
                .writerLocks()
                .unlockForWriting(
                        key,
                        taken == RowLockMode.REMOVAL
                                ? RowLockMode.UPDATE
                                : RowLockMode.NO_KEY_UPDATE);
    }

    private boolean hasFixedSnapshot() {
        return transaction.isolation() != Isolation.READ_COMMITTED;
    }

    /// Follows the row through changes of its primary key until it is locked under its current key.
    /// A key that the statement has written may have been another row's at the snapshot, so that
    /// row is followed too.
    ///
    /// @param seen the revision that was read; 0 for this transaction's own write
    private LockResult follow(long seen, RowLockMode strength) {
        var wait = waitPolicy == LockWaitPolicy.BLOCK ? LockWait.BLOCK : LockWait.NEVER;
        long since = seen;
        boolean mayKeepVersion = strength == RowLockMode.KEY_SHARE;
        while (true) {
            boolean isWritten = transaction.hasJustWritten(key);
            // FOR KEY SHARE waits only for FOR UPDATE, whose holder's changes all count.
            mayKeepVersion =
                    mayKeepVersion
                            && !isWritten
                            && transaction.keyLocks().lock(key, strength, LockWait.NEVER);
            if (!isWritten
                    && !mayKeepVersion
                    && !transaction.keyLocks().lock(key, strength, wait)) {
                return busy();
            }
            var now = transaction.getNewest(key, newestRows);
            boolean isSame = seen == 0 || (since == seen && now != null && now.revision() == seen);
            var move = isSame ? null : transaction.moves().find(key, since);
            if (move == null && isWritten) {
                return LockResult.SELF_MODIFIED;
            }
            if (move == null && now != null) {
                newest = now;
                boolean isEnough = isSame || (mayKeepVersion && since == seen && hasSameKeys(now));
                return isEnough ? LockResult.UNCHANGED : LockResult.CHANGED;
            }
            if (now == null) {
                transaction.keyLocks().release(key);
            }
            if (move == null || move.to() == null) {
                return LockResult.DELETED;
            }
            if (hasFixedSnapshot() && RowMoves.destination(move.to()).length == 0) {
                return LockResult.DELETED;
            }
            move.checkSamePartition();
            key = move.to();
            since = move.revision();
            if (!transaction.hasJustWritten(key)) {
                var row = new RowPosition(Key.wrap(key), since);
                var locked = transaction.writerLocks().lockFollowing(row, strength, wait);
                if (locked == null) {
                    return busy();
                }
                key = locked.key().bytes();
                since = locked.revision();
            }
        }
    }

    /// Adds the locked version, if there is one, to the transaction's read set.
    public void recordVersion() {
        if (newest != null && taken == RowLockMode.KEY_SHARE) {
            transaction.readSet().expectPresent(key);
        } else if (newest != null) {
            transaction.readSet().expectRevision(key, newest.revision());
        }
    }

    /// Returns whether a newer version has the same unique keys. FOR KEY SHARE does not conflict
    /// with such an update and returns the snapshot's version, as in PostgreSQL.
    private boolean hasSameKeys(StoredValue now) {
        var read = transaction.get(key);
        return read != null && layout.hasSameKeys(decoded(read), decoded(now));
    }

    /// Returns the result for a row that is not free under SKIP LOCKED, or throws under NOWAIT.
    private LockResult busy() {
        if (waitPolicy == LockWaitPolicy.SKIP_LOCKED) {
            return LockResult.BUSY;
        }
        throw new SqlException(
                SqlState.LOCK_NOT_AVAILABLE,
                "could not obtain lock on row in relation \"%s\"".formatted(layout.table().name()));
    }

    /// Replaces the table's columns in a row of the plan if [#lockNewest] found a newer version. A
    /// deleted row loses its key, like the missing side of an outer join.
    void putNewest(Recheck.Table table, @Nullable Object[] row) {
        if (found == LockResult.DELETED) {
            row[keyColumn] = null;
        } else if (found == LockResult.CHANGED) {
            var columns = ColumnMap.of(named.table(), layout.table());
            var shape =
                    new ScanProjection(
                            ScanSource.ofPresent(layout, transaction),
                            columns.inChild(table.attributes()));
            @Nullable Object[] values =
                    shape.complete(shape.of(key, Objects.requireNonNull(newest)));
            for (int i = 0; i < values.length; i++) {
                row[table.positions()[i]] =
                        table.attributes()[i] == 0 && values[i] instanceof PgRecord whole
                                ? ScanProjection.record(
                                        named, columns.toParent(whole.fields()), _ -> true)
                                : values[i];
            }
        }
    }

    /// Returns the key under which [#lockNewest] found the last row.
    public byte[] key() {
        return key;
    }

    /// Returns the version that was locked last.
    public StoredValue lockedVersion() {
        return Objects.requireNonNull(newest, "no row is locked");
    }

    /// Returns all columns of the row that was locked last.
    public @Nullable Object[] lockedRow() {
        return decoded(lockedVersion());
    }

    private @Nullable Object[] decoded(StoredValue row) {
        return layout.decode(key, row.value(), row.offset(), transaction);
    }

    @Override
    public void close() {
        newestRows.close();
    }
}
