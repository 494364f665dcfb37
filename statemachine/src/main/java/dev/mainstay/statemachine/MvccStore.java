package dev.mainstay.statemachine;

import dev.mainstay.statemachine.apply.Applied;
import dev.mainstay.statemachine.apply.Outcomes;
import dev.mainstay.statemachine.apply.Transition;
import dev.mainstay.statemachine.command.Result;
import dev.mainstay.statemachine.command.TxnId;
import dev.mainstay.statemachine.command.Verdict;
import dev.mainstay.statemachine.feed.ChangeFeed;
import dev.mainstay.statemachine.mvcc.DefinitionCache;
import dev.mainstay.statemachine.mvcc.Garbage;
import dev.mainstay.statemachine.mvcc.Key;
import dev.mainstay.statemachine.mvcc.KeyRange;
import dev.mainstay.statemachine.mvcc.Keyspace;
import dev.mainstay.statemachine.mvcc.MetaRows;
import dev.mainstay.statemachine.mvcc.OpenState;
import dev.mainstay.statemachine.mvcc.Position;
import dev.mainstay.statemachine.mvcc.ReadView;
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

/// A store over an ordered byte store. Every change of state is one atomic batch that carries its
/// own [StateMetadata], so whatever state is found after a crash says itself how far it is.
public final class MvccStore implements Store {

    private final ByteStore bytes;
    private final ChangeFeed feed;
    private final StoreSettings settings;
    private final LeaseListener leases;
    private final StateReader newest;
    private final Transition transition;
    private final ByteBatch batch;

    /// Volatile: readers on other threads take it together with what they read, see [#turns].
    private volatile StateMetadata marks;

    /// Volatile, and taken together with what is read, like [#marks].
    private volatile DefinitionCache definitions = new DefinitionCache();

    /// Odd while a batch is being written. A reader that finds the same even number before and
    /// after has read one state, and [#marks] belong to it. Written by the apply thread alone.
    private volatile long turns;

    /// A state that somebody has opened since the last batch, for others who read it too.
    private final AtomicReference<@Nullable Opened> opened = new AtomicReference<>();

    /// Volatile: read by whoever opens a state.
    private volatile boolean isClosed;

    /// Volatile: read by others. Written under the monitor of this.
    private volatile Position durable;

    /// Written by the apply thread only.
    private volatile long settingChanges;

    /// Keys that the last entry changed: garbage is made as fast. Apply thread.
    private int changedKeys;

    /// The state after [#turns] had this value.
    private record Opened(long turn, OpenState state) {}

    private MvccStore(
            ByteStore bytes, ChangeFeed feed, StoreSettings settings, LeaseListener leases) {
        this.leases = leases;
        this.bytes = bytes;
        this.feed = feed;
        this.settings = settings;
        newest = new StateReader(bytes);
        transition = new Transition(bytes);
        batch = bytes.newBatch();
        marks = newest.marks();
        durable = marks.position();
    }

    /// The state that lies in `bytes`, of which the new store is the owner; `feed` goes on from it.
    public static MvccStore open(ByteStore bytes, ChangeFeed feed, StoreSettings settings) {
        return open(bytes, feed, settings, LeaseListener.NONE);
    }

    /// As above; `leases` hears of leases that begin and end from now on.
    public static MvccStore open(
            ByteStore bytes, ChangeFeed feed, StoreSettings settings, LeaseListener leases) {
        var store = new MvccStore(bytes, feed, settings, leases);
        var marks = store.marks;
        feed.attach(
                new StoredChanges(store::openSnapshotView),
                marks.position().revision(),
                marks.floors().kv());
        return store;
    }

    @Override
    public List<Result> apply(
            long index,
            long term,
            long leaderMicros,
            List<ByteBuffer> commands,
            Predicate<TxnId> isAwaited) {
        var before = marks;
        if (index <= before.position().index()) {
            return List.of();
        }
        assert term >= before.position().term() : "term went back to " + term + ": " + before;
        var header = new Transition.Header(index, term, leaderMicros);
        Applied applied;
        boolean isWritten = false;
        try {
            applied = transition.apply(before, header, commands, isAwaited, batch);
            write(applied.marks(), applied.changesDefinitions());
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
        changedKeys = 0;
        for (var revised : applied.revised()) {
            changedKeys += revised.changes().size();
        }
        feed.publish(applied.revised(), applied.marks().floors().kv());
        applied.leases().forEach(this::tell);
        return applied.results();
    }

    private void tell(long lease, long seconds) {
        if (seconds == Applied.ENDED) {
            leases.ended(lease);
        } else {
            leases.granted(lease, seconds);
        }
    }

    @Override
    public void advance(long index, long term) {
        var now = marks.position();
        if (index > now.index()) {
            var position = new Position(index, term, now.revision(), now.lsn(), now.micros());
            writeMarks(marks.withPosition(position));
        }
    }

    @Override
    public Position position() {
        return marks.position();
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
        var position = marks.position();
        bytes.flush();
        return nowDurable(position);
    }

    @Override
    public ReadView openReadView() {
        return openSnapshotView();
    }

    @Override
    public byte @Nullable [] record(byte[] key) {
        if (!Keyspace.isDefinition(key)) {
            return bytes.get(ColumnFamily.CURRENT, key);
        }
        long before = turns;
        var present = definitions;
        var known = present.find(key);
        boolean isSame = (before & 1) == 0;
        if (known != null && isSame && turns == before) {
            return known.length == 0 ? null : known;
        }
        var read = bytes.get(ColumnFamily.CURRENT, key);
        if (isSame && turns == before) {
            present.keep(Key.copyOf(key), read);
        }
        return read;
    }

    @Override
    public boolean hasLasted(byte[] key, long revision) {
        var stored = Key.wrap(key);
        if (newest.hasLasted(stored, revision)) {
            return true;
        }
        // Looked at last: a floor rises before anything below it is deleted.
        var floors = marks.floors();
        return revision < (Keyspace.isKv(stored) ? floors.kv() : floors.history());
    }

    @Override
    public long sizeOf(byte[] from, byte[] to) {
        return bytes.sizeOf(ColumnFamily.CURRENT, from, to);
    }

    @Override
    public void spaceIsShort(boolean isShort) {
        bytes.spaceIsShort(isShort);
    }

    @Override
    public void readAhead(List<KeyRange> ranges) {
        ranges.forEach(range -> bytes.readAhead(ColumnFamily.CURRENT, range.span()));
    }

    @Override
    public void roomToMerge(long size) {
        bytes.roomToMerge(size);
    }

    @Override
    public @Nullable Verdict verdict(TxnId id) {
        try (var rows = bytes.openSnapshot()) {
            return Outcomes.stored(rows, id, marks.floors().outcome());
        }
    }

    /// Two tries without a snapshot: only a batch written meanwhile makes one fail.
    @Override
    public PointRead get(Key key) {
        for (int tries = 0; tries < 2; tries++) {
            long before = turns;
            var version = newest.get(key);
            var revision = marks.position().revision();
            if ((before & 1) == 0 && turns == before) {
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
            long before = turns;
            var row = bytes.peek(ColumnFamily.CURRENT, key.bytes());
            var revision = marks.position().revision();
            if (row == null) {
                return null;
            }
            if ((before & 1) == 0 && turns == before) {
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

    private static @Nullable Version version(Key key, Peeked row) {
        return row.value() == null ? null : VersionRecords.version(key.bytes(), row.value());
    }

    @Override
    public Digest digest() {
        return Digests.kept(marks);
    }

    @Override
    public Digest recomputeDigest() {
        try (var view = openSnapshotView()) {
            return Digests.computed(view);
        }
    }

    @Override
    public int hashKv(ReadView view, long revision) {
        return Digests.hashKv(view, revision);
    }

    /// Exact when called on the apply thread; else the image may be further than it says.
    @Override
    public Position writeCheckpoint(Path directory) {
        var position = marks.position();
        bytes.checkpoint(directory);
        return nowDurable(position);
    }

    @Override
    public boolean collectGarbage() {
        var garbage = new Garbage(bytes, marks, settings.garbagePieceRows() + changedKeys);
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
        return new Garbage(bytes, marks, settings.garbagePieceRows()).isDue();
    }

    @Override
    public long revisionAt(long micros) {
        try (var view = openSnapshotView()) {
            return view.revisionAt(micros);
        }
    }

    @Override
    public Map<String, Long> gauges() {
        var now = marks;
        var gauges = new TreeMap<>(bytes.gauges());
        gauges.put("applied_index", now.position().index());
        gauges.put("revision", now.position().revision());
        gauges.put("lsn", now.position().lsn());
        gauges.put("durable_index", durable.index());
        gauges.put("history_bytes", historyBytes());
        gauges.put("history_floor", now.floors().history());
        gauges.put("kv_floor", now.floors().kv());
        gauges.put("outcome_floor", now.floors().outcome());
        gauges.put("recent_bound", now.recentBound());
        gauges.put("recent_keys", (long) transition.recentKeys());
        gauges.put("collected_kv_revision", now.cursors().kv());
        gauges.put("collected_revision", now.cursors().others());
        gauges.put("collected_outcome_revision", now.cursors().outcomes());
        gauges.put("feed_bytes", feed.memoryBytes());
        return gauges;
    }

    @Override
    public long recentBound() {
        return marks.recentBound();
    }

    @Override
    public long historyBytes() {
        var from = VersionRecords.endedAfter(marks.floors().history());
        return bytes.sizeOf(ColumnFamily.ENDED, from, VersionRecords.endedAfter(Long.MAX_VALUE));
    }

    @Override
    public long storedBytes() {
        return bytes.storedBytes();
    }

    @Override
    public void close() {
        batch.close();
        isClosed = true;
        keepOpen(null);
        bytes.close();
    }

    private void writeMarks(StateMetadata after) {
        try {
            batch.put(ColumnFamily.META, MetaRows.marks(), after.encode());
            write(after, false);
        } finally {
            batch.clear();
        }
    }

    private void write(StateMetadata after, boolean changesDefinitions) {
        long turn = turns | 1;
        turns = turn;
        bytes.write(batch);
        marks = after;
        if (changesDefinitions) {
            definitions = new DefinitionCache();
        }
        // Stays odd after a throw: nobody knows then whether the batch was written, and readers
        // take the marks out of their snapshot.
        turns = turn + 1;
        keepOpen(null);
    }

    private SnapshotView openSnapshotView() {
        long before = turns;
        var known = opened.get();
        var shared = known != null && known.turn == before ? known.state.view() : null;
        if (shared != null) {
            return shared;
        }
        var snapshot = bytes.openSnapshot();
        var now = marks;
        var present = definitions;
        boolean isNewest = (before & 1) == 0 && turns == before;
        if (!isNewest) {
            now = new StateReader(snapshot).marks();
            present = new DefinitionCache();
        }
        var state = new OpenState(snapshot, now, present);
        var view = Objects.requireNonNull(state.view(), "it was just opened");
        if (isNewest) {
            keepOpen(new Opened(before, state));
        } else {
            state.leave();
        }
        return view;
    }

    /// Others may read this state, until it is no longer the newest.
    private void keepOpen(@Nullable Opened next) {
        var before = opened.getAndSet(next);
        if (before != null) {
            before.state.leave();
        }
        // Whoever closes the store may have looked before this was here.
        if (next != null && isClosed) {
            keepOpen(null);
        }
    }

    private synchronized Position nowDurable(Position position) {
        if (position.index() > durable.index()) {
            durable = position;
        }
        return position;
    }
}
