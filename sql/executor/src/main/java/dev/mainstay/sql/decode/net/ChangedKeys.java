package dev.mainstay.sql.decode.net;

import dev.mainstay.sql.spill.SpillMap;
import dev.mainstay.sql.spill.TempFile;
import dev.mainstay.sql.spill.Version;
import dev.mainstay.sql.table.layout.IndexKeys;
import dev.mainstay.sql.table.layout.TableLayout;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.Iterator;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The working data for decoding one transaction of any size: several sorted maps from the store's
/// keys, in one [SpillMap]. Not thread-safe.
final class ChangedKeys implements AutoCloseable {

    /// The bits in the tag of a changed key: the key existed before the transaction, and exists
    /// after it.
    static final int OLD = 1;

    static final int NEW = 2;

    static final byte[] NOTHING = {};

    enum Space {
        /// The changed rows and unique index entries.
        CHANGES,
        /// The same for the tables that the transaction has rewritten, from their images.
        IMAGES,
        /// A row's new key by its old key, or nothing if the row was deleted: see `RowMoves`.
        MOVES,
        /// A moved row's old key by its new key.
        ORIGINS,
        /// By a unique index and an updated row: the row that had this row's new entry.
        BLOCKERS,
        /// By a rebuilt unique index and its values: the updated row that had them.
        OLD_VALUES,

        /// The state of [UpdateOrder].
        VISITS
    }

    private final SpillMap map;

    /// The spaces that have a key. Most transactions use only one.
    private final Set<Space> used = EnumSet.noneOf(Space.class);

    ChangedKeys(long heapLimit) {
        map = new SpillMap(heapLimit, TempFile::ofSession);
    }

    static int storage(byte[] key) {
        return ByteBuffer.wrap(key).getInt(1);
    }

    @SuppressWarnings("EnumOrdinal") // the number is not stored
    private static byte[] key(Space space, byte[] key) {
        return ByteBuffer.allocate(1 + key.length).put((byte) space.ordinal()).put(key).array();
    }

    void put(Space space, byte[] key, long tag, byte[] value) {
        used.add(space);
        map.put(key(space, key), tag, value);
    }

    /// Returns a key's tag, or 0 if the key is absent.
    long tag(Space space, byte[] key) {
        return Math.max(0, map.findTag(key(space, key), SpillMap.NEWEST));
    }

    byte @Nullable [] value(Space space, byte[] key) {
        var found = find(space, key);
        return found == null ? null : found.value();
    }

    @Nullable Version find(Space space, byte[] key) {
        return used.contains(space) ? map.find(key(space, key), SpillMap.NEWEST) : null;
    }

    @SuppressWarnings("ArrayRecordComponent")
    record Entry(byte[] key, long tag) {

        boolean has(int bits) {
            return (tag & bits) == bits;
        }
    }

    /// Returns the keys of one storage number in ascending order.
    Iterator<Entry> entries(Space space, int storage) {
        var from = key(space, TableLayout.prefix(storage));
        var cursor = map.cursor(from, IndexKeys.endOfPrefix(from), false);
        return cursor.iterator(key -> {
            var version = Objects.requireNonNull(cursor.take(key, SpillMap.NEWEST));
            return new Entry(Arrays.copyOfRange(key, 1, key.length), version.tag());
        });
    }

    @Override
    public void close() {
        map.close();
    }
}
