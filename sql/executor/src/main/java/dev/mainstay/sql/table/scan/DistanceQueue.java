package dev.mainstay.sql.table.scan;

import dev.mainstay.sql.spill.SpillCursor;
import dev.mainstay.sql.spill.SpillMap;
import dev.mainstay.sql.spill.TempFile;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Objects;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/// A priority queue of any size, whose head only moves forward: an item that is nearer than the
/// last one taken is lost. Items of equal distance keep their order. Belongs to one thread.
final class DistanceQueue implements AutoCloseable {

    /// The [#rank] of NULL, which is above all others.
    static final long NULL_RANK = Long.MAX_VALUE;

    private static final int HEADER_BYTES = 2 * Long.BYTES;

    record Item(long rank, byte[] key, long tag, byte[] value) {}

    private final SpillMap items;

    /// The key in `items` from which on nothing was taken.
    private byte[] head = {};

    private @Nullable SpillCursor cursor;
    private long added;

    DistanceQueue(long heapLimit) {
        items = new SpillMap(heapLimit, TempFile::ofSession);
    }

    /// Returns a number that sorts as the distance does in SQL.
    static long rank(double distance) {
        return flipNegative(Double.doubleToLongBits(distance + 0.0));
    }

    static double distance(long rank) {
        return Double.longBitsToDouble(flipNegative(rank));
    }

    private static long flipNegative(long bits) {
        return bits < 0 ? bits ^ Long.MAX_VALUE : bits;
    }

    /// Returns false if the item comes too late.
    boolean add(Item item) {
        var sortKey =
                ByteBuffer.allocate(HEADER_BYTES + item.key.length)
                        .putLong(item.rank ^ Long.MIN_VALUE)
                        .putLong(added++)
                        .put(item.key)
                        .array();
        if (Arrays.compareUnsigned(sortKey, head) < 0) {
            return false;
        }
        items.put(sortKey, item.tag, item.value);
        return true;
    }

    /// Removes the nearest item, or returns null.
    @Nullable Item poll() {
        cursor = cursor == null ? items.cursor(head, null, false) : cursor;
        var sortKey = cursor.peek();
        if (sortKey == null) {
            cursor = null;
            return null;
        }
        head = Arrays.copyOf(sortKey, sortKey.length + 1);
        return take(cursor, sortKey);
    }

    /// Passes the ranks of up to `count` nearest items to `to`.
    void forNearest(long count, LongConsumer to) {
        var ahead = items.cursor(head, null, false);
        var rest = ahead.<Item>iterator(sortKey -> take(ahead, sortKey));
        for (long i = 0; i < count && rest.hasNext(); i++) {
            to.accept(rest.next().rank);
        }
    }

    private static Item take(SpillCursor from, byte[] sortKey) {
        var version = Objects.requireNonNull(from.take(sortKey, SpillMap.NEWEST));
        return new Item(
                ByteBuffer.wrap(sortKey).getLong() ^ Long.MIN_VALUE,
                Arrays.copyOfRange(sortKey, HEADER_BYTES, sortKey.length),
                version.tag(),
                Objects.requireNonNull(version.value()));
    }

    /// Empties the queue, which can then be used again.
    @Override
    public void close() {
        items.close();
        head = new byte[0];
        cursor = null;
    }
}
