package dev.mainstay.sql.table.write;

import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.table.layout.IndexEntryBuilder;
import dev.mainstay.sql.table.layout.IndexKeys;
import dev.mainstay.sql.table.layout.StoredEntries;
import dev.mainstay.sql.table.layout.TableLayout;
import dev.mainstay.sql.txn.Isolation;
import dev.mainstay.sql.txn.LoadLocks;
import dev.mainstay.sql.txn.Transaction;
import dev.mainstay.sql.txn.lock.LockWait;
import dev.mainstay.sql.txn.lock.RowLockMode;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// Locks the unique keys of one valid index for a writer, and finds the rows that have them.
/// Belongs to one statement's thread.
final class UniqueKeys {

    private final TableLayout layout;
    private final IndexKeys keys;
    private final StoredEntries stored;
    private final Transaction transaction;
    private final ConstraintViolations violations;

    UniqueKeys(
            TableLayout layout,
            IndexEntryBuilder builder,
            Transaction transaction,
            ConstraintViolations violations) {
        this.layout = layout;
        this.transaction = transaction;
        this.violations = violations;
        keys = builder.keys();
        stored = new StoredEntries(layout, builder, transaction);
    }

    /// Locks a unique key for this transaction, or throws 23505 if a row has it.
    void lock(@Nullable Object[] values, byte[] key) {
        var owner = lockFreeKeyAsync(values, key) ? null : findOrLock(key, null);
        if (owner != null) {
            transaction.writerLocks().checkNotSeenFree(key, owner);
            throw duplicateKey(values);
        }
        transaction.readSet().expectAbsent(key);
    }

    private SqlException duplicateKey(@Nullable Object[] values) {
        return violations.duplicate(keys.index(), values);
    }

    /// Requests the lock of a free key without waiting for the reply. Returns false if the key is
    /// taken or the lock cannot be requested that way.
    private boolean lockFreeKeyAsync(@Nullable Object[] values, byte[] key) {
        return rowWithKey(key) == null
                && transaction
                        .keyLocks()
                        .lockPipelined(
                                key,
                                RowLockMode.UPDATE,
                                () -> {
                                    throw duplicateKey(values);
                                });
    }

    /// Returns the key of the row that has a unique key. If no row has it, locks the unique key for
    /// an insert and returns null. Waits for an open transaction that has written the row, since
    /// that transaction may free the key.
    ///
    /// @param lock the strength in which to lock the row for an update, or null
    byte @Nullable [] findOrLock(byte[] key, @Nullable RowLockMode lock) {
        while (true) {
            var owner = rowWithKey(key);
            if (owner == null) {
                if (transaction.writerLocks().lockIfAbsent(key)) {
                    return null;
                }
                continue;
            }

            // With a fixed snapshot the lock fails for a changed row, which may have left the key.
            if (lock == null || transaction.isolation() != Isolation.READ_COMMITTED) {
                transaction.writerLocks().awaitOwnerOfKey(owner, RowLockMode.EXISTENCE);
                if (lock != null && !hasKey(owner, key)) {
                    continue;
                }
            }
            if (lock != null) {
                transaction.keyLocks().lock(owner, lock, LockWait.BLOCK);
            }
            if (hasKey(owner, key) && !removeIfStale(key, owner)) {
                return owner;
            }
            if (lock != null) {
                transaction.writerLocks().unlockForWriting(owner, null);
            }
            var moved = findMoved(key, lock);
            if (moved != null) {
                return moved;
            }
        }
    }

    /// Waits for the row that has a unique key, however often its primary key changes meanwhile.
    /// Returns the row's key, or null if [#findOrLock] must look again.
    private byte @Nullable [] findMoved(byte[] key, @Nullable RowLockMode lock) {
        var row = rowWithKey(key);
        if (row == null || keys.index().isPrimary()) {
            return null;
        }
        var locks = transaction.writerLocks();
        if (lock == null) {
            var owner =
                    locks.awaitFollowing(
                            locks.positionOf(row), now -> hasKey(now, key) ? now : null);
            return owner == null || removeIfStale(key, owner) ? null : owner;
        }
        if (transaction.isolation() == Isolation.READ_COMMITTED) {
            var owner = locks.lockFollowing(locks.positionOf(row), lock);
            if (hasKey(owner, key) && !removeIfStale(key, owner)) {
                return owner;
            }
            locks.unlockForWriting(owner, null);
        }
        return null;
    }

    private boolean hasKey(byte[] row, byte[] key) {
        return Arrays.equals(row, rowWithKey(key));
    }

    private byte @Nullable [] rowWithKey(byte[] key) {
        LoadLocks.awaitLoadedKey(transaction, key);
        var entry = transaction.getNewest(key);
        if (entry == null || keys.index().isPrimary()) {
            return entry == null ? null : key;
        }
        return IndexKeys.rowKey(layout.table().storage(), key, entry.value(), entry.offset());
    }

    /// Deletes an entry if the row that it names does not have its key. Returns false if the row
    /// has the key, and true if the caller must look again.
    private boolean removeIfStale(byte[] key, byte[] named) {
        if (!keys.index().mayHaveStaleEntries() || stored.rowWith(named, key) != null) {
            return false;
        }
        transaction.writerLocks().lockNewest(key, LockWait.BLOCK);
        if (Arrays.equals(named, rowWithKey(key)) && stored.rowWith(named, key) == null) {
            transaction.delete(key);
        } else {
            transaction.keyLocks().release(key);
        }
        return true;
    }
}
