package dev.mainstay.sql.table.scan;

import dev.mainstay.sql.execute.Evaluator;
import dev.mainstay.sql.execute.Execution;
import dev.mainstay.sql.execute.Rows;
import dev.mainstay.sql.execute.StepStatistics;
import dev.mainstay.sql.execute.expression.Evaluators;
import dev.mainstay.sql.plan.tree.Plan;
import dev.mainstay.sql.table.layout.IndexKeys;
import dev.mainstay.sql.table.statistics.TableCounts;
import dev.mainstay.sql.txn.KeyCursor;
import dev.mainstay.sql.txn.RelationCounts.Kind;
import org.jspecify.annotations.Nullable;

/// Reads all rows of a table in key order. PostgreSQL's counterpart is `nodeSeqscan.c`.
public final class TableScan implements Rows {

    private final Execution execution;
    private final @Nullable StepStatistics actual;
    private final ScanSource source;

    private final ScanProjection shape;
    private final TableCounts.Counts counts;
    private final boolean isWhole;

    /// Rows that were read and are not yet in `counts`.
    private long read;

    private final @Nullable Evaluator filter;
    private @Nullable KeyCursor rows;

    /// @param isWhole false for one range of a parallel scan, which does not count as a scan
    public TableScan(
            Plan.SeqScan plan,
            ScanSource source,
            Execution execution,
            TableCounts.Counts counts,
            boolean isWhole) {
        this.isWhole = isWhole;
        this.counts = counts;
        this.execution = execution;
        actual = execution.statistics(plan);
        this.source = source;

        shape = new ScanProjection(source, plan.columns());
        filter = plan.filter() == null ? null : Evaluators.compile(plan.filter(), execution);
    }

    @Override
    public @Nullable Object @Nullable [] next() {
        if (rows == null) {
            if (isWhole) {
                counts.addScan(execution.env().statementMicros());
            }
            var from = source.layout().rowPrefix();
            rows = source.scan(from, IndexKeys.endOfPrefix(from), false);
        }
        while (rows.next()) {
            execution.checkCancelled();
            read++;
            @Nullable Object[] row = shape.of(rows);
            if (filter == null || filter.isTrue(row, Evaluator.NO_ROW)) {
                return shape.complete(row);
            }
            if (actual != null) {
                actual.removedByFilter++;
            }
        }
        return null;
    }

    @Override
    public void allowUnread() {
        shape.allowUnread();
    }

    @Override
    public void rewind() {
        close();
    }

    @Override
    public void close() {
        counts.add(Kind.READ, read);
        read = 0;
        if (rows != null) {
            rows.close();
            rows = null;
        }
    }
}
