package dev.mainstay.sql.table;

import dev.mainstay.sql.catalog.KeyVersions;
import dev.mainstay.sql.execute.Evaluator;
import dev.mainstay.sql.execute.Execution;
import dev.mainstay.sql.execute.Rows;
import dev.mainstay.sql.execute.expression.Evaluators;
import dev.mainstay.sql.plan.tree.Plan;
import dev.mainstay.sql.row.KeyBuilder;
import dev.mainstay.sql.service.TableActivity.Kind;
import dev.mainstay.sql.txn.KeyCursor;
import dev.mainstay.sql.type.PgArray;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Reads rows through an index: a single row by its whole unique key, which needs no cursor, or the
/// rows of a range of entries. PostgreSQL's counterpart is `nodeIndexscan.c`.
final class IndexScan implements Rows {

    private final Plan.IndexScan plan;
    private final Execution execution;
    private final TableLayout layout;
    private final IndexKeys keys;
    private final ScanProjection shape;
    private final TableCounts.Counts counts;

    /// Rows that were read and are not yet in `counts`.
    private long read;

    private final @Nullable Evaluator filter;
    private final Evaluator[] equal;
    private final @Nullable Evaluator anyOf;
    private final @Nullable Evaluator from;
    private final @Nullable Evaluator to;
    private final @Nullable Object[] values;

    /// The elements of the `anyOf` array that remain to be looked up, in index order.
    private @Nullable Iterator<@Nullable Object> elements;

    private final boolean isOutdated;

    /// True if the index's outdated key format cannot find the sought values, so that the filter
    /// gets every row.
    private boolean readsAll;

    private boolean hasBegun;
    private @Nullable KeyCursor entries;

    IndexScan(
            Plan.IndexScan plan,
            TableLayout layout,
            Execution execution,
            TableCounts.Counts counts) {
        this.counts = counts;
        this.plan = plan;
        this.execution = execution;
        this.layout = layout;
        keys = layout.keys(plan.index().oid());
        isOutdated = KeyVersions.isOutdated(plan.index(), execution.catalog());
        shape = new ScanProjection(layout, plan.columns());
        filter = plan.filter() == null ? null : Evaluators.compile(plan.filter(), execution);
        equal = Evaluators.compile(plan.equal(), execution);
        anyOf = plan.anyOf() == null ? null : Evaluators.compile(plan.anyOf(), execution);
        from = plan.from() == null ? null : Evaluators.compile(plan.from().value(), execution);
        to = plan.to() == null ? null : Evaluators.compile(plan.to().value(), execution);
        values = new @Nullable Object[plan.equal().size() + (plan.anyOf() == null ? 0 : 1)];
    }

    @Override
    public @Nullable Object @Nullable [] next() {
        while (true) {
            if (entries != null) {
                @Nullable Object @Nullable [] row = nextEntry(entries);
                if (row != null) {
                    return row;
                }
                entries.close();
                entries = null;
            }
            if (!advance()) {
                return null;
            }
            if (readsAll) {
                var prefix = keys.prefix(new KeyBuilder(), values, 0).toByteArray();
                entries = scan(prefix, IndexKeys.endOfPrefix(prefix));
            } else if (isWholeKey()) {
                @Nullable Object @Nullable [] row = single();
                if (row != null) {
                    return row;
                }
            } else {
                entries = open();
            }
        }
    }

    /// Moves to the next values to look up. Returns false if there are none.
    private boolean advance() {
        if (!hasBegun) {
            hasBegun = true;
            for (int i = 0; i < equal.length; i++) {
                values[i] = equal[i].value(Evaluator.NO_ROW, Evaluator.NO_ROW);
                if (values[i] == null) {
                    return false;
                }
            }
            var array = anyOf == null ? null : anyOf.value(Evaluator.NO_ROW, Evaluator.NO_ROW);
            readsAll =
                    isOutdated
                            && (KeyVersions.isAmbiguous(array)
                                    || Arrays.stream(values, 0, equal.length)
                                            .anyMatch(KeyVersions::isAmbiguous));
            if (anyOf == null || readsAll) {
                return true;
            }
            elements = elements(array);
        }
        if (elements == null || !elements.hasNext()) {
            return false;
        }
        values[equal.length] = elements.next();
        return true;
    }

    /// Returns the array's distinct non-null elements, in the order of the scan.
    private Iterator<@Nullable Object> elements(@Nullable Object array) {
        if (array == null) {
            return List.<@Nullable Object>of().iterator();
        }
        var found = (PgArray) array;
        var codec = found.elementType().codec();
        boolean isReversed =
                keys.index().parts().get(equal.length).isDescending() != plan.isBackward();
        Object[] sorted = Arrays.stream(found.elements()).filter(Objects::nonNull).toArray();
        Arrays.sort(sorted, (a, b) -> isReversed ? codec.compare(b, a) : codec.compare(a, b));
        int count = 0;
        for (var element : sorted) {
            if (count == 0 || codec.compare(sorted[count - 1], element) != 0) {
                sorted[count++] = element;
            }
        }
        return Arrays.<@Nullable Object>asList(Arrays.copyOf(sorted, count)).iterator();
    }

    private boolean isWholeKey() {
        return keys.index().isAlwaysUnique() && values.length == keys.index().parts().size();
    }

    private @Nullable Object @Nullable [] single() {
        var key = keys.prefix(new KeyBuilder(), values, values.length).toByteArray();
        var transaction = execution.transaction();
        var row = transaction.get(key);
        if (row != null && !keys.index().holdsRows()) {
            key = IndexKeys.rowKey(layout.table().storage(), key, row.value(), row.offset());
            row = transaction.get(key);
        }
        return row == null ? null : filtered(shape.of(key, row));
    }

    private @Nullable Object @Nullable [] filtered(@Nullable Object[] row) {
        read++;
        return filter == null || filter.isTrue(row, Evaluator.NO_ROW) ? row : null;
    }

    private @Nullable Object @Nullable [] nextEntry(KeyCursor cursor) {
        while (cursor.next()) {
            execution.checkCancelled();
            @Nullable Object @Nullable [] row = null;
            if (keys.index().holdsRows()) {
                row = shape.of(cursor);
            } else {
                var key =
                        IndexKeys.rowKey(
                                layout.table().storage(),
                                cursor.key(),
                                cursor.value(),
                                cursor.valueOffset());
                var stored = execution.transaction().get(key);
                row = stored == null ? null : shape.of(key, stored);
            }
            if (row != null && filtered(row) != null) {
                return row;
            }
        }
        return null;
    }

    /// Opens a cursor over the entries with the current values and bounds. Returns null if no entry
    /// can match.
    private @Nullable KeyCursor open() {
        var prefix = keys.prefix(new KeyBuilder(), values, values.length).toByteArray();
        if (from == null && to == null) {
            return scan(prefix, IndexKeys.endOfPrefix(prefix));
        }
        var low = from == null ? null : from.value(Evaluator.NO_ROW, Evaluator.NO_ROW);
        var high = to == null ? null : to.value(Evaluator.NO_ROW, Evaluator.NO_ROW);
        if ((from != null && low == null) || (to != null && high == null)) {
            return null;
        }
        boolean isReversed = keys.index().parts().get(values.length).isDescending();
        var first = isReversed ? plan.to() : plan.from();
        var last = isReversed ? plan.from() : plan.to();
        var begin = bound(prefix, isReversed ? high : low);
        var end = bound(prefix, isReversed ? low : high);
        // A non-null value begins with the byte 1, so a missing bound still excludes NULLs.
        return scan(
                first == null || first.isInclusive() ? begin : keys.endOfValue(begin),
                last == null
                        ? IndexKeys.endOfPrefix(end)
                        : last.isInclusive() ? keys.endOfValue(end) : end);
    }

    private byte[] bound(byte[] prefix, @Nullable Object value) {
        var sink = new KeyBuilder().raw(prefix);
        if (value == null) {
            keys.nonNullPrefix(sink);
        } else {
            keys.column(sink, values.length, value);
        }
        return sink.toByteArray();
    }

    private @Nullable KeyCursor scan(byte[] begin, byte[] end) {
        return Arrays.compareUnsigned(begin, end) >= 0
                ? null
                : execution.transaction().scan(begin, end, plan.isBackward());
    }

    @Override
    public void rewind() {
        close();
        hasBegun = false;
        elements = null;
    }

    @Override
    public void close() {
        counts.add(Kind.FETCHED, read);
        read = 0;
        if (entries != null) {
            entries.close();
            entries = null;
        }
    }
}
