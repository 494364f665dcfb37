package dev.mainstay.statemachine;

import dev.mainstay.statemachine.command.CommandResult;
import dev.mainstay.statemachine.command.TxnId;
import dev.mainstay.statemachine.command.Verdict;
import dev.mainstay.statemachine.mvcc.Forks;
import dev.mainstay.statemachine.mvcc.IntentSet;
import dev.mainstay.statemachine.mvcc.Key;
import dev.mainstay.statemachine.mvcc.KeyRange;
import dev.mainstay.statemachine.mvcc.Position;
import dev.mainstay.statemachine.mvcc.ReadView;
import dev.mainstay.statemachine.mvcc.Version;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.LongFunction;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// This member's copy of the replicated state: a multi-version key-value store with leases and
/// settings, like etcd's mvcc store.
///
/// Only the apply thread calls [#apply], [#advance], [#flush] and [#collectGarbage]. Any thread may
/// call the other methods.
public interface Store extends AutoCloseable {

    /// Applies all commands of one log entry in one atomic batch, then publishes the changes to the
    /// feed. An entry at or below the applied index is ignored, and yields an empty list.
    ///
    /// @param isAwaited whether a transaction's client waits on this member; only then are its
    ///   answers built
    /// @return one result per command, in order
    List<CommandResult> apply(
            long index,
            long term,
            long leaderMicros,
            List<ByteBuffer> commands,
            Predicate<TxnId> isAwaited);

    /// Starts reading what the entries after the next one will need, if apply waits for the disk.
    /// The apply thread calls this before each entry.
    ///
    /// @param log returns the commands at an index, or null if they are not at hand. It is called
    ///   only during this call, and a wrong answer changes no state
    default void prefetch(LongFunction<@Nullable List<ByteBuffer>> log) {}

    /// Reads the rows of a later entry into the cache while `hasTime` holds, so that the apply
    /// thread need not. Any thread. Changes no state, and throws nothing.
    default void preload(List<ByteBuffer> commands, BooleanSupplier hasTime) {}

    /// Moves the applied index to `index`, for log entries that hold no command.
    void advance(long index, long term);

    /// Returns the newest applied position that readers can see.
    Position position();

    /// Returns the gaps in the positions of the newest state.
    default Forks forks() {
        try (var view = openReadView()) {
            return Forks.of(view);
        }
    }

    /// Returns how many entries have changed a replicated setting since this store was opened.
    default long settingChanges() {
        return 0;
    }

    /// Returns the newest position known to be on disk.
    Position durable();

    /// Makes everything applied durable.
    Position flush();

    /// Opens a snapshot of the newest state. The caller closes it.
    ReadView openReadView();

    /// Returns the newest version of a key, and the revision of the state that was read. Never
    /// waits for a writer, but may wait for the disk.
    PointRead get(Key key);

    /// Like [#get], but returns null instead of waiting for the disk.
    @Nullable PointRead getFromMemory(Key key);

    /// Returns the keys attached to a lease, in order, up to a total of `bytesMax` bytes. Returns
    /// null instead of waiting for the disk; [ReadView#leaseKeys] waits.
    default @Nullable List<Key> leaseKeysFromMemory(long lease, long bytesMax) {
        return null;
    }

    /// Returns the newest stored record of a SQL key: an 8-byte revision, then the value. May wait
    /// for the disk.
    byte @Nullable [] record(byte[] key);

    /// Returns whether a SQL key that existed at `revision` has not been deleted since, as far as
    /// the retained history shows. Reads each version in between.
    default boolean hasExistedSince(byte[] key, long revision) {
        return true;
    }

    /// Returns false if no revision after this one has written a key of [CatalogPrefix#MOVED_ROW].
    default boolean mayHaveMovedRowsSince(long revision) {
        return true;
    }

    /// Estimates the bytes of the SQL keys `from <= key < to` without reading them. Returns 0 if
    /// there is no estimate.
    long sizeOf(byte[] from, byte[] to);

    /// Sets whether compaction must reclaim the space of deleted data soon, even at the cost of
    /// more work.
    default void setSpaceShort(boolean isShort) {}

    /// Loads the newest versions in `ranges` into the cache, as much as one command may touch.
    /// Waits for the disk.
    default void readAhead(List<KeyRange> ranges) {}

    /// Sets how much additional disk space compactions may use from now on.
    default void setCompactionSpace(long bytes) {}

    /// Returns the stored verdict of a transaction, or null if it is not yet applied or already
    /// forgotten.
    @Nullable Verdict verdict(TxnId id);

    record PointRead(long revision, @Nullable Version version) {}

    Digest digest();

    /// Recomputes the digest by scanning the whole state, instead of using the running sums. Slow.
    default Digest recomputeDigest() {
        return recomputeDigest(false);
    }

    /// @param isCached whether to scan as queries do, through the caches and the table files
    Digest recomputeDigest(boolean isCached);

    /// Returns etcd's HashKV as of `revision`, which must lie between the view's KV floor and its
    /// position. Any revision but the newest needs a slow scan.
    int hashKv(ReadView view, long revision);

    /// Writes a checkpoint into `directory`, which must not exist, and returns its position.
    Position writeCheckpoint(Path directory);

    /// Deletes a bounded amount of the data below the floors, and returns true if more may be left.
    /// The apply thread calls this between entries.
    boolean collectGarbage();

    /// Returns whether uncollected data may lie below the floors.
    boolean isGarbageLeft();

    /// Returns the newest revision committed at or before `micros`. The search reaches back as far
    /// as old versions or outcomes are kept.
    long revisionAt(long micros);

    /// Returns the highest revision to which the history floor of non-KV keys may rise now. Commits
    /// are validated against the changes after it.
    long recentBound();

    /// Returns the large transactions that have intents, committed or not.
    default List<IntentSet> intentSets() {
        return List.of();
    }

    /// Estimates the bytes of the old versions that are still readable.
    long historyBytes();

    /// Returns the part of [#historyBytes] that a history floor at this revision would free.
    default long historyBytesUpTo(long revision) {
        return 0;
    }

    /// Has a quiet store give back the disk space of deleted history and dropped rows. Call it
    /// every few seconds, from one thread at a time.
    default void reclaimSpace() {}

    /// Estimates the bytes of the whole state, in files and in memtables.
    long storedBytes();

    /// Returns how far compaction lags behind the writes: 0 while it keeps up, and 1 or more when
    /// bulk work must crawl so that no write stalls.
    default double pressure() {
        return 0;
    }

    /// Returns metrics by name. No decision may depend on them.
    Map<String, Long> gauges();

    @Override
    void close();
}
