package dev.mainstay.sql.execute.node;

import dev.mainstay.sql.execute.Evaluator;
import dev.mainstay.sql.execute.Execution;
import dev.mainstay.sql.execute.Rows;
import dev.mainstay.sql.execute.expression.Evaluators;
import dev.mainstay.sql.execute.store.RowOrder;
import dev.mainstay.sql.execute.store.RowSorter;
import dev.mainstay.sql.plan.tree.Plan;
import dev.mainstay.statemachine.tuning.Thresholds;
import org.jspecify.annotations.Nullable;

/// Sorts an input that is sorted by the leading keys already, one batch at a time. A batch ends
/// only where those keys change. PostgreSQL's counterpart is `nodeIncrementalSort.c`.
final class IncrementalSortRows implements Rows {
    /// Small groups share a batch, because each sort has a fixed cost.
    private static final int BATCH_ROWS_MIN = Thresholds.of(32, 2);

    private final Execution execution;
    private final Rows input;
    private final RowOrder order;
    private final RowOrder presorted;
    private final Evaluator top;
    private @Nullable RowSorter batch;

    /// The first row of the next batch. It stays valid because the input is not called meanwhile.
    private @Nullable Object @Nullable [] ahead;

    private boolean hasBegun;

    /// How many more rows are needed.
    private long wanted;

    IncrementalSortRows(Plan.Sort sort, Execution execution) {
        this.execution = execution;
        input = execution.open(sort.input());
        order = SortRows.order(sort.keys(), execution);
        presorted = SortRows.order(sort.keys().subList(0, sort.presorted()), execution);
        top = Evaluators.condition(sort.top(), execution);
    }

    @Override
    public @Nullable Object @Nullable [] next() {
        if (!hasBegun) {
            hasBegun = true;
            wanted =
                    top.value(Evaluator.NO_ROW, Evaluator.NO_ROW) instanceof Number n
                            ? n.longValue()
                            : Long.MAX_VALUE;
            ahead = input.next();
        }
        if (wanted <= 0) {
            return null;
        }
        var row = batch == null ? null : batch.next();
        if (row == null && ahead != null) {
            row = sortBatch().next();
        }
        wanted--;
        return row;
    }

    private RowSorter sortBatch() {
        closeBatch();
        var sorter =
                new RowSorter(order, execution.memory().work(), wanted, execution::checkCancelled);
        batch = sorter;
        long least = Math.min(BATCH_ROWS_MIN, wanted);
        long count = 0;
        @Nullable Object[] last = null;
        var row = ahead;
        while (row != null && (last == null || presorted.compare(last, row) == 0)) {
            execution.checkCancelled();
            sorter.add(row);
            if (++count == least) {
                last = row.clone();
            }
            row = input.next();
        }
        ahead = row;
        sorter.sort();
        return sorter;
    }

    private void closeBatch() {
        if (batch != null) {
            batch.close();
            batch = null;
        }
    }

    @Override
    public void rewind() {
        closeBatch();
        hasBegun = false;
        input.rewind();
    }

    @Override
    public void close() {
        closeBatch();
        input.close();
    }
}
