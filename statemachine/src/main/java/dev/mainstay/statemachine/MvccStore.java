package dev.mainstay.statemachine;

import dev.mainstay.statemachine.apply.AppliedEntry;
import dev.mainstay.statemachine.apply.Outcomes;
import dev.mainstay.statemachine.apply.Transition;
import dev.mainstay.statemachine.command.CommandResult;
import dev.mainstay.statemachine.command.TxnId;
import dev.mainstay.statemachine.command.Verdict;
import dev.mainstay.statemachine.feed.ChangeFeed;
import dev.mainstay.statemachine.mvcc.DefinitionCache;
import dev.mainstay.statemachine.mvcc.Garbage;
import dev.mainstay.statemachine.mvcc.IntentRows;
import dev.mainstay.statemachine.mvcc.IntentSet;
import dev.mainstay.statemachine.mvcc.Key;
import dev.mainstay.statemachine.mvcc.KeyRange;
import dev.mainstay.statemachine.mvcc.Keyspace;
import dev.mainstay.statemachine.mvcc.MetaRows;
import dev.mainstay.statemachine.mvcc.Position;
import dev.mainstay.statemachine.mvcc.ReadView;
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
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The [Store] on top of a [ByteStore]. Every state change is one atomic batch that includes the
/// new [StateMetadata], so a state recovered after a crash records its own log position.
public final class MvccStore implements Store {

    private final ByteStore bytes;
    private final ChangeFeed feed;
    private final StoreSettings settings;
    private final LeaseListener leases;
    private final StateReader newest;
    private final Transition transition;
    private final ByteBatch batch;

    /// Written by the apply thread. Readers pair it with their data through [#writeSequence].
    private volatile StateMetadata metadata;

    /// Written by the apply thread, and paired with data like [#metadata].
    private volatile DefinitionCache definitions = new DefinitionCache();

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

    /// Written under the monitor of this object, read by any thread.
    private volatile Position durable;

    /// Written by the apply thread only.
    private volatile long settingChanges;

    /// No later revision has moved a row. The apply thread raises it before it writes the batch.
    private volatile long lastMove;

    /// The keys that the last entry changed, which pace garbage collection. Apply thread only.
    private int changedKeys;

    /// A snapshot that was taken while [#writeSequence] was `sequence`.
    private record CachedSnapshot(long sequence, SharedSnapshot state) {}

    private MvccStore(
            ByteStore bytes, ChangeFeed feed, StoreSettings settings, LeaseListener leases) {
        this.leases = leases;
        this.bytes = bytes;
        this.feed = feed;
        this.settings = settings;
        newest = new StateReader(bytes);
        transition = new Transition(bytes);
        batch = bytes.newBatch();
        metadata = newest.metadata();
        durable = metadata.position();
        lastMove = durable.revision();
        hasUnfolded = !metadata.large().committed().isEmpty();
    }

    /// Opens the state stored in `bytes` and takes ownership of `bytes`. The `feed` continues from
    /// that state.
    public static MvccStore open(ByteStore bytes, ChangeFeed feed, StoreSettings settings) {
        return open(bytes, feed, settings, LeaseListener.NONE);
    }

    /// Opens the state stored in `bytes`, and notifies `leases` of every later grant and end of a
    /// lease.
    public static MvccStore open(
            ByteStore bytes, ChangeFeed feed, StoreSettings settings, LeaseListener leases) {
        var store = new MvccStore(bytes, feed, settings, leases);
        var metadata = store.metadata;
        feed.attach(
                new StoreChangeSource(store::openSnapshotView),
                metadata.position().revision(),
                metadata.floors().kv());
        return store;
    }

    @Override
    public List<CommandResult> apply(
            long index,
            long term,
            long leaderMicros,
            List<ByteBuffer> commands,
            Predicate<TxnId> isAwaited) {
        var before = metadata;
        if (index <= before.position().index()) {
            return List.of();
        }
        assert term >= before.position().term() : "term went back to " + term + ": " + before;
        var header = new Transition.Header(index, term, leaderMicros);
        AppliedEntry applied;
        boolean isWritten = false;
        try {
            applied = transition.apply(before, header, commands, isAwaited, batch);
            if (applied.mayMoveRows()) {
                lastMove = applied.metadata().position().revision();
            }
            write(applied.metadata(), applied.changesDefinitions());
            isWritten = true;
        } finally {
            batch.clear();
            if (!isWritten) {
                transition.discard();
            }
        }
        transition.settle(applied);
        if (applied.changesSettings()) {
            long changes = settingChanges + 1;
            settingChanges = changes;
        }
        changedKeys = applied.changedKeys();
        feed.publish(applied.revised(), applied.metadata().floors().kv());
        applied.leases().forEach(leases::changed);
        return applied.results();
    }

    @Override
    public void advance(long index, long term) {
        var now = metadata.position();
        if (index > now.index()) {
            var position = new Position(index, term, now.revision(), now.lsn(), now.micros());
            writeMetadata(metadata.withPosition(position));
        }
    }

    @Override
    public Position position() {
        return metadata.position();
    }

    @Override
    public long settingChanges() {
        return settingChanges;
    }

    @Override
    public Position durable() {
        return durable;
    }

    @Override
    public Position flush() {
        var position = metadata.position();
        bytes.flush();
        return markDurable(position);
    }

    @Override
    public ReadView openReadView() {
        return openSnapshotView();
    }

    @Override
    public byte @Nullable [] record(byte[] key) {
        if (hasUnfolded) {
            try (var view = openSnapshotView()) {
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

    @Override
    public boolean mayHaveMovedRowsSince(long revision) {
        return lastMove > revision;
    }

    @Override
    public boolean hasExistedSince(byte[] key, long revision) {
        var stored = Key.wrap(key);
        if (hasUnfolded) {
            try (var view = openSnapshotView()) {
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

    @Override
    public long sizeOf(byte[] from, byte[] to) {
        long size = bytes.sizeOf(ColumnFamily.CURRENT, from, to);
        for (var set : metadata.large().committed()) {
            size =
                    Math.max(
                            size,
                            IntentRows.sizeOf(
                                    bytes, set, new KeyRange(Key.wrap(from), Key.wrap(to))));
        }
        return size;
    }

    @Override
    public void setSpaceShort(boolean isShort) {
        bytes.setSpaceShort(isShort);
    }

    @Override
    public void readAhead(List<KeyRange> ranges) {
        ranges.forEach(range -> bytes.readAhead(ColumnFamily.CURRENT, range.span()));
    }

    @Override
    public void setCompactionSpace(long size) {
        bytes.setCompactionSpace(size);
    }

    @Override
    public @Nullable Verdict verdict(TxnId id) {
        try (var rows = bytes.openSnapshot()) {
            return Outcomes.stored(rows, id, metadata.floors().outcome());
        }
    }

    /// Tries twice without a snapshot. An attempt fails only if a batch is written during it.
    @Override
    public PointRead get(Key key) {
        for (int tries = 0; tries < 2; tries++) {
            long before = writeSequence;
            var version = newest.get(key);
            var revision = metadata.position().revision();
            if ((before & 1) == 0 && !mayBeUnfolded(key) && writeSequence == before) {
                return new PointRead(revision, version);
            }
        }
        try (var view = openSnapshotView()) {
            return new PointRead(view.position().revision(), view.get(key));
        }
    }

    @Override
    public @Nullable PointRead getFromMemory(Key key) {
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
        try (var view = openSnapshotView()) {
            var row = view.reader().rows().peek(ColumnFamily.CURRENT, key.bytes());
            return row == null
                    ? null
                    : new PointRead(view.position().revision(), version(key, row));
        }
    }

    @Override
    public @Nullable List<Key> leaseKeysFromMemory(long lease, long bytesMax) {
        return newest.leaseKeysInMemory(lease, bytesMax);
    }

    private boolean mayBeUnfolded(Key key) {
        return hasUnfolded && Keyspace.isSql(key.bytes());
    }

    private static @Nullable Version version(Key key, Peeked row) {
        return row.value() == null ? null : VersionRecords.version(key.bytes(), row.value());
    }

    @Override
    public Digest digest() {
        return Digests.fromSums(metadata);
    }

    @Override
    public Digest recomputeDigest() {
        try (var view = openSnapshotView()) {
            return Digests.recompute(view);
        }
    }

    @Override
    public int hashKv(ReadView view, long revision) {
        return Digests.hashKv(view, revision);
    }

    /// Returns the exact position only on the apply thread. On another thread the checkpoint may be
    /// ahead of the returned position.
    @Override
    public Position writeCheckpoint(Path directory) {
        var position = metadata.position();
        bytes.checkpoint(directory);
        return markDurable(position);
    }

    @Override
    public boolean collectGarbage() {
        var garbage = new Garbage(bytes, metadata, settings.garbagePieceRows() + changedKeys);
        if (!garbage.isDue()) {
            return false;
        }
        try {
            var after = garbage.collect(batch);
            transition.forgetParts(after.floors().outcome(), batch);
            write(after, false);
        } finally {
            batch.clear();
        }
        return isGarbageLeft();
    }

    @Override
    public boolean isGarbageLeft() {
        return new Garbage(bytes, metadata, settings.garbagePieceRows()).isDue();
    }

    @Override
    public long revisionAt(long micros) {
        try (var view = openSnapshotView()) {
            return view.revisionAt(micros);
        }
    }

    @Override
    public Map<String, Long> gauges() {
        var gauges = new TreeMap<>(bytes.gauges());
        gauges.putAll(metadata.gauges());
        gauges.put("durable_index", durable.index());
        gauges.put("history_bytes", historyBytes());
        gauges.put("recent_keys", (long) transition.recentKeys());
        gauges.put("feed_bytes", feed.memoryBytes());
        return gauges;
    }

    @Override
    public long recentBound() {
        return metadata.recentBound();
    }

    @Override
    public List<IntentSet> intentSets() {
        return metadata.large().sets();
    }

    @Override
    public long historyBytes() {
        var from = VersionRecords.endedAfter(metadata.floors().history());
        return bytes.sizeOf(ColumnFamily.ENDED, from, VersionRecords.endedAfter(Long.MAX_VALUE));
    }

    @Override
    public double pressure() {
        return bytes.pressure();
    }

    @Override
    public long storedBytes() {
        return bytes.storedBytes();
    }

    @Override
    public void close() {
        batch.close();
        isClosed = true;
        shareSnapshot(null);
        bytes.close();
    }

    private void writeMetadata(StateMetadata after) {
        try {
            batch.put(ColumnFamily.META, MetaRows.metadata(), after.encode());
            write(after, false);
        } finally {
            batch.clear();
        }
    }

    private void write(StateMetadata after, boolean changesDefinitions) {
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
            definitions = new DefinitionCache();
        }
        // After an exception the sequence stays odd. The batch may or may not be written, so
        // readers take the metadata from their snapshot.
        writeSequence = sequence + 1;
        shareSnapshot(null);
    }

    private SnapshotView openSnapshotView() {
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
            cache = new DefinitionCache();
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

    private synchronized Position markDurable(Position position) {
        if (position.index() > durable.index()) {
            durable = position;
        }
        return position;
    }
}
