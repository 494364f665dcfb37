package dev.mainstay.sql.txn;

import dev.mainstay.sql.txn.lock.LockRequest;
import dev.mainstay.statemachine.mvcc.Key;
import dev.mainstay.statemachine.mvcc.Keyspace;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/// The unique keys that running COPYs have loaded into storage of their own, and not locked yet. A
/// writer on this node treats such a key as locked by its COPY. Thread-safe.
///
/// A COPY first stores all its keys and locks their storage as a whole ([LoadLocks#storeKeys]), and
/// then names that storage to every member. It withdraws the storage once it has locked each key. A
/// storage that is never withdrawn is harmless, because its lock is free.
public final class LoadedKeys {

    private static final int PREFIX_BYTES = 1 + Integer.BYTES;

    /// For the storage number of an index, that of the loaded keys.
    private final Map<Integer, Integer> loaded = new ConcurrentHashMap<>();

    public void add(int storage, int loadedStorage) {
        loaded.put(storage, loadedStorage);
    }

    public void withdraw(int storage, int loadedStorage) {
        loaded.remove(storage, loadedStorage);
    }

    /// Waits for the end of the COPY that has loaded a unique key, if there is such a COPY. The
    /// caller must not hold the key's lock, which the COPY is about to take.
    public static void await(Transaction transaction, byte[] key) {
        var loaded = transaction.session.loadedKeys.loaded;
        var storage = loaded.isEmpty() ? null : loaded.get(ByteBuffer.wrap(key).getInt(1));
        if (storage == null) {
            return;
        }
        var request = lockOf(storage, RowLockMode.SHARE);
        var locks = transaction.locks;
        var loadedKey = ByteBuffer.wrap(key.clone()).putInt(1, storage).array();
        if (!locks.holds(request) && transaction.store().record(loadedKey) != null) {
            transaction.awaitPipelinedLocks();
            locks.passThrough(request.key(), () -> locks.take(request, LockWait.BLOCK));
        }
    }

    /// Returns a lock on the prefix of a storage's keys, which is no key of a row.
    static LockRequest lockOf(int storage, RowLockMode strength) {
        var prefix = ByteBuffer.allocate(PREFIX_BYTES).put(Keyspace.TABLE).putInt(storage);
        return new LockRequest(Key.wrap(prefix.array()), strength.mode());
    }
}
