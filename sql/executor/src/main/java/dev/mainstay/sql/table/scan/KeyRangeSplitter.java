package dev.mainstay.sql.table.scan;

import dev.mainstay.sql.error.Interrupts;
import dev.mainstay.sql.table.statistics.RowSampler;
import dev.mainstay.sql.txn.Transaction;
import dev.mainstay.statemachine.mvcc.Key;
import dev.mainstay.statemachine.mvcc.KeyRange;
import dev.mainstay.statemachine.mvcc.ReadView;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Divides a key range into parts of similar size, by halving the largest part again and again. The
/// store's estimates only choose the borders: the parts always cover the range exactly.
public final class KeyRangeSplitter {

    /// The store cannot tell the sizes of smaller ranges apart.
    private static final long SIZED_BYTES_MIN = 64 << 10;

    /// The rows from the key `first` to the key `last`, and their estimated share of all rows.
    private static final class Part {
        final byte[] first;
        final byte[] last;
        final double share;

        Part(byte[] first, byte[] last, double share) {
            this.first = first;
            this.last = last;
            this.share = share;
        }
    }

    private KeyRangeSplitter() {}

    /// Returns between one and `count` ranges, in key order.
    public static List<KeyRange> split(Transaction transaction, byte[] from, byte[] to, int count) {
        return split(transaction, transaction.snapshots().view(), from, to, count);
    }

    /// @param view the state whose rows are divided
    public static List<KeyRange> split(
            Transaction transaction, ReadView view, byte[] from, byte[] to, int count) {
        var borders = new TreeSet<Key>();
        var parts = new PriorityQueue<Part>(Comparator.comparingDouble(part -> -part.share));
        if (count > 1) {
            add(parts, edge(view, from, to, false), edge(view, from, to, true), 1);
        }
        while (borders.size() + 1 < count && !parts.isEmpty()) {
            Interrupts.check();
            var part = parts.remove();
            var middle = RowSampler.middle(part.first, part.last);
            var end = Arrays.copyOf(part.last, part.last.length + 1);
            double left = transaction.store().sizeOf(part.first, middle);
            double both = left + transaction.store().sizeOf(middle, end);
            double share = both < SIZED_BYTES_MIN ? 0.5 : left / both;
            borders.add(Key.wrap(middle));
            add(parts, part.first, edge(view, part.first, middle, true), part.share * share);
            add(parts, edge(view, middle, end, false), part.last, part.share * (1 - share));
        }
        borders.add(Key.wrap(to));
        var ranges = new ArrayList<KeyRange>();
        var begin = Key.wrap(from);
        for (var border : borders) {
            ranges.add(new KeyRange(begin, border));
            begin = border;
        }
        return ranges;
    }

    private static void add(
            Queue<Part> parts, byte @Nullable [] first, byte @Nullable [] last, double share) {
        if (first != null && last != null && !Arrays.equals(first, last)) {
            parts.add(new Part(first, last, share));
        }
    }

    /// Returns the first or the last key of a range, or null if the range is empty.
    private static byte @Nullable [] edge(ReadView view, byte[] from, byte[] to, boolean isLast) {
        try (var rows = view.records(from, to, isLast)) {
            return rows.next() ? rows.key() : null;
        }
    }
}
