package dev.mainstay.statemachine.apply;

import dev.mainstay.statemachine.mvcc.Key;
import dev.mainstay.statemachine.mvcc.KeyRange;
import dev.mainstay.statemachine.mvcc.StateReader;
import dev.mainstay.statemachine.mvcc.Version;
import dev.mainstay.statemachine.mvcc.VersionRecords;
import dev.mainstay.statemachine.storage.ColumnFamily;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The newest versions of keys, those used last in memory. Apply thread.
///
/// Every write reads the version that it supersedes, and reading it from the store costs about as
/// much as writing the new one. Nothing but the transition writes these rows, so what is here is
/// what is stored: a write is taken in when its batch is written, and forgotten if it was not.
final class NewestVersions {

    private static final long BYTES_MAX = 8 << 20;
    // Larger ones cost more to keep than to read.
    private static final int VALUE_BYTES_MAX = 4 << 10;
    private static final long OVERHEAD = 160;

    private record Written(Key key, @Nullable Version version) {}

    private final StateReader stored;
    private final List<Written> written = new ArrayList<>();

    /// Versions are kept in two generations. This one has what was used since it was begun, and it
    /// counts if a key is in both. A list in order of use would cost more than it saves: each use
    /// would change its neighbours in the list too.
    private Map<Key, Version> newer = new LinkedHashMap<>();

    private Map<Key, Version> older = new LinkedHashMap<>();

    /// Of [#newer].
    private long bytes;

    /// Keys that the entry under way names and the store does not have.
    private final Set<Key> absent = new HashSet<>();

    NewestVersions(StateReader stored) {
        this.stored = stored;
    }

    /// What is stored, without what the entry under way has written.
    @Nullable Version get(Key key) {
        var known = newer.get(key);
        if (known != null) {
            return known;
        }
        var version = older.get(key);
        if (version == null && !absent.contains(key)) {
            version = stored.get(key);
        }
        if (version != null) {
            keep(key, version);
        }
        return version;
    }

    /// Whether reading ahead pays. It costs as much as the reads themselves, and saves only waits
    /// for the disk.
    boolean isWaitingForDisk() {
        return stored.rows().isWaitingForDisk();
    }

    /// Reads what an entry names side by side where it lies on disk: one after the other, the entry
    /// would wait as often as it has keys.
    void readAhead(NamedKeys named) {
        var onDisk = new ArrayList<byte[]>();
        for (var key : named.keys()) {
            if (!newer.containsKey(key) && !older.containsKey(key)) {
                var row = stored.rows().peek(ColumnFamily.CURRENT, key.bytes());
                if (row == null) {
                    onDisk.add(key.bytes());
                } else if (row.value() == null) {
                    absent.add(key);
                } else {
                    keep(key, VersionRecords.version(key.bytes(), row.value()));
                }
            }
        }
        if (onDisk.size() + named.ranges().size() > 1) {
            var spans = named.ranges().stream().map(KeyRange::span).toList();
            stored.rows().readAhead(ColumnFamily.CURRENT, onDisk, spans);
        }
    }

    /// The batch under way writes this version, or deletes the key.
    void write(Key key, @Nullable Version version) {
        written.add(new Written(key, version));
    }

    /// The batch was written.
    void settle() {
        for (var write : written) {
            if (write.version == null) {
                forget(write.key);
            } else {
                keep(write.key, write.version);
            }
        }
        written.clear();
        absent.clear();
    }

    /// The batch was not written.
    void discard() {
        written.clear();
        absent.clear();
    }

    private void keep(Key key, Version version) {
        if (version.value().length > VALUE_BYTES_MAX) {
            forget(key);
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

    void forget(KeyRange range) {
        Stream.of(newer, older)
                .flatMap(known -> known.keySet().stream())
                .filter(range::contains)
                .toList()
                .forEach(this::forget);
    }

    private void forget(Key key) {
        var before = newer.remove(key);
        bytes -= before == null ? 0 : size(key, before);
        older.remove(key);
    }

    private static long size(Key key, Version version) {
        return OVERHEAD + key.bytes().length + version.value().length;
    }
}
