package dev.mainstay.statemachine.apply;

import dev.mainstay.statemachine.mvcc.Key;
import dev.mainstay.statemachine.mvcc.KeyRange;
import dev.mainstay.statemachine.mvcc.Keyspace;
import dev.mainstay.statemachine.mvcc.StateReader;
import dev.mainstay.statemachine.mvcc.Version;
import dev.mainstay.statemachine.mvcc.VersionRecords;
import dev.mainstay.statemachine.storage.ByteStore;
import dev.mainstay.statemachine.tuning.Thresholds;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Caches the newest versions of recently used keys. Apply thread only.
///
/// Every write reads the version that it supersedes, and reading it from the store costs about as
/// much as the write. Only [Transition] writes these rows, so the cache always matches the store: a
/// write enters the cache after its batch is written, and is dropped if the batch fails.
final class VersionCache {

    private static final long BYTES_MAX = Thresholds.of(8 << 20, 2 << 10);
    // Larger values cost more to cache than to read.
    private static final int VALUE_BYTES_MAX = Thresholds.of(4 << 10, 64);
    private static final long OVERHEAD = 160;

    private record Written(Key key, @Nullable Version version) {}

    private final StateReader stored;
    private final boolean isBypassed;
    private final List<Written> written = new ArrayList<>();

    /// The newer of two generations, which wins if a key is in both. An LRU list would cost more
    /// than it saves, since each access would also update the neighbours in the list.
    private Map<Key, Version> newer = new LinkedHashMap<>();

    private Map<Key, Version> older = new LinkedHashMap<>();

    /// The size of [#newer].
    private long bytes;

    VersionCache(StateReader stored, boolean isBypassed) {
        this.stored = stored;
        this.isBypassed = isBypassed;
    }

    /// Returns the stored version, ignoring the writes of the current entry.
    @Nullable Version get(Key key) {
        var known = newer.get(key);
        if (known != null) {
            return known;
        }
        var version = older.get(key);
        if (version == null) {
            version = stored.get(key);
        }
        if (version != null) {
            cache(key, version);
        }
        return version;
    }

    /// Notes that the current batch writes this version, or deletes the key.
    void write(Key key, @Nullable Version version) {
        written.add(new Written(key, version));
    }

    /// Moves the noted writes into the cache, after the batch was written.
    void settle() {
        for (var write : written) {
            if (write.version == null) {
                evict(write.key);
            } else {
                cache(write.key, write.version);
            }
        }
        written.clear();
    }

    /// Drops the noted writes, because the batch was not written.
    void discard() {
        written.clear();
    }

    private void cache(Key key, Version version) {
        if (isBypassed
                || version.value().length > VALUE_BYTES_MAX
                || isSmallRow(key, version.value())) {
            evict(key);
            return;
        }
        var before = newer.put(key, version);
        bytes += size(key, version) - (before == null ? 0 : size(key, before));
        if (bytes > BYTES_MAX / 2) {
            older = newer;
            newer = new LinkedHashMap<>();
            bytes = 0;
        }
    }

    /// Returns whether this is a SQL row that the byte store caches. Sessions and [Preloads] put it
    /// there, and a second copy would only burden the JVM's collector.
    static boolean isSmallRow(Key key, byte[] value) {
        return Keyspace.isSql(key.bytes())
                && key.length() + VersionRecords.SQL_HEADER + value.length
                        <= ByteStore.CACHED_ROW_BYTES_MAX;
    }

    /// Empties the cache, because a large commit may have changed any key.
    void clear() {
        newer = new LinkedHashMap<>();
        older = new LinkedHashMap<>();
        bytes = 0;
    }

    void evict(KeyRange range) {
        Stream.of(newer, older)
                .flatMap(known -> known.keySet().stream())
                .filter(range::contains)
                .toList()
                .forEach(this::evict);
    }

    private void evict(Key key) {
        var before = newer.remove(key);
        bytes -= before == null ? 0 : size(key, before);
        older.remove(key);
    }

    private static long size(Key key, Version version) {
        return OVERHEAD + key.bytes().length + version.value().length;
    }
}
