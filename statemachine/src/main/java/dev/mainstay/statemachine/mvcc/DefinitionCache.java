package dev.mainstay.statemachine.mvcc;

import dev.mainstay.statemachine.storage.ByteReader;
import dev.mainstay.statemachine.storage.ColumnFamily;
import dev.mainstay.statemachine.tuning.Thresholds;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// Caches the stored records of [definitions][Keyspace#isDefinition]. One instance serves all
/// states between two changes of a definition. A change starts a new instance, so an entry never
/// becomes stale. Thread-safe.
public final class DefinitionCache {

    private static final int KEPT_MAX = Thresholds.of(4_000, 4);
    // Larger records are rare, and cost more to cache than to read.
    private static final int BYTES_MAX = 8 << 10;
    private static final byte[] ABSENT = {};

    private final Map<Key, byte[]> known = new ConcurrentHashMap<>();
    private final int keptMax;

    public DefinitionCache(ByteReader store) {
        keptMax = store.bypassesCaches() ? 0 : KEPT_MAX;
    }

    /// Returns the stored record, or null if there is none.
    ///
    /// @param state one of the states that this cache serves
    public byte @Nullable [] get(byte[] key, ByteReader state) {
        var stored = Key.wrap(key);
        var found = known.get(stored);
        if (found != null) {
            return found.length == 0 ? null : found;
        }
        var read = state.get(ColumnFamily.CURRENT, key);
        put(Key.copyOf(key), read);
        return read;
    }

    /// Returns the cached record, an empty array if the key is known to be absent, or null if it is
    /// not cached.
    public byte @Nullable [] find(byte[] key) {
        return known.get(Key.wrap(key));
    }

    /// Caches a record that was read from one of the states that this cache serves.
    public void put(Key key, byte @Nullable [] read) {
        if ((read == null || read.length <= BYTES_MAX) && known.size() < keptMax) {
            known.put(key, read == null ? ABSENT : read);
        }
    }
}
