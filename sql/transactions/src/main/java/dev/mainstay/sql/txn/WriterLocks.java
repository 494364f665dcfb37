package dev.mainstay.sql.txn;

import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.txn.lock.LockRequest;
import dev.mainstay.sql.txn.lock.LockWait;
import dev.mainstay.sql.txn.lock.RowLockMode;
import dev.mainstay.sql.txn.lock.RowPosition;
import dev.mainstay.sql.txn.owner.OwnedLocks;
import dev.mainstay.sql.txn.store.ReplicatedStore;
import dev.mainstay.statemachine.mvcc.Key;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The locks that a statement takes in order to write, and gives up again if it does not write.
/// PostgreSQL keeps no lock in these cases, so keeping one would make others wait. One thread.
public final class WriterLocks {
    /// Bad values, violated constraints and check options, and errors that PL/pgSQL raises.
    private static final Set<String> DATA_ERROR_CLASSES = Set.of("22", "23", "44", "P0");

    private final Transaction transaction;
    private final ReplicatedStore store;
    private final OwnedLocks locks;

    WriterLocks(Transaction transaction) {
        this.transaction = transaction;
        store = transaction.store();
        locks = transaction.locks;
    }

    /// Locks a unique key in order to insert it. Returns false, without the lock, if another
    /// transaction has stored the key meanwhile.
    public boolean lockIfAbsent(byte[] key) {
        if (transaction.isOwn(key)) {
            return transaction.keyLocks().lock(key, RowLockMode.UPDATE, LockWait.BLOCK);
        }
        transaction.checkCancelled();
        var stored = Key.wrap(key);
        int before = locks.modes(stored);
        locks.take(new LockRequest(stored, RowLockMode.UPDATE.mode()), LockWait.BLOCK);
        if (store.record(key) != null) {
            locks.reduce(Map.of(stored, before));
            return false;
        }
        if (hasFixedSnapshot() && transaction.getCommitted(key) != null) {
            if (transaction.readSet().covers(key)) {
                throw ReusedKeys.keyWasFreed();
            }
            transaction.reusedKeys.markLocked();
        }
        return true;
    }

    /// Locks an index entry, however often the entry has changed since the snapshot. Returns false
    /// only with [LockWait#NEVER].
    public boolean lockNewest(byte[] key, LockWait wait) {
        transaction.checkCancelled();
        return locks.take(new LockRequest(Key.wrap(key), RowLockMode.UPDATE.mode()), wait);
    }

    /// Locks a row under whichever key it has when its turn comes. A statement calls this once a
    /// row has changed its key during a wait, so that it keeps its turn through further changes.
    /// Returns where the row is locked, or null with [LockWait#NEVER] if it is not free. The caller
    /// must still check which row has that key.
    public @Nullable RowPosition lockFollowing(
            RowPosition row, RowLockMode strength, LockWait wait) {
        var key = row.key().bytes();
        if (hasFixedSnapshot() || transaction.isOwn(key)) {
            return transaction.keyLocks().lock(key, strength, wait) ? row : null;
        }
        transaction.checkCancelled();
        return locks.takeFollowing(row, strength.mode(), wait).orElse(null);
    }

    /// Follows and locks a row, waiting if necessary, and returns the locked key.
    public byte[] lockFollowing(RowPosition row, RowLockMode strength) {
        var locked = lockFollowing(row, strength, LockWait.BLOCK);
        return Objects.requireNonNull(locked).key().bytes();
    }

    /// Names the row that has a key now. If no row has the key, the position leads to no other key.
    public RowPosition positionOf(byte[] row) {
        var now = transaction.getNewest(row);
        return new RowPosition(Key.wrap(row), now == null ? Long.MAX_VALUE : now.revision());
    }

    /// A lock on a key that is never stored.
    @SuppressWarnings("ArrayRecordComponent") // never compared or changed
    public record Wanted(byte[] key, RowLockMode mode) {
        LockRequest request() {
            return new LockRequest(Key.wrap(key), mode.mode());
        }
    }

    /// Takes locks, with one round trip to a remote leader if they are free. Otherwise it waits for
    /// them in their order or, with [LockWait#NEVER], takes none. Returns an action that releases
    /// the locks which were not held before.
    public Runnable lockAll(List<Wanted> wanted, LockWait wait) {
        transaction.checkCancelled();
        transaction.keyLocks().awaitPipelined();
        var before = new HashMap<Key, Integer>();
        var requests = new ArrayList<LockRequest>();
        for (var one : wanted) {
            var request = one.request();
            int modes = locks.modes(request.key());
            if (!request.isIncludedIn(modes)) {
                before.put(request.key(), modes);
                requests.add(request);
            }
        }
        if (!requests.isEmpty() && !locks.takeFree(requests)) {
            locks.reduce(before);
            if (wait == LockWait.BLOCK) {
                requests.forEach(request -> locks.take(request, wait));
            }
        }
        return () -> locks.reduce(before);
    }

    /// Whether locks are granted by another node.
    public boolean isRemote() {
        return store.term() == 0;
    }

    /// Waits until a lock could be granted, but does not keep it. Fails with 40001 as
    /// [KeyLocks#lock] does, even if the transaction has locked the key in order to insert it.
    public void awaitLock(byte[] key, RowLockMode strength) {
        if (!transaction.isOwn(key)) {
            transaction.keyLocks().checkUnchanged(key, strength);
            locks.passThrough(
                    Key.wrap(key),
                    () -> transaction.keyLocks().lock(key, strength, LockWait.BLOCK));
        }
    }

    /// Waits for a transaction that writes the row which has a wanted unique key. Unlike
    /// [#awaitLock], this does not fail if the row is gone by then.
    public void awaitOwnerOfKey(byte[] row, RowLockMode strength) {
        if (!transaction.isOwn(row)) {
            transaction.checkCancelled();
            var request = new LockRequest(Key.wrap(row), strength.mode());
            if (!locks.prefetched().claimProbe(request)) {
                locks.passThrough(request.key(), () -> locks.take(request, LockWait.BLOCK));
            }
        }
    }

    /// Like [#awaitOwnerOfKey], but follows the row to its new keys. Applies `check` to the row's
    /// key before the next writer can change that key.
    public <T extends @Nullable Object> T awaitFollowing(
            RowPosition row, Function<byte[], T> check) {
        if (hasFixedSnapshot() || transaction.isOwn(row.key().bytes())) {
            awaitOwnerOfKey(row.key().bytes(), RowLockMode.EXISTENCE);
            return check.apply(row.key().bytes());
        }
        var key = Key.wrap(lockFollowing(row, RowLockMode.EXISTENCE));
        try {
            return check.apply(key.bytes());
        } finally {
            locks.reduce(Map.of(key, locks.modes(key) & ~(1 << RowLockMode.EXISTENCE.mode())));
        }
    }

    /// Returns a writer's error once the keys that it inserted earlier are locked. On a follower
    /// those lock requests may still be in flight, and an error about later data must not overtake
    /// the wait for a key or its duplicate key error.
    public SqlException inOrder(SqlException error) {
        if (DATA_ERROR_CLASSES.contains(error.state().code().substring(0, 2))) {
            transaction.keyLocks().awaitPipelined();
        }
        return error;
    }

    /// Whether a stored key is hidden by the snapshot of REPEATABLE READ or SERIALIZABLE.
    public boolean isAfterSnapshot(byte[] key) {
        return hasFixedSnapshot()
                && !transaction.isOwn(key)
                && transaction.getCommitted(key) == null;
    }

    /// Returns a key's value in the snapshot of REPEATABLE READ or SERIALIZABLE. Returns null under
    /// READ COMMITTED, and for a key that this transaction has written.
    public @Nullable StoredValue inFixedSnapshot(byte[] key) {
        return hasFixedSnapshot() && !transaction.isOwn(key) ? transaction.getCommitted(key) : null;
    }

    /// A SERIALIZABLE transaction that has found a unique key free must not learn from a duplicate
    /// key error that a concurrent transaction took the key. It gets 40001, so that it tries again.
    ///
    /// @param row the key of the row that has the unique key now
    public void checkNotSeenFree(byte[] key, byte[] row) {
        if (transaction.isolation() == Isolation.SERIALIZABLE
                && isAfterSnapshot(key)
                && (transaction.readSet().covers(key) || transaction.readSet().covers(row))) {
            throw ReadSet.readsChanged();
        }
    }

    /// Releases REWRITE and REMOVAL of a row, unless this transaction has written the row.
    ///
    /// @param kept the lock that remains in their place
    public void unlockForWriting(byte[] key, @Nullable RowLockMode kept) {
        var stored = Key.wrap(key);
        if (!transaction.isOwn(key) && (locks.modes(stored) & LockRequest.WRITE_MODES) != 0) {
            if (kept != null) {
                locks.ask(new LockRequest(stored, kept.mode()), LockWait.BLOCK);
            }
            locks.reduce(Map.of(stored, locks.modes(stored) & ~LockRequest.WRITE_MODES));
        }
    }

    private boolean hasFixedSnapshot() {
        return transaction.isolation() != Isolation.READ_COMMITTED;
    }
}
