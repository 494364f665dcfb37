package dev.mainstay.statemachine.mvcc;

import dev.mainstay.statemachine.storage.ByteReader;
import dev.mainstay.statemachine.storage.ColumnFamily;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// The records of [definitions][Keyspace#isDefinition] that were read, for all states from one
/// change of a definition to the next: those hold the same ones. A change begins a new object, so
/// nothing in here ever becomes stale. Any thread.
public final class DefinitionCache {

    private static final int KEPT_MAX = 4_000;
    // Larger ones are rare, and cost more to keep than to read.
    private static final int BYTES_MAX = 8 << 10;
    private static final byte[] ABSENT = {};

    private final Map<Key, byte[]> known = new ConcurrentHashMap<>();

    /// A record as it is stored, or null.
    ///
    /// @param state one of those that these definitions belong to
    public byte @Nullable [] get(byte[] key, ByteReader state) {
        var stored = Key.wrap(key);
        var found = known.get(stored);
        if (found != null) {
            return found.length == 0 ? null : found;
        }
        var read = state.get(ColumnFamily.CURRENT, key);
        keep(Key.copyOf(key), read);
        return read;
    }

    /// Null if it was not read yet, empty if there is none.
    public byte @Nullable [] find(byte[] key) {
        return known.get(Key.wrap(key));
    }

    /// @param read from a state that these definitions belong to
    public void keep(Key key, byte @Nullable [] read) {
        if ((read == null || read.length <= BYTES_MAX) && known.size() < KEPT_MAX) {
            known.put(key, read == null ? ABSENT : read);
        }
    }
}
