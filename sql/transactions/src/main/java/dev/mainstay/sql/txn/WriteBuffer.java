package dev.mainstay.sql.txn;

import dev.mainstay.sql.memory.NodeHeap;
import dev.mainstay.sql.spill.SpillCursor;
import dev.mainstay.sql.spill.SpillMap;
import dev.mainstay.sql.spill.TempDirectory;
import dev.mainstay.sql.spill.Version;
import dev.mainstay.statemachine.command.Command.Write;
import dev.mainstay.statemachine.mvcc.Key;
import dev.mainstay.statemachine.mvcc.KeyRange;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/// The uncommitted writes of a transaction, on the heap up to a limit and then in temporary files.
/// Supports savepoints. Not thread-safe.
///
/// Every write is a [Version] of its key, whose value is null for a deletion. Its tag names the
/// command that wrote it, and the nesting depth of function and trigger calls at the write.
final class WriteBuffer {

    private static final int DEPTH_BITS = 14;
    private static final int DEPTH_MAX = (1 << DEPTH_BITS) - 1;

    private final SpillMap versions;

    /// The ranges that [#firstWritesOnHeap] leaves out; see [#pin].
    private final List<KeyRange> pinned = new ArrayList<>(0);

    /// @param heapLimit the bytes on the heap at which the buffer is full
    WriteBuffer(TempDirectory temp, long heapLimit) {
        versions = new SpillMap(heapLimit, temp);
    }

    /// Adds a write. The caller spills the buffer when it is full.
    void write(byte[] key, byte @Nullable [] value, int command, int depth) {
        versions.add(key, (long) command << DEPTH_BITS | Math.min(depth, DEPTH_MAX), value);
    }

    boolean contains(byte[] key) {
        return versions.findTag(key, SpillMap.NEWEST) != SpillMap.NO_TAG;
    }

    @Nullable Version newest(byte[] key) {
        return versions.find(key, SpillMap.NEWEST);
    }

    /// Returns the value of the version before the newest, or null.
    byte @Nullable [] replaced(byte[] key) {
        int[] seen = {0};
        var version = versions.find(key, _ -> ++seen[0] > 1);
        return version == null ? null : version.value();
    }

    /// Returns the newest version written before `command`, or null.
    @Nullable Version seenBy(byte[] key, int command) {
        return versions.isEmpty() ? null : versions.find(key, writtenBefore(command));
    }

    /// Returns a test for the tags of the versions that `command` sees.
    static LongPredicate writtenBefore(int command) {
        return tag -> command(tag) < command;
    }

    /// Returns the command that wrote the newest version; −1 for none.
    int newestCommand(byte[] key) {
        return command(versions.findTag(key, SpillMap.NEWEST));
    }

    /// Returns the depth of the newest version; −1 for none.
    int newestDepth(byte[] key) {
        long tag = versions.findTag(key, SpillMap.NEWEST);
        return tag == SpillMap.NO_TAG ? -1 : depth(tag);
    }

    /// Returns the depth of the oldest version that `command` or a later command wrote; −1 for
    /// none.
    int firstDepthSince(byte[] key, int command) {
        int[] first = {-1};
        versions.findTag(
                key,
                tag -> {
                    first[0] = command(tag) >= command ? depth(tag) : first[0];
                    return command(tag) < command;
                });
        return first[0];
    }

    private static int command(long tag) {
        return (int) (tag >> DEPTH_BITS);
    }

    private static int depth(long tag) {
        return (int) tag & DEPTH_MAX;
    }

    SpillCursor cursor(byte[] from, byte @Nullable [] to, boolean isDescending) {
        return versions.cursor(from, to, isDescending);
    }

    /// Returns the newest version of each key `from <= key < to` as a write for the log, in
    /// ascending order.
    Iterator<Write> writes(byte[] from, byte @Nullable [] to) {
        var cursor = cursor(from, to, false);
        return cursor.iterator(key -> {
            var newest = cursor.take(key, SpillMap.NEWEST);
            return newest == null ? null : asWrite(key, newest);
        });
    }

    private static Write asWrite(byte[] key, Version version) {
        var value = version.value();
        return value == null
                ? new Write.Delete(Key.wrap(key))
                : new Write.Put(Key.wrap(key), value);
    }

    /// Returns all writes for the log, in ascending order.
    List<Write> allWrites() {
        // The writes are copied on their way to the log.
        NodeHeap.OF_PROCESS.need(versions.heapBytes(), 2);
        var writes = new ArrayList<Write>();
        writes(new byte[0], null).forEachRemaining(writes::add);
        return writes;
    }

    /// Returns, in ascending order, the writes on the heap that `command` made to keys without an
    /// earlier version. No reader in the transaction misses them if they are stored instead.
    List<Write> firstWritesOnHeap(int command) {
        var writes = new ArrayList<Write>();
        versions.forEachSoleVersionOnHeap((key, version) -> {
            if (command(version.tag()) >= command && !isPinned(Key.wrap(key))) {
                writes.add(asWrite(key, version));
            }
        });
        return writes;
    }

    private boolean isPinned(Key key) {
        return !pinned.isEmpty() && pinned.stream().anyMatch(range -> range.contains(key));
    }

    /// Keeps a range out of [#firstWritesOnHeap] until the returned action runs, for a cursor whose
    /// view of the store would lack rows that are sent ahead.
    Runnable pin(KeyRange range) {
        pinned.add(range);
        return () -> pinned.remove(range);
    }

    /// Removes writes of [#firstWritesOnHeap] that have been sent ahead.
    void removeFromHeap(List<Write> writes) {
        versions.removeFromHeap(writes.stream().map(write -> write.key().bytes()).toList());
    }

    /// Removes all versions of a range that has been sent ahead.
    void remove(byte[] from, byte[] to) {
        versions.remove(from, to);
    }

    boolean isEmpty() {
        return versions.isEmpty();
    }

    boolean isFull() {
        return versions.isFull();
    }

    /// Moves the writes on the heap into a temporary file.
    void spill() {
        versions.spill();
    }

    boolean hasSpilled() {
        return versions.hasSpilled();
    }

    long heapBytes() {
        return versions.heapBytes();
    }

    long mark() {
        return versions.mark();
    }

    void rollbackTo(long mark) {
        versions.rollbackTo(mark);
    }

    void close() {
        versions.close();
    }
}
