package dev.mainstay.sql.table.scan;

import dev.mainstay.sql.execute.Evaluator;
import dev.mainstay.sql.execute.Execution;
import dev.mainstay.sql.execute.Rows;
import dev.mainstay.sql.execute.StepStatistics;
import dev.mainstay.sql.execute.expression.Evaluators;
import dev.mainstay.sql.plan.EntryColumns;
import dev.mainstay.sql.plan.tree.Plan;
import dev.mainstay.sql.row.KeyBuilder;
import dev.mainstay.sql.spill.SpillMap;
import dev.mainstay.sql.spill.TempFile;
import dev.mainstay.sql.table.layout.EntryRecords;
import dev.mainstay.sql.table.layout.IndexKeys;
import dev.mainstay.sql.table.layout.TableLayout;
import dev.mainstay.sql.table.statistics.TableCounts;
import dev.mainstay.sql.txn.KeyCursor;
import dev.mainstay.sql.txn.RelationCounts.Kind;
import dev.mainstay.sql.txn.StoredValue;
import dev.mainstay.statemachine.storage.ByteReader.Span;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Reads rows through an index: a single row by its whole unique key, which needs no cursor, or the
/// rows of a range of entries. PostgreSQL's counterpart is `nodeIndexscan.c`.
public final class IndexScan implements Rows {

    private final Plan.IndexScan plan;
    private final Execution execution;
    private final @Nullable StepStatistics actual;
    private final ScanSource source;
    private final TableLayout layout;
    private final IndexKeys keys;
    private final ScanProjection shape;
    private final TableCounts.Counts counts;
    private final boolean isWhole;

    /// Rows that were read and are not yet in `counts`.
    private long read;

    private final @Nullable Evaluator filter;
    private final IndexSeeks seeks;

    /// Null if the scan reads no column from the entries of a secondary index.
    private final @Nullable EntryProjection entryShape;

    private final Evaluator entryFilter;
    private final @Nullable Rows bitmapScan;
    private @Nullable RowBitmap bitmap;

    private final boolean mayBeStale;

    /// The keys of the rows so far, if several entries may name the same row.
    private @Nullable SpillMap seen;

    /// Whether the row that [#next] seeks is only counted, and need not be fetched or decoded.
    private boolean isSkipping;

    private boolean hasBegun;
    private @Nullable KeyCursor entries;

    /// @param isWhole false for one range of a parallel scan, which does not count as a scan
    /// @param bitmapScan the rows of the plan's bitmap, if it has one
    public IndexScan(
            Plan.IndexScan plan,
            ScanSource source,
            Execution execution,
            TableCounts.Counts counts,
            boolean isWhole,
            @Nullable Rows bitmapScan) {
        this.isWhole = isWhole;
        this.bitmapScan = bitmapScan;
        this.counts = counts;
        this.plan = plan;
        this.execution = execution;
        actual = execution.statistics(plan);
        this.source = source;
        layout = source.layout();
        keys = layout.keys(plan.index().oid());

        mayBeStale = keys.index().mayHaveStaleEntries();
        shape = new ScanProjection(source, plan.columns());
        filter = plan.filter() == null ? null : Evaluators.compile(plan.filter(), execution);
        seeks = new IndexSeeks(plan, keys, source, execution);
        var use = plan.entries();
        entryFilter = Evaluators.condition(use.filter(), execution);
        entryShape =
                use.isIndexOnly() || use.filter() != null
                        ? new EntryProjection(
                                EntryColumns.of(layout.table(), keys.index(), execution.catalog()),
                                source.convertsRows() ? null : keys.included(),
                                layout.table().storage(),
                                plan.columns())
                        : null;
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
            boolean isFirst = !hasBegun;
            if (isFirst) {
                hasBegun = true;
                seeks.start();
            }
            var prefix = seeks.next();
            // As in PostgreSQL, each value of a list counts as a scan.
            if (isWhole && (isFirst || prefix != null)) {
                counts.addScan(execution.env().statementMicros());
            }
            if (prefix == null) {
                return null;
            }
            execution.checkCancelled();
            if (seeks.areWholeKeys()) {
                @Nullable Object @Nullable [] row = single(prefix);
                if (row != null) {
                    return row;
                }
            } else {
                entries = open(prefix);
            }
        }
    }

    @Override
    public boolean skip() {
        isSkipping = filter == null && !mayBeStale && bitmapScan == null;
        try {
            return next() != null;
        } finally {
            isSkipping = false;
        }
    }

    private @Nullable Object @Nullable [] single(byte[] key) {
        var found = source.get(key);
        if (found == null) {
            return null;
        }
        return keys.index().holdsRows()
                ? filtered(shape.of(key, found))
                : ofEntry(key, found.value(), found.offset());
    }

    /// Returns the row that an entry of a secondary index stands for, or null if it fails a filter.
    private @Nullable Object @Nullable [] ofEntry(byte[] key, byte[] value, int offset) {
        @Nullable Object @Nullable [] row =
                entryShape == null ? null : entryShape.of(key, value, offset);
        if (row != null) {
            if (plan.entries().isIndexOnly()) {
                // Every entry of a valid index has its row.
                return filtered(row);
            }
            if (!entryFilter.isTrue(row, Evaluator.NO_ROW)) {
                return removed();
            }
        }
        if (isSkipping && (row != null || plan.entries().filter() == null)) {
            return Evaluator.NO_ROW;
        }
        var rowKey = IndexKeys.rowKey(layout.table().storage(), key, value, offset);
        if (!isInBitmap(rowKey)) {
            return removed();
        }
        var stored = source.get(rowKey);
        if (stored == null || (mayBeStale && !standsFor(key, rowKey, stored))) {
            return null;
        }
        @Nullable Object[] fetched = shape.of(rowKey, stored);
        boolean isUntested = row == null && plan.entries().filter() != null;
        return isUntested && !entryFilter.isTrue(shape.complete(fetched), Evaluator.NO_ROW)
                ? removed()
                : filtered(fetched);
    }

    /// Returns whether the scan takes a row at an entry that may be stale. The row must come once,
    /// and in the order of the index's plain columns. The plan's filter rechecks all conditions.
    /// Comparing the expressions too would lose the rows for which this session computes other
    /// values than their writers did.
    private boolean standsFor(byte[] key, byte[] rowKey, StoredValue row) {
        var format = source.format();
        if (!keys.hasPlainColumnsOf(
                key,
                column ->
                        format.decode(
                                rowKey, row.value(), row.offset(), column, source.chunks()))) {
            return false;
        }
        if (!keys.index().hasExpressions()) {
            return true;
        }
        if (seen == null) {
            seen = new SpillMap(source.transaction().collectionLimit(), TempFile::ofSession);
        }
        boolean isNew = seen.findTag(rowKey, SpillMap.NEWEST) == SpillMap.NO_TAG;
        if (isNew) {
            seen.put(rowKey, 0, null);
        }
        return isNew;
    }

    private boolean isInBitmap(byte[] rowKey) {
        if (bitmap == null && bitmapScan != null) {
            bitmap =
                    new RowBitmap(
                            bitmapScan,
                            Objects.requireNonNull(plan.entries().bitmap()).cost().rows());
        }
        return bitmap == null || bitmap.mayContain(rowKey);
    }

    private @Nullable Object @Nullable [] filtered(@Nullable Object[] row) {
        read++;
        return filter == null || filter.isTrue(row, Evaluator.NO_ROW)
                ? shape.complete(row)
                : removed();
    }

    /// Counts a row that a filter has rejected, and returns null.
    private @Nullable Object @Nullable [] removed() {
        if (actual != null) {
            actual.removedByFilter++;
        }
        return null;
    }

    private @Nullable Object @Nullable [] nextEntry(KeyCursor cursor) {
        while (cursor.next()) {
            execution.checkCancelled();
            @Nullable Object @Nullable [] row =
                    keys.index().holdsRows()
                            ? filtered(isSkipping ? Evaluator.NO_ROW : shape.of(cursor))
                            : ofEntry(cursor.key(), cursor.value(), cursor.valueOffset());
            if (row != null) {
                return row;
            }
        }
        return null;
    }

    private KeyCursor open(byte[] prefix) {
        var span = span(prefix);
        return source.scan(span.from(), span.to(), plan.isBackward());
    }

    /// Returns the keys of the only cursor that the scan would open, or null if it has none or
    /// several.
    public @Nullable Span onlySpan() {
        if (seeks.skipsColumns()) {
            return null;
        }
        seeks.start();
        var prefix = seeks.next();
        return prefix == null || seeks.areWholeKeys() || seeks.next() != null ? null : span(prefix);
    }

    private Span span(byte[] prefix) {
        var range = seeks.range();
        if (range == null
                && keys.index().hasRecords()
                && prefix.length == TableLayout.PREFIX_BYTES) {
            return new Span(prefix, EntryRecords.endOfEntries(keys.index()));
        }
        var begin =
                range == null
                        ? prefix
                        : new KeyBuilder().raw(prefix).raw(range.begin()).toByteArray();
        var end =
                range == null
                        ? IndexKeys.endOfPrefix(prefix)
                        : new KeyBuilder().raw(prefix).raw(range.end()).toByteArray();
        return new Span(begin, end);
    }

    @Override
    public void allowUnread() {
        shape.allowUnread();
    }

    @Override
    public void rewind() {
        close();
        hasBegun = false;
        bitmap = null;
        if (bitmapScan != null) {
            bitmapScan.rewind();
        }
    }

    @Override
    public void close() {
        counts.add(Kind.FETCHED, read);
        read = 0;
        if (bitmapScan != null) {
            bitmapScan.close();
        }
        if (seen != null) {
            seen.close();
            seen = null;
        }
        if (entries != null) {
            entries.close();
            entries = null;
        }
    }
}
