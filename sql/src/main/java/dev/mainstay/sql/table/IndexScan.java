package dev.mainstay.sql.table;

import dev.mainstay.sql.execute.Evaluator;
import dev.mainstay.sql.execute.Execution;
import dev.mainstay.sql.execute.Rows;
import dev.mainstay.sql.execute.expression.Evaluators;
import dev.mainstay.sql.plan.tree.Plan;
import dev.mainstay.sql.row.KeyBuilder;
import dev.mainstay.sql.service.TableActivity.Kind;
import dev.mainstay.sql.txn.KeyCursor;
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
    private final IndexSeeks seeks;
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

        shape = new ScanProjection(layout, plan.columns(), plan.filter(), execution.transaction());
        filter = plan.filter() == null ? null : Evaluators.compile(plan.filter(), execution);
        seeks = new IndexSeeks(plan, keys, execution);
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
            if (!hasBegun) {
                hasBegun = true;
                seeks.start();
            }
            var prefix = seeks.next();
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

    private @Nullable Object @Nullable [] single(byte[] entry) {
        var key = entry;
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
        return filter == null || filter.isTrue(row, Evaluator.NO_ROW) ? shape.complete(row) : null;
    }

    private @Nullable Object @Nullable [] nextEntry(KeyCursor cursor) {
        while (cursor.next()) {
            execution.checkCancelled();
            @Nullable Object @Nullable [] row = null;
            if (keys.index().holdsRows()) {
                row = shape.of(cursor);
            } else if (plan.width() == 0) {
                // Every entry of a valid index has its row.
                row = Evaluator.NO_ROW;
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
            row = row == null ? null : filtered(row);
            if (row != null) {
                return row;
            }
        }
        return null;
    }

    private KeyCursor open(byte[] prefix) {
        var range = seeks.range();
        var begin =
                range == null
                        ? prefix
                        : new KeyBuilder().raw(prefix).raw(range.begin()).toByteArray();
        var end =
                range == null
                        ? IndexKeys.endOfPrefix(prefix)
                        : new KeyBuilder().raw(prefix).raw(range.end()).toByteArray();
        return execution.transaction().scan(begin, end, plan.isBackward());
    }

    @Override
    public void rewind() {
        close();
        hasBegun = false;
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
