package dev.mainstay.sql.catalog;

import dev.mainstay.sql.txn.StoredValue;
import dev.mainstay.statemachine.mvcc.ByteSink;
import dev.mainstay.statemachine.mvcc.Key;
import dev.mainstay.statemachine.tuning.Thresholds;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// One write of a catalog object in an open transaction. Following `previous` leads through the
/// transaction's earlier changes, without those that were rolled back.
///
/// Each change is also the new value of the epoch key: its number in eight bytes, and the stored
/// keys of all changes so far, each after a byte with its length. A node that has the previous
/// catalog then reads only these keys. The list is missing if it would be long, or if an older
/// build wrote it.
final class CatalogChange {

    private static final int LISTED_MAX = Thresholds.of(512, 4);
    private static final byte[] NO_LIST = {};

    /// Unique on this node.
    final long number;

    private final Key key;
    private final @Nullable CatalogChange previous;
    private final int depth;

    /// The list of the epoch key. It grows from the previous one, because a transaction may change
    /// hundreds of objects, as the fixtures of Rails do.
    private final byte[] listed;

    CatalogChange(long number, int database, Key key, @Nullable CatalogChange previous) {
        this.number = number;
        this.key = key;
        this.previous = previous;
        depth = previous == null ? 1 : previous.depth + 1;
        listed =
                depth > LISTED_MAX
                        ? NO_LIST
                        : withKey(
                                previous == null ? NO_LIST : previous.listed,
                                CatalogKeys.stored(database, key).bytes());
    }

    private static byte[] withKey(byte[] list, byte[] key) {
        for (int at = 0; at < list.length; at += 1 + list[at]) {
            if (Arrays.equals(list, at + 1, at + 1 + list[at], key, 0, key.length)) {
                return list;
            }
        }
        return new ByteSink(list.length + 1 + key.length)
                .raw(list)
                .int8(key.length)
                .raw(key)
                .toByteArray();
    }

    /// Returns the keys that may differ between the states after two changes of one transaction.
    ///
    /// @param other null for the state before all changes
    Set<Key> keysSince(@Nullable CatalogChange other) {
        var keys = new HashSet<Key>();
        CatalogChange one = this;
        var two = other;
        while (!Objects.equals(one, two)) {
            if (one != null && (two == null || one.depth >= two.depth)) {
                keys.add(one.key);
                one = one.previous;
            } else if (two != null) {
                keys.add(two.key);
                two = two.previous;
            }
        }
        return keys;
    }

    byte[] epochValue() {
        return new ByteSink(Long.BYTES + listed.length).int64(number).raw(listed).toByteArray();
    }

    static long number(StoredValue epoch) {
        return ByteBuffer.wrap(epoch.value()).getLong(epoch.offset());
    }

    /// Adds the keys that a value of the epoch key lists. Returns false if it has no list.
    static boolean addKeys(StoredValue epoch, Set<Key> keys) {
        var value = epoch.value();
        int first = epoch.offset() + Long.BYTES;
        for (int at = first; at < value.length; at += 1 + value[at]) {
            keys.add(Key.wrap(Arrays.copyOfRange(value, at + 1, at + 1 + value[at])));
        }
        return value.length > first;
    }
}
