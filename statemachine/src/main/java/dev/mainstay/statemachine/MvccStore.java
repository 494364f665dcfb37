package dev.mainstay.statemachine;

import dev.mainstay.statemachine.apply.AppliedEntry;
import dev.mainstay.statemachine.apply.Preloads;
import dev.mainstay.statemachine.apply.Transition;
import dev.mainstay.statemachine.command.CommandResult;
import dev.mainstay.statemachine.command.TxnId;
import dev.mainstay.statemachine.command.Verdict;
import dev.mainstay.statemachine.feed.ChangeFeed;
import dev.mainstay.statemachine.mvcc.Forks;
import dev.mainstay.statemachine.mvcc.Garbage;
import dev.mainstay.statemachine.mvcc.IntentRows;
import dev.mainstay.statemachine.mvcc.IntentSet;
import dev.mainstay.statemachine.mvcc.Key;
import dev.mainstay.statemachine.mvcc.KeyRange;
import dev.mainstay.statemachine.mvcc.MalformedBytesException;
import dev.mainstay.statemachine.mvcc.MetaRows;
import dev.mainstay.statemachine.mvcc.Position;
import dev.mainstay.statemachine.mvcc.ReadView;
import dev.mainstay.statemachine.mvcc.StateMetadata;
import dev.mainstay.statemachine.mvcc.StateReader;
import dev.mainstay.statemachine.mvcc.VersionRecords;
import dev.mainstay.statemachine.storage.ByteBatch;
import dev.mainstay.statemachine.storage.ByteStore;
import dev.mainstay.statemachine.storage.ColumnFamily;
import dev.mainstay.statemachine.storage.Prefetcher;
import dev.mainstay.statemachine.storage.StorageFailure;
import dev.mainstay.support.CrashPoint;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.LongFunction;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The [Store] on top of a [ByteStore]: turns log entries and garbage collection into batches, and
/// knows which of them are durable. Every state change is one atomic batch that includes the new
/// [StateMetadata], so a state recovered after a crash records its own log position. Reads go
/// through [NewestState].
public final class MvccStore implements Store {

    private final ByteStore bytes;
    private final ChangeFeed feed;
    private final StoreSettings settings;
    private final LeaseListener leases;
    private final NewestState state;
    private final Prefetcher prefetcher;
    private final PrefetchWindow window;
    private final Transition transition;
    private final ByteBatch batch;

    /// Written under the monitor of this object, read by any thread.
    private volatile Position durable;

    /// Written by the apply thread only.
    private volatile long settingChanges;

    /// No later revision has moved a row. The apply thread raises it before it writes the batch.
    private volatile long lastMove;

    /// The records of the last entry. The next step of garbage collection deletes as many, and so
    /// keeps up. Apply thread only.
    private int writtenRecords;

    private MvccStore(
            ByteStore bytes, ChangeFeed feed, StoreSettings settings, LeaseListener leases) {
        this.leases = leases;
        this.bytes = bytes;
        this.feed = feed;
        this.settings = settings;
        state = new NewestState(bytes);
        prefetcher = new Prefetcher(bytes);
        window = new PrefetchWindow(prefetcher);
        transition = new Transition(prefetcher);
        batch = bytes.newBatch();
        durable = position();
        lastMove = durable.revision();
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
        var metadata = store.state.metadata();
        feed.attach(
                new StoreChangeSource(store.state::openView),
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
        var before = state.metadata();
        if (index <= before.position().index()) {
            return List.of();
        }
        assert term >= before.position().term() : "term went back to " + term + ": " + before;
        var header = new Transition.Header(index, term, leaderMicros);
        AppliedEntry applied;
        boolean isWritten = false;
        try {
            applied =
                    prefetcher.during(
                            () -> EntryReads.of(commands, before),
                            () -> transition.apply(before, header, commands, isAwaited, batch));
            if (applied.mayMoveRows()) {
                lastMove = applied.metadata().position().revision();
            }
            state.write(batch, applied.metadata(), applied.changesDefinitions());
            writtenRecords = batch.count();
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

        feed.publish(applied.revised(), applied.metadata().floors().kv());
        applied.leases().forEach(leases::changed);
        if (!before.large().sets().isEmpty()) {
            before.large().sets().forEach(this::reachFoldPoints);
        }
        return applied.results();
    }

    /// Reaches a crash point if the last entry has committed these intents, or folded some of them.
    private void reachFoldPoints(IntentSet before) {
        var point = before.isCommitted() ? CrashPoint.FOLD_PARTLY_DONE : CrashPoint.FOLD_DUE;
        if (!point.isArmed()) {
            return;
        }
        for (var now : state.metadata().large().committed()) {
            if (now.txn() == before.txn()
                    && !(before.isCommitted() && now.from().equals(before.from()))) {
                // Without a flush, the next start would not find this state.
                bytes.flush();
                point.reach();
            }
        }
    }

    @Override
    public void prefetch(LongFunction<@Nullable List<ByteBuffer>> log) {
        window.advance(state.metadata(), log);
    }

    @Override
    public void preload(List<ByteBuffer> commands, BooleanSupplier hasTime) {
        try {
            for (var command : commands) {
                for (var key : Preloads.of(command)) {
                    if (!hasTime.getAsBoolean() || !prefetcher.preload(key.bytes())) {
                        return;
                    }
                }
            }
        } catch (MalformedBytesException | StorageFailure | IllegalStateException _) {
            // The entry fails in its turn, or a checkpoint has replaced this store.
        }
    }

    @Override
    public void advance(long index, long term) {
        var now = position();
        if (index > now.index()) {
            var position = new Position(index, term, now.revision(), now.lsn(), now.micros());
            writeMetadata(state.metadata().withPosition(position));
        }
    }

    @Override
    public Position position() {
        return state.metadata().position();
    }

    @Override
    public Forks forks() {
        return Forks.decode(new StateReader(bytes).setting(Forks.SETTING));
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
        var position = position();
        bytes.flush();
        return markDurable(position);
    }

    @Override
    public ReadView openReadView() {
        return state.openView();
    }

    @Override
    public byte @Nullable [] record(byte[] key) {
        return state.record(key);
    }

    @Override
    public boolean mayHaveMovedRowsSince(long revision) {
        return lastMove > revision;
    }

    @Override
    public boolean hasExistedSince(byte[] key, long revision) {
        return state.hasExistedSince(key, revision);
    }

    @Override
    public long sizeOf(byte[] from, byte[] to) {
        long size = bytes.sizeOf(ColumnFamily.CURRENT, from, to);
        for (var set : state.metadata().large().committed()) {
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
        return transition.outcomes().findStored(bytes, id, state.metadata().floors().outcome());
    }

    @Override
    public PointRead get(Key key) {
        return state.get(key);
    }

    @Override
    public @Nullable PointRead getFromMemory(Key key) {
        return state.getFromMemory(key);
    }

    @Override
    public @Nullable List<Key> leaseKeysFromMemory(long lease, long bytesMax) {
        return state.leaseKeysFromMemory(lease, bytesMax);
    }

    @Override
    public Digest digest() {
        return Digests.fromSums(state.metadata());
    }

    @Override
    public Digest recomputeDigest(boolean isCached) {
        try (var view = state.openView()) {
            return Digests.recompute(view, isCached);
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
        var position = position();
        bytes.checkpoint(directory);
        return markDurable(position);
    }

    @Override
    public boolean collectGarbage() {
        var garbage =
                new Garbage(
                        prefetcher, state.metadata(), settings.garbagePieceRows() + writtenRecords);
        if (!garbage.isDue()) {
            return false;
        }
        try {
            var after = prefetcher.during(garbage::readPlan, () -> garbage.collect(batch));
            transition.forgetParts(after.floors().outcome(), batch);
            state.write(batch, after, false);
        } finally {
            batch.clear();
        }
        return isGarbageLeft();
    }

    @Override
    public boolean isGarbageLeft() {
        return new Garbage(bytes, state.metadata(), settings.garbagePieceRows()).isDue();
    }

    @Override
    public long revisionAt(long micros) {
        try (var view = state.openView()) {
            return view.revisionAt(micros);
        }
    }

    @Override
    public Map<String, Long> gauges() {
        var gauges = new TreeMap<>(bytes.gauges());
        gauges.putAll(state.metadata().gauges());
        gauges.put("durable_index", durable.index());
        gauges.put("history_bytes", historyBytes());
        gauges.put("recent_keys", (long) transition.recentKeys());
        gauges.put("feed_bytes", feed.memoryBytes());
        return gauges;
    }

    @Override
    public long recentBound() {
        return state.metadata().recentBound();
    }

    @Override
    public List<IntentSet> intentSets() {
        return state.metadata().large().sets();
    }

    @Override
    public long historyBytes() {
        return historyBytesUpTo(Long.MAX_VALUE);
    }

    @Override
    public long historyBytesUpTo(long revision) {
        long floor = state.metadata().floors().history();
        return revision <= floor
                ? 0
                : bytes.sizeOf(
                        ColumnFamily.ENDED,
                        VersionRecords.endedAfter(floor),
                        VersionRecords.endedAfter(revision));
    }

    @Override
    public void reclaimSpace() {
        bytes.reclaimSpace(VersionRecords.endedAfter(state.metadata().cursors().others()));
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
        prefetcher.close();
        state.close();
        bytes.close();
    }

    private void writeMetadata(StateMetadata after) {
        try {
            batch.put(ColumnFamily.META, MetaRows.metadata(), after.encode());
            state.write(batch, after, false);
        } finally {
            batch.clear();
        }
    }

    private synchronized Position markDurable(Position position) {
        if (position.index() > durable.index()) {
            durable = position;
        }
        return position;
    }
}
