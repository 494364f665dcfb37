package dev.mainstay.sql.table.statistics;

import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.CollationCatalog;
import dev.mainstay.sql.catalog.Column;
import dev.mainstay.sql.catalog.TableStatistics;
import dev.mainstay.sql.error.Interrupts;
import dev.mainstay.sql.plan.TableSample;
import dev.mainstay.sql.row.LargeValue;
import dev.mainstay.sql.table.layout.IndexKeys;
import dev.mainstay.sql.table.layout.TableLayout;
import dev.mainstay.sql.txn.store.ReplicatedStore;
import dev.mainstay.sql.type.Collator;
import dev.mainstay.statemachine.mvcc.ReadView;
import dev.mainstay.statemachine.mvcc.VersionRecords;
import dev.mainstay.support.BackgroundPacer;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Draws a sample of a table's rows, and estimates their number, by reading a bounded number of
/// rows. PostgreSQL picks random blocks; a sorted store has no block numbers, so this class picks
/// random key ranges.
///
/// A range is cut in the middle between its first and its last key, and its probes are divided
/// between the halves by the store's estimate of their sizes. A range of a few rows is read. Each
/// row that is read stands for the inverse of the probability that its range was reached. So wrong
/// sizes make the estimates less precise, but do not bias them.
public final class RowSampler {

    private static final int PROBES = 10_000;

    /// A range with at most this many rows is read.
    private static final int LEAF_ROWS = 24;

    /// The store cannot tell the sizes of smaller ranges apart.
    private static final long SIZED_BYTES_MIN = 16 << 10;

    /// The least share of a range's probes that each half gets.
    private static final double SHARE_MIN = 0.02;

    /// The limits of a table that is read whole, and of the sample's size.
    private static final int WHOLE_ROWS_MAX = 200_000;

    private static final long BYTES_MAX = 16 << 20;

    /// Rows that stand for up to this many times the average are thinned out without bias.
    private static final double WEIGHT_SPREAD = 1.5;

    private record Row(byte[] key, byte[] record, double weight) {}

    private final ReplicatedStore store;
    private final ReadView view;
    private final SplittableRandom random = new SplittableRandom(1);
    private final List<Row> drawn = new ArrayList<>();
    private long drawnBytes;

    /// The share of the drawn rows that is kept, which halves whenever they outgrow the limit.
    private double keptShare = 1;

    private double total;

    private RowSampler(ReplicatedStore store, ReadView view) {
        this.store = store;
        this.view = view;
    }

    /// Computes the statistics of a table's committed rows. Takes no locks.
    ///
    /// @param now in microseconds since 2000-01-01 UTC
    public static TableStatistics statistics(
            ReplicatedStore store,
            ReadView view,
            TableLayout layout,
            CatalogView catalog,
            List<TableSample.Subject> subjects,
            long now) {
        var collations = CollationCatalog.of(catalog);
        return statistics(
                store, view, layout, collations::collator, subjects, now, WHOLE_ROWS_MAX, PROBES);
    }

    /// @param wholeMax the most rows of a table that is read whole
    /// @param probes about how many rows to draw from a larger table
    public static TableStatistics statistics(
            ReplicatedStore store,
            ReadView view,
            TableLayout layout,
            Function<Column, Collator> collators,
            List<TableSample.Subject> subjects,
            long now,
            int wholeMax,
            int probes) {
        var table = layout.table();
        int[] attributes =
                table.columns().stream()
                        .filter(c -> !c.isDropped())
                        .mapToInt(Column::number)
                        .toArray();
        var types =
                Arrays.stream(attributes)
                        .mapToObj(n ->
                                collators.apply(table.column(n)).applyTo(layout.types().get(n - 1)))
                        .toList();
        var sample = new TableSample(types, attributes, subjects);
        @Nullable Object[] values = new @Nullable Object[attributes.length];
        BiConsumer<byte[], byte[]> add =
                (key, record) -> {
                    for (int i = 0; i < values.length; i++) {
                        // A large value is only counted, so its chunks are not needed.
                        var value =
                                layout.codec()
                                        .decode(
                                                key,
                                                record,
                                                VersionRecords.SQL_HEADER,
                                                attributes[i] - 1,
                                                _ -> null);
                        values[i] =
                                value instanceof LargeValue large
                                        ? new TableSample.Wide(large.reference().length())
                                        : value;
                    }
                    sample.add(values);
                };
        var from = TableLayout.prefix(table.storage());
        var sampler = new RowSampler(store, view);
        long rows = sampler.sample(from, IndexKeys.endOfPrefix(from), wholeMax, probes, add);
        return sample.finish(table.oid(), now, rows);
    }

    /// Passes a sample of the records `from <= key < to` to `add`, and returns the number of all of
    /// them.
    static long records(
            ReplicatedStore store,
            ReadView view,
            byte[] from,
            byte[] to,
            BiConsumer<byte[], byte[]> add) {
        return new RowSampler(store, view).sample(from, to, WHOLE_ROWS_MAX, PROBES, add);
    }

    /// Passes the sample to `add` in the order of keys, and returns the number of all rows.
    private long sample(
            byte[] from, byte[] to, int wholeMax, int probes, BiConsumer<byte[], byte[]> add) {
        if (isSmall(from, to, wholeMax)) {
            long count = 0;
            try (var rows = view.records(from, to, false)) {
                for (; rows.next(); count++) {
                    Interrupts.check();
                    BackgroundPacer.pace();
                    add.accept(rows.key(), rows.value());
                }
            }
            return count;
        }
        probe(edge(from, to, false), edge(from, to, true), probes, 1, store.sizeOf(from, to));
        double heaviest = drawn.stream().mapToDouble(Row::weight).max().orElse(1);
        double usual = drawn.stream().mapToDouble(Row::weight).average().orElse(1);
        double full = Math.min(heaviest, WEIGHT_SPREAD * usual);
        for (var row : drawn) {
            if (random.nextDouble() * full < row.weight) {
                add.accept(row.key, row.record);
            }
        }
        return Math.round(total);
    }

    private boolean isSmall(byte[] from, byte[] to, int rowsMax) {
        long count = 0;
        long bytes = 0;
        try (var rows = view.records(from, to, false)) {
            while (count <= rowsMax && bytes <= BYTES_MAX && rows.next()) {
                count++;
                bytes += rows.value().length;
            }
        }
        return count <= rowsMax && bytes <= BYTES_MAX;
    }

    /// Returns the first or the last key of a range that has rows.
    private byte[] edge(byte[] from, byte[] to, boolean isLast) {
        try (var rows = view.records(from, to, isLast)) {
            boolean isFound = rows.next();
            assert isFound;
            return rows.key();
        }
    }

    /// Samples the rows from the key `first` to the key `last`, both included.
    ///
    /// @param weight the inverse of the probability that the range is reached
    /// @param bytes the range's estimated size; 0 if it is unknown
    private void probe(byte[] first, byte[] last, int probes, double weight, long bytes) {
        Interrupts.check();
        BackgroundPacer.pace();
        var end = Arrays.copyOf(last, last.length + 1);
        boolean isSized = bytes >= SIZED_BYTES_MIN;
        if ((!isSized || Arrays.equals(first, last)) && readIfFew(first, end, probes, weight)) {
            return;
        }
        var middle = middle(first, last);
        long left = isSized ? store.sizeOf(first, middle) : 0;
        long right = isSized ? store.sizeOf(middle, end) : 0;
        double share =
                left + right < SIZED_BYTES_MIN
                        ? 0.5
                        : Math.clamp((double) left / (left + right), SHARE_MIN, 1 - SHARE_MIN);
        int leftProbes = (int) (probes * share + random.nextDouble());
        if (leftProbes > 0) {
            double reached = Math.min(1, probes * share);
            probe(first, edge(first, middle, true), leftProbes, weight / reached, left);
        }
        if (leftProbes < probes) {
            double reached = Math.min(1, probes * (1 - share));
            probe(edge(middle, end, false), last, probes - leftProbes, weight / reached, right);
        }
    }

    /// Returns a key about halfway between two keys: above `first`, and at most `last`.
    public static byte[] middle(byte[] first, byte[] last) {
        int common = Arrays.mismatch(first, last);
        int length = common + Long.BYTES;
        var low = new BigInteger(1, Arrays.copyOfRange(first, common, length));
        var high = new BigInteger(1, Arrays.copyOfRange(last, common, length));
        long half = low.add(high).shiftRight(1).longValue();
        var middle = ByteBuffer.allocate(length).put(last, 0, common).putLong(half).array();
        boolean isBetween =
                Arrays.compareUnsigned(first, middle) < 0
                        && Arrays.compareUnsigned(middle, last) <= 0;
        return isBetween ? middle : last;
    }

    /// Counts the rows of a small range, and draws one for each probe. Returns false if the range
    /// has too many rows.
    private boolean readIfFew(byte[] from, byte[] to, int probes, double weight) {
        var rows = new ArrayList<Row>();
        try (var cursor = view.records(from, to, false)) {
            while (cursor.next()) {
                if (rows.size() == LEAF_ROWS) {
                    return false;
                }
                rows.add(new Row(cursor.key(), cursor.value(), 0));
            }
        }
        total += weight * rows.size();
        int wanted = Math.min(probes, rows.size());
        double each = weight * rows.size() / wanted;
        for (int i = 0; i < rows.size(); i++) {
            if (random.nextInt(rows.size() - i) < wanted) {
                wanted--;
                keep(new Row(rows.get(i).key, rows.get(i).record, each));
            }
        }
        return true;
    }

    private void keep(Row row) {
        if (random.nextDouble() < keptShare) {
            drawn.add(row);
            drawnBytes += row.record.length;
        }
        if (drawnBytes > BYTES_MAX) {
            keptShare /= 2;
            drawn.removeIf(_ -> random.nextBoolean());
            drawnBytes = drawn.stream().mapToLong(kept -> kept.record.length).sum();
        }
    }
}
