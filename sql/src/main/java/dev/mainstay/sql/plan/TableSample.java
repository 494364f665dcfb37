package dev.mainstay.sql.plan;

import dev.mainstay.sql.catalog.ExtendedStatistics;
import dev.mainstay.sql.catalog.TableStatistics;
import dev.mainstay.sql.type.Bytes;
import dev.mainstay.sql.type.PgType;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/// A uniform reservoir sample of a table's rows, from which ANALYZE computes statistics.
/// PostgreSQL's counterpart is `acquire_sample_rows`.
public final class TableSample {

    /// PostgreSQL's sample size for `default_statistics_target` 100.
    private static final int SIZE = 30_000;

    /// The most characters of sampled values in the statistics of a column, and of a table.
    private static final int COLUMN_TEXT_MAX = 32 << 10;

    private static final int TABLE_TEXT_MAX = 1 << 20;

    private final List<PgType> types;
    private final int[] attributes;
    private final List<ExtendedStatistics> objects;
    private final List<Sampled> kept = new ArrayList<>();
    private final SplittableRandom random = new SplittableRandom(1);
    private long rows;

    /// @param position the row's position in the table
    record Sampled(long position, @Nullable Object[] row) {}

    /// Stands for a value that is too wide to be compared, so that the sample need not hold it.
    public record Wide(int bytes) {}

    public TableSample(List<PgType> types, int[] attributes) {
        this(types, attributes, List.of());
    }

    /// @param types the types of the sampled columns
    /// @param attributes their attribute numbers
    /// @param objects the table's statistics objects
    public TableSample(List<PgType> types, int[] attributes, List<ExtendedStatistics> objects) {
        this.objects = objects;
        this.types = types;
        this.attributes = attributes.clone();
    }

    /// @param row is copied if it is kept
    public void add(@Nullable Object[] row) {
        long place = rows++;
        if (kept.size() < SIZE) {
            kept.add(new Sampled(place, copy(row)));
            return;
        }
        long chosen = random.nextLong(rows);
        if (chosen < SIZE) {
            kept.set((int) chosen, new Sampled(place, copy(row)));
        }
    }

    private static @Nullable Object[] copy(@Nullable Object[] row) {
        @Nullable Object[] copy = row.clone();
        for (int i = 0; i < copy.length; i++) {
            if (copy[i] instanceof String text && text.length() > ColumnSample.WIDEST) {
                copy[i] = new Wide(text.length() + 1);
            } else if (copy[i] instanceof Bytes bytes && bytes.length() > ColumnSample.WIDEST) {
                copy[i] = new Wide(bytes.length());
            }
        }
        return copy;
    }

    /// @param now in microseconds since 2000-01-01 UTC
    public TableStatistics finish(int relation, long now) {
        return finish(relation, now, rows);
    }

    /// @param total the number of the table's rows, of which the added ones are a sample
    public TableStatistics finish(int relation, long now, long total) {
        var columns = new ArrayList<TableStatistics.Column>(types.size());
        for (int i = 0; i < types.size(); i++) {
            if (!kept.isEmpty()) {
                var column = new ColumnSample(types.get(i), i, kept, total);
                columns.add(
                        column.statistics(
                                attributes[i],
                                Math.min(COLUMN_TEXT_MAX, TABLE_TEXT_MAX / types.size())));
            }
        }
        var groups = new ArrayList<TableStatistics.Group>();
        for (var object : objects) {
            boolean isWanted =
                    object.has(ExtendedStatistics.Kind.NDISTINCT)
                            || object.has(ExtendedStatistics.Kind.DEPENDENCIES);
            if (isWanted && object.target() != 0 && !kept.isEmpty()) {
                groups.addAll(new GroupSample(object, types, attributes, kept, total).statistics());
            }
        }
        return new TableStatistics(relation, total, now, columns, 0, 0, 0, List.of(), groups);
    }
}
