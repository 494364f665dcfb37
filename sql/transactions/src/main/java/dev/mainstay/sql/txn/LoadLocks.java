package dev.mainstay.sql.txn;

import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.txn.lock.LockRequest;
import dev.mainstay.sql.txn.lock.LockWait;
import dev.mainstay.sql.txn.lock.RowLockMode;
import dev.mainstay.sql.txn.lock.TableLockMode;
import dev.mainstay.sql.txn.owner.LoadedKeys;
import dev.mainstay.sql.txn.owner.OwnedLocks;
import dev.mainstay.statemachine.mvcc.Key;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Collection;
import java.util.Map;

/// The locks that hide from other sessions that a COPY fills new storage for an empty table.
/// Belongs to the transaction's thread.
///
/// The COPY locks no keys, so it holds the table in SHARE mode, and gives that lock up when
/// somebody waits for it. A second lock, the table's *load lock*, tells a waiter that PostgreSQL
/// would not make it wait. The database's *swap lock* delays new fixed snapshots while the COPY
/// commits its storage.
public final class LoadLocks {

    /// The commit follows the swap at once, unless the client withholds its Sync.
    private static final long SWAP_WAIT_MILLIS = 10_000;

    /// The swap lock is the load lock of this oid, which no relation has.
    private static final int DATABASE = 0;

    private final Transaction transaction;
    private final OwnedLocks locks;

    public LoadLocks(Transaction transaction) {
        this.transaction = transaction;
        locks = transaction.locks;
    }

    /// Keeps other writers out of a table. Returns false, without waiting, if the table has any.
    public boolean excludeWriters(int relation) {
        locks.take(ofLoad(relation, RowLockMode.UPDATE), LockWait.BLOCK);
        boolean isTaken = locks.take(ofTable(relation, TableLockMode.SHARE), LockWait.NEVER);
        if (!isTaken) {
            release(ofLoad(relation, RowLockMode.UPDATE));
        }
        return isTaken;
    }

    /// Returns whether a session waits because of [#excludeWriters]. The test relies on the rule
    /// that a request which may not wait overtakes no waiter.
    public boolean hasWaiter(int relation) {
        return !isFree(ofTable(relation, TableLockMode.SHARE_ROW_EXCLUSIVE));
    }

    /// Stores all keys of the new storages where other nodes can read them, and locks each storage
    /// for [LoadedKeys].
    public void storeKeys(Collection<Integer> storages) {
        transaction.privateRanges.settle();
        transaction.privateRanges.sendAll(false);
        for (int storage : storages) {
            locks.take(LoadedKeys.lockOf(storage, RowLockMode.UPDATE), LockWait.BLOCK);
        }
    }

    /// Undoes [#excludeWriters].
    public void admitWriters(int relation) {
        release(ofTable(relation, TableLockMode.SHARE));
        release(ofLoad(relation, RowLockMode.UPDATE));
    }

    /// Takes a table lock. If the lock is one that a COPY allows in PostgreSQL, `lock_timeout` does
    /// not end the wait as long as a load excludes writers.
    ///
    /// @return false only with [LockWait#NEVER]
    boolean lockTable(int relation, LockRequest request, LockWait wait) {
        try {
            return locks.take(request, wait);
        } catch (SqlException e) {
            outwaitLoad(relation, request, e);
            return true;
        }
    }

    private void outwaitLoad(int relation, LockRequest request, SqlException error) {
        boolean isCompatible =
                request.mode() == TableLockMode.ROW_EXCLUSIVE
                        || request.mode() == TableLockMode.SHARE_UPDATE_EXCLUSIVE;
        if (!isCompatible || error.state() != SqlState.LOCK_NOT_AVAILABLE) {
            throw error;
        }
        while (!isFree(ofLoad(relation, RowLockMode.SHARE))) {
            if (takeInTime(request)) {
                return;
            }
        }
        if (!locks.take(request, LockWait.NEVER)) {
            throw error;
        }
    }

    /// Makes [#awaitSwaps] wait until this transaction ends or calls [#cancelSwap].
    public void beginSwap() {
        locks.take(ofLoad(DATABASE, RowLockMode.SHARE), LockWait.BLOCK);
    }

    public void cancelSwap() {
        release(ofLoad(DATABASE, RowLockMode.SHARE));
    }

    /// Waits until no transaction of the database is between [#beginSwap] and its end.
    ///
    /// @param lockTimeoutMillis the session's timeout, which does not apply to this wait
    public void awaitSwaps(long lockTimeoutMillis) {
        var request = ofLoad(DATABASE, RowLockMode.UPDATE);
        locks.setTimeoutMillis(SWAP_WAIT_MILLIS);
        try {
            locks.passThrough(request.key(), () -> takeInTime(request));
        } finally {
            locks.setTimeoutMillis(lockTimeoutMillis);
        }
    }

    /// Waits for a lock. Returns false if the lock timeout ends the wait.
    private boolean takeInTime(LockRequest request) {
        try {
            return locks.take(request, LockWait.BLOCK);
        } catch (SqlException e) {
            if (e.state() != SqlState.LOCK_NOT_AVAILABLE) {
                throw e;
            }
            return false;
        }
    }

    private boolean isFree(LockRequest request) {
        boolean isTaken = locks.take(request, LockWait.NEVER);
        if (isTaken) {
            release(request);
        }
        return isTaken;
    }

    private void release(LockRequest request) {
        locks.reduce(Map.of(request.key(), locks.modes(request.key()) & ~request.bit()));
    }

    private LockRequest ofTable(int relation, int mode) {
        return LockRequest.ofTable(transaction.databaseOid(), relation, mode);
    }

    /// The key is never stored: it is that of the descriptor, and a zero.
    private LockRequest ofLoad(int relation, RowLockMode strength) {
        var descriptor = transaction.descriptorKey(relation);
        return new LockRequest(
                Key.wrap(Arrays.copyOf(descriptor, descriptor.length + 1)), strength.mode());
    }

    /// Waits for the end of the COPY that has loaded a unique key, if there is such a COPY. The
    /// caller must not hold the key's lock, which the COPY is about to take.
    public static void awaitLoadedKey(Transaction transaction, byte[] key) {
        var storage = transaction.session.loadedKeys.storageFor(key);
        if (storage == null) {
            return;
        }
        var request = LoadedKeys.lockOf(storage, RowLockMode.SHARE);
        var locks = transaction.locks;
        var loadedKey = ByteBuffer.wrap(key.clone()).putInt(1, storage).array();
        if (!locks.holds(request) && transaction.store().record(loadedKey) != null) {
            transaction.keyLocks().awaitPipelined();
            locks.passThrough(request.key(), () -> locks.take(request, LockWait.BLOCK));
        }
    }
}
