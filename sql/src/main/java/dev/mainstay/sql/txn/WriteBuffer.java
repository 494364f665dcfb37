package dev.mainstay.sql.txn;

import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.memory.GrowthCheck;
import dev.mainstay.sql.memory.NodeHeap;
import dev.mainstay.statemachine.command.Command.Write;
import dev.mainstay.statemachine.mvcc.Key;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The uncommitted writes of a transaction. Each key has a chain of versions, newest first, and
/// each version names the command that wrote it. Supports savepoints. Not thread-safe.
final class WriteBuffer {

    private static final long OVERHEAD = 120;

    /// A larger transaction is refused, because every member must apply it at once, in memory.
    private static final long BYTES_MAX = 64 << 20;

    private final TreeMap<byte[], Written> newest = new TreeMap<>(Arrays::compareUnsigned);

    /// The keys in the order of their writes: the undo log for savepoints.
    private final List<byte[]> order = new ArrayList<>();

    private final GrowthCheck room = new GrowthCheck();

    /// One version of a key.
    ///
    /// @param value null for a deletion
    /// @param depth the nesting depth of function and trigger calls at the write
    record Written(byte @Nullable [] value, int command, int depth, @Nullable Written before) {

        /// Returns the newest version written before `command`, or null.
        @Nullable Written seenBy(int command) {
            Written seen = this;
            while (seen != null && seen.command >= command) {
                seen = seen.before;
            }
            return seen;
        }

        /// Returns the depth of the oldest version that `command` or a later command wrote; −1 for
        /// none.
        int firstDepthSince(int command) {
            int first = -1;
            for (var one = this; one != null && one.command >= command; one = one.before) {
                first = one.depth;
            }
            return first;
        }
    }

    void write(byte[] key, byte @Nullable [] value, int command, int depth) {
        var written = new Written(value, command, depth, newest.get(key));
        room.add(size(key, written));
        newest.put(key, written);
        order.add(key);
    }

    @Nullable Written get(byte[] key) {
        return newest.isEmpty() ? null : newest.get(key);
    }

    boolean isEmpty() {
        return newest.isEmpty();
    }

    /// Returns an estimate of the buffer's memory.
    long bytes() {
        return room.bytes();
    }

    void checkSize() {
        if (room.bytes() > BYTES_MAX) {
            throw new SqlException(
                            SqlState.PROGRAM_LIMIT_EXCEEDED, "the transaction changes too much")
                    .withDetail(
                            "One transaction may write %d MB to tables that existed before it."
                                    .formatted(BYTES_MAX >> 20));
        }
    }

    int mark() {
        return order.size();
    }

    void rollbackTo(int mark) {
        while (order.size() > mark) {
            var key = order.removeLast();
            var written = newest.get(key);
            if (written == null) {
                throw new AssertionError("written, but not there");
            }
            room.remove(size(key, written));
            if (written.before == null) {
                newest.remove(key);
            } else {
                newest.put(key, written.before);
            }
        }
    }

    /// Returns the first entry after `key`, or before it when descending.
    Map.@Nullable Entry<byte[], Written> next(
            byte[] key, boolean isIncluded, boolean isDescending) {
        if (isDescending) {
            return isIncluded ? newest.floorEntry(key) : newest.lowerEntry(key);
        }
        return isIncluded ? newest.ceilingEntry(key) : newest.higherEntry(key);
    }

    NavigableMap<byte[], Written> all() {
        return newest;
    }

    /// Returns a read-only copy of a range.
    WriteBuffer copy(byte[] from, byte @Nullable [] to) {
        var copy = new WriteBuffer();
        copy.newest.putAll(to == null ? newest.tailMap(from) : newest.subMap(from, to));
        return copy;
    }

    /// Removes a key that has been sent ahead.
    void remove(byte[] key) {
        for (var written = newest.remove(key); written != null; written = written.before) {
            room.remove(size(key, written));
        }
    }

    /// Drops the undo log, which invalidates all marks.
    void forgetOrder() {
        order.clear();
    }

    private static long size(byte[] key, Written written) {
        return OVERHEAD + key.length + (written.value == null ? 0 : written.value.length);
    }

    /// Returns the newest version of each key as a write for the log.
    List<Write> writes() {
        // The writes are copied on their way to the log.
        NodeHeap.OF_PROCESS.need(room.bytes(), 2);
        var writes = new ArrayList<Write>(all().size());
        for (var written : all().entrySet()) {
            var key = Key.wrap(written.getKey());
            var value = written.getValue().value();
            writes.add(value == null ? new Write.Delete(key) : new Write.Put(key, value));
        }
        return writes;
    }
}
