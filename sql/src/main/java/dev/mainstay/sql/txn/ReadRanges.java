package dev.mainstay.sql.txn;

import dev.mainstay.statemachine.mvcc.Key;
import dev.mainstay.statemachine.mvcc.KeyRange;
import dev.mainstay.statemachine.mvcc.Keyspace;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;

/// Keeps the ranges of a read set few and short enough for memory and for one command, as
/// PostgreSQL promotes predicate locks. Coarser ranges can only add serialization failures.
final class ReadRanges {

    /// A read set is coarsened when it has so many ranges.
    static final int COUNT_MAX = 8_192;

    /// The length of the prefix that the keys of one table or index share.
    private static final int STORAGE_PREFIX = 1 + Integer.BYTES;

    /// The longest bound of a range. With [#COUNT_MAX], it limits the ranges to 4 MB.
    private static final int BOUND_BYTES_MAX = 256;

    private ReadRanges() {}

    /// Returns a range with short bounds that covers the given one.
    static KeyRange shorten(KeyRange range) {
        var from = range.from();
        var to = range.to();
        return new KeyRange(
                from.length() > BOUND_BYTES_MAX
                        ? Key.wrap(Arrays.copyOf(from.bytes(), BOUND_BYTES_MAX))
                        : from,
                to != null && to.length() > BOUND_BYTES_MAX ? shortKeyAbove(to) : to);
    }

    /// The key's first byte names its keyspace, and is never 255.
    private static Key shortKeyAbove(Key key) {
        int length = BOUND_BYTES_MAX;
        while (key.bytes()[length - 1] == (byte) 0xFF) {
            length--;
        }
        var above = Arrays.copyOf(key.bytes(), length);
        above[length - 1]++;
        return Key.wrap(above);
    }

    /// Returns ranges that cover the given ones. Ranges that overlap are joined. If that leaves too
    /// many, neighbours within one table or index are joined in pairs.
    static List<KeyRange> coarsen(List<KeyRange> ranges) {
        var sorted = ranges.stream().sorted(Comparator.comparing(KeyRange::from)).toList();
        var exact = join(sorted, false);
        return exact.size() > COUNT_MAX / 2 ? join(exact, true) : exact;
    }

    private static List<KeyRange> join(List<KeyRange> sorted, boolean joinsPairs) {
        var joined = new ArrayList<KeyRange>();
        for (int i = 0; i < sorted.size(); i++) {
            var next = sorted.get(i);
            var last = joined.isEmpty() ? null : joined.getLast();
            boolean isPair = joinsPairs && i % 2 == 1;
            if (last != null
                    && (last.contains(next.from())
                            || (isPair && haveSameStorage(last.from(), next.from())))) {
                joined.set(joined.size() - 1, span(last, next));
            } else {
                joined.add(next);
            }
        }
        return joined;
    }

    private static KeyRange span(KeyRange first, KeyRange second) {
        var end = first.to();
        var other = second.to();
        boolean isLonger = end != null && (other == null || other.compareTo(end) > 0);
        return isLonger ? new KeyRange(first.from(), other) : first;
    }

    private static boolean haveSameStorage(Key one, Key other) {
        int common = Arrays.mismatch(one.bytes(), other.bytes());
        return common >= STORAGE_PREFIX && one.bytes()[0] == Keyspace.TABLE;
    }
}
