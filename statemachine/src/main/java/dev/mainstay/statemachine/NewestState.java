package dev.mainstay.statemachine;

import dev.mainstay.statemachine.Store.PointRead;
import dev.mainstay.statemachine.mvcc.DefinitionCache;
import dev.mainstay.statemachine.mvcc.Key;
import dev.mainstay.statemachine.mvcc.Keyspace;
import dev.mainstay.statemachine.mvcc.SharedSnapshot;
import dev.mainstay.statemachine.mvcc.SnapshotView;
import dev.mainstay.statemachine.mvcc.StateMetadata;
import dev.mainstay.statemachine.mvcc.StateReader;
import dev.mainstay.statemachine.mvcc.Version;
import dev.mainstay.statemachine.mvcc.VersionRecords;
import dev.mainstay.statemachine.storage.ByteBatch;
import dev.mainstay.statemachine.storage.ByteReader.Peeked;
import dev.mainstay.statemachine.storage.ByteStore;
import dev.mainstay.statemachine.storage.ColumnFamily;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/// Lets any thread read the newest state without a lock while the apply thread replaces it.
///
/// A state is the rows of the [ByteStore], their [StateMetadata] and the cached definitions, which
/// cannot change in one step. So every batch goes through [#write], and a reader checks
/// [#writeSequence] to learn whether the parts that it has read belong together. If they may not,
/// the reader uses a snapshot, which has its own metadata.
final class NewestState {

    private final ByteStore bytes;
    private final StateReader newest;

    /// Written by the apply thread. Readers pair it with their data through [#writeSequence].
    private volatile StateMetadata metadata;

    /// Written by the apply thread, and paired with data like [#metadata].
    private volatile DefinitionCache definitions;

    /// A seqlock: odd while a batch is being written. A reader that sees the same even number
    /// before and after its read has read one state, which [#metadata] describes. Only the apply
    /// thread writes it.
    private volatile long writeSequence;

    /// The snapshot opened since the last batch, if any, which later readers share.
    private final AtomicReference<@Nullable CachedSnapshot> cachedSnapshot =
            new AtomicReference<>();

    /// Whether `current` may lack writes of committed transactions, so that SQL keys must be read
    /// through a view. The apply thread sets it before it writes such a state. So whatever a reader
    /// finds in `current` after seeing false was the newest record at some time during its read.
    private volatile boolean hasUnfolded;

    /// Set by [#close], and read by the threads that open snapshots.
    private volatile boolean isClosed;

    /// A snapshot that was taken while [#writeSequence] was `sequence`.
    private record CachedSnapshot(long sequence, SharedSnapshot state) {}

    NewestState(ByteStore bytes) {
        this.bytes = bytes;
        definitions = new DefinitionCache(bytes);
        newest = new StateReader(bytes);
        metadata = newest.metadata();
        hasUnfolded = !metadata.large().committed().isEmpty();
    }

    StateMetadata metadata() {
        return metadata;
    }

    /// Writes `batch`, which leads to the state that `after` describes. Apply thread only.
    void write(ByteBatch batch, StateMetadata after, boolean changesDefinitions) {
        long sequence = writeSequence | 1;
        writeSequence = sequence;
        boolean leavesUnfolded = !after.large().committed().isEmpty();
        if (leavesUnfolded) {
            hasUnfolded = true;
        }
        bytes.write(batch);
        metadata = after;
        hasUnfolded = leavesUnfolded;
        if (changesDefinitions) {
            definitions = new DefinitionCache(bytes);
        }
        // After an exception the sequence stays odd. The batch may or may not be written, so
        // readers take the metadata from their snapshot.
        writeSequence = sequence + 1;
        shareSnapshot(null);
    }

    byte @Nullable [] record(byte[] key) {
        if (hasUnfolded) {
            try (var view = openView()) {
                return view.record(key);
            }
        }
        if (!Keyspace.isDefinition(key)) {
            return bytes.get(ColumnFamily.CURRENT, key);
        }
        long before = writeSequence;
        var cache = definitions;
        var known = cache.find(key);
        boolean isSame = (before & 1) == 0;
        if (known != null && isSame && writeSequence == before) {
            return known.length == 0 ? null : known;
        }
        var read = bytes.get(ColumnFamily.CURRENT, key);
        if (isSame && !hasUnfolded && writeSequence == before) {
            cache.put(Key.copyOf(key), read);
        }
        return read;
    }

    boolean hasExistedSince(byte[] key, long revision) {
        var stored = Key.wrap(key);
        if (hasUnfolded) {
            try (var view = openView()) {
                if (view.reader().hasExistedSince(stored, revision)) {
                    return true;
                }
            }
        } else if (newest.hasExistedSince(stored, revision)) {
            return true;
        }
        // Read the floors last: a floor rises before anything below it is deleted.
        var floors = metadata.floors();
        return revision < (Keyspace.isKv(stored) ? floors.kv() : floors.history());
    }

    /// Tries twice without a snapshot. An attempt fails only if a batch is written during it.
    PointRead get(Key key) {
        for (int tries = 0; tries < 2; tries++) {
            long before = writeSequence;
            var version = newest.get(key);
            var revision = metadata.position().revision();
            if ((before & 1) == 0 && !mayBeUnfolded(key) && writeSequence == before) {
                return new PointRead(revision, version);
            }
        }
        try (var view = openView()) {
            return new PointRead(view.position().revision(), view.get(key));
        }
    }

    @Nullable PointRead getFromMemory(Key key) {
        for (int tries = 0; tries < 2; tries++) {
            long before = writeSequence;
            var row = bytes.peek(ColumnFamily.CURRENT, key.bytes());
            var revision = metadata.position().revision();
            if (row == null) {
                return null;
            }
            if ((before & 1) == 0 && !mayBeUnfolded(key) && writeSequence == before) {
                return new PointRead(revision, version(key, row));
            }
        }
        try (var view = openView()) {
            var row = view.reader().rows().peek(ColumnFamily.CURRENT, key.bytes());
            return row == null
                    ? null
                    : new PointRead(view.position().revision(), version(key, row));
        }
    }

    @Nullable List<Key> leaseKeysFromMemory(long lease, long bytesMax) {
        return newest.leaseKeysInMemory(lease, bytesMax);
    }

    private boolean mayBeUnfolded(Key key) {
        return hasUnfolded && Keyspace.isSql(key.bytes());
    }

    private static @Nullable Version version(Key key, Peeked row) {
        return row.value() == null ? null : VersionRecords.version(key.bytes(), row.value());
    }

    SnapshotView openView() {
        long before = writeSequence;
        var known = cachedSnapshot.get();
        var shared = known != null && known.sequence == before ? known.state.view() : null;
        if (shared != null) {
            return shared;
        }
        var snapshot = bytes.openSnapshot();
        var now = metadata;
        var cache = definitions;
        boolean isNewest = (before & 1) == 0 && writeSequence == before;
        if (!isNewest) {
            now = new StateReader(snapshot).metadata();
            cache = new DefinitionCache(bytes);
        }
        var state = new SharedSnapshot(snapshot, now, cache);
        var view = Objects.requireNonNull(state.view(), "it was just opened");
        if (isNewest) {
            shareSnapshot(new CachedSnapshot(before, state));
        } else {
            state.release();
        }
        return view;
    }

    /// Offers `next` to later readers, and releases the snapshot that was offered before.
    private void shareSnapshot(@Nullable CachedSnapshot next) {
        var before = cachedSnapshot.getAndSet(next);
        if (before != null) {
            before.state.release();
        }
        // A concurrent close may have run before `next` was set, and so missed it.
        if (next != null && isClosed) {
            shareSnapshot(null);
        }
    }

    /// Releases the shared snapshot. The caller then closes the [ByteStore].
    void close() {
        isClosed = true;
        shareSnapshot(null);
    }
}
