package dev.mainstay.sql.execute.node;

import dev.mainstay.sql.execute.Evaluator;
import dev.mainstay.sql.execute.Execution;
import dev.mainstay.sql.execute.Rows;
import dev.mainstay.sql.execute.StepStatistics;
import dev.mainstay.sql.execute.expression.Evaluators;
import dev.mainstay.sql.plan.tree.Plan;
import org.jspecify.annotations.Nullable;

/// Passes the input rows for which a condition is true.
final class FilterRows implements Rows {

    private final Execution execution;
    private final Rows input;
    private final Evaluator condition;
    private final @Nullable StepStatistics actual;

    FilterRows(Plan.Filter filter, Execution execution) {
        this.execution = execution;
        input = execution.open(filter.input());
        condition = Evaluators.compile(filter.condition(), execution);
        actual = execution.statistics(filter);
    }

    @Override
    public @Nullable Object @Nullable [] next() {
        while (true) {
            var row = input.next();
            if (row == null || condition.isTrue(row, Evaluator.NO_ROW)) {
                return row;
            }
            execution.checkCancelled();
            if (actual != null) {
                actual.removedByFilter++;
            }
        }
    }

    @Override
    public void allowUnread() {
        input.allowUnread();
    }

    @Override
    public void rewind() {
        input.rewind();
    }

    @Override
    public void close() {
        input.close();
    }
}
