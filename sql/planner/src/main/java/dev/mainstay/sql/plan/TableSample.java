package dev.mainstay.sql.plan;

import dev.mainstay.sql.catalog.ExtendedStatistics;
import dev.mainstay.sql.catalog.TableStatistics;
import dev.mainstay.sql.type.Bytes;
import dev.mainstay.sql.type.PgType;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Function;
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
    private final List<Subject> subjects;
    private final List<Computed> expressions;
    private final List<Sampled> kept = new ArrayList<>();
    private final SplittableRandom random = new SplittableRandom(1);
    private long rows;

    /// @param position the row's position in the table
    record Sampled(long position, @Nullable Object[] row) {}

    /// Stands for a value that is too wide to be compared, so that the sample need not hold it.
    public record Wide(int bytes) {}

    /// A statistics object with its compiled expressions.
    public record Subject(ExtendedStatistics object, List<Computed> expressions) {}

    /// @param value computes the expression from a sampled row
    public record Computed(PgType type, Function<@Nullable Object[], @Nullable Object> value) {}

    public TableSample(List<PgType> types, int[] attributes) {
        this(types, attributes, List.of());
    }

    /// @param types the types of the sampled columns
    /// @param attributes their attribute numbers
    /// @param subjects the table's statistics objects
    public TableSample(List<PgType> types, int[] attributes, List<Subject> subjects) {
        this.subjects = subjects;
        this.types = types;
        expressions = subjects.stream().flatMap(one -> one.expressions().stream()).toList();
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

    /// Returns the row's values, followed by those of all subjects' expressions.
    private @Nullable Object[] copy(@Nullable Object[] row) {
        int size = types.size();
        @Nullable Object[] copy = Arrays.copyOf(row, size + expressions.size());
        for (var expression : expressions) {
            copy[size++] = expression.value().apply(row);
        }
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
                columns.add(column.statistics(attributes[i], textMax(types.size())));
            }
        }
        var objects = new ArrayList<TableStatistics.OfObject>();
        int next = types.size();
        for (var subject : kept.isEmpty() ? List.<Subject>of() : subjects) {
            objects.add(statistics(subject, next, total));
            next += subject.expressions().size();
        }
        return new TableStatistics(relation, total, now, columns, 0, 0, 0, List.of(), objects);
    }

    /// Returns the most characters of values that a column's statistics keep, in a table of so many
    /// columns.
    public static int textMax(int columns) {
        return Math.min(COLUMN_TEXT_MAX, TABLE_TEXT_MAX / columns);
    }

    /// @param first the position of the subject's first expression in a kept row
    private TableStatistics.OfObject statistics(Subject subject, int first, long total) {
        var keys = new ArrayList<GroupSample.Key>();
        for (int attribute : subject.object().columns()) {
            int position = Arrays.binarySearch(attributes, attribute);
            keys.add(new GroupSample.Key(position, types.get(position)));
        }
        int textMax = textMax(types.size() + subjects.size() + expressions.size());
        var computed = new ArrayList<TableStatistics.Column>();
        for (var expression : subject.expressions()) {
            int position = first + computed.size();
            keys.add(new GroupSample.Key(position, expression.type()));
            computed.add(
                    new ColumnSample(expression.type(), position, kept, total)
                            .statistics(keys.size(), textMax));
        }
        var groups = keys.size() < 2 ? null : new GroupSample(subject.object(), keys, kept, total);
        return new TableStatistics.OfObject(
                subject.object().oid(),
                keys.stream().map(key -> key.type().oid()).toList(),
                computed,
                groups == null ? List.of() : groups.groups(),
                groups == null ? List.of() : groups.common(textMax));
    }
}
