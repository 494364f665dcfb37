package dev.mainstay.sql.txn.owner;

import dev.mainstay.sql.txn.lock.LockRequest;
import dev.mainstay.sql.txn.lock.RowLockMode;
import dev.mainstay.statemachine.mvcc.Key;
import dev.mainstay.statemachine.mvcc.Keyspace;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// The unique keys that running COPYs have loaded into storage of their own, and not locked yet. A
/// writer on this node treats such a key as locked by its COPY. Thread-safe.
///
/// A COPY first stores all its keys and locks their storage as a whole (`LoadLocks.storeKeys`), and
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

    /// Returns the storage of the keys that a COPY has loaded for the index of a key, if any.
    public @Nullable Integer storageFor(byte[] key) {
        return loaded.isEmpty() ? null : loaded.get(ByteBuffer.wrap(key).getInt(1));
    }

    /// Returns a lock on the prefix of a storage's keys, which is no key of a row.
    public static LockRequest lockOf(int storage, RowLockMode strength) {
        var prefix = ByteBuffer.allocate(PREFIX_BYTES).put(Keyspace.TABLE).putInt(storage);
        return new LockRequest(Key.wrap(prefix.array()), strength.mode());
    }
}
