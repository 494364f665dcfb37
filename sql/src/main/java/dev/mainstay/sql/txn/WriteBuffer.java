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

/// What a transaction has written and not yet committed: for each key its versions, newest first,
/// each with the command that wrote it. Marks take it back to an earlier state. One thread.
final class WriteBuffer {

    private static final long OVERHEAD = 120;

    /// Beyond it a transaction is refused: every member applies it at once, in memory.
    private static final long BYTES_MAX = 64 << 20;

    private final TreeMap<byte[], Written> newest = new TreeMap<>(Arrays::compareUnsigned);

    /// Keys in the order of their writes, for going back.
    private final List<byte[]> order = new ArrayList<>();

    private final GrowthCheck room = new GrowthCheck();

    /// @param value null for a deletion
    /// @param depth how many statements waited for the code that wrote it
    record Written(byte @Nullable [] value, int command, int depth, @Nullable Written before) {

        /// The version that commands after `command` − 1 see, or null if there is none yet.
        @Nullable Written seenBy(int command) {
            Written seen = this;
            while (seen != null && seen.command >= command) {
                seen = seen.before;
            }
            return seen;
        }

        /// The depth of the oldest version that `command` or a later one wrote; −1 for none.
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

    /// About how much memory it takes.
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

    /// The first key behind `key` (before it, when descending).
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

    /// What it has of a range now, for reading only.
    WriteBuffer copy(byte[] from, byte @Nullable [] to) {
        var copy = new WriteBuffer();
        copy.newest.putAll(to == null ? newest.tailMap(from) : newest.subMap(from, to));
        return copy;
    }

    /// Takes a key out that has been stored ahead.
    void remove(byte[] key) {
        for (var written = newest.remove(key); written != null; written = written.before) {
            room.remove(size(key, written));
        }
    }

    /// Marks that were given are void from now on.
    void forgetOrder() {
        order.clear();
    }

    private static long size(byte[] key, Written written) {
        return OVERHEAD + key.length + (written.value == null ? 0 : written.value.length);
    }

    /// Everything as the log has it.
    List<Write> writes() {
        // They are copied on their way to the log.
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
