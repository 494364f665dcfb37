package dev.mainstay.sql.execute.node;

import dev.mainstay.sql.execute.Evaluator;
import dev.mainstay.sql.execute.Execution;
import dev.mainstay.sql.execute.Rows;
import dev.mainstay.sql.execute.expression.Evaluators;
import dev.mainstay.sql.plan.tree.Plan;
import org.jspecify.annotations.Nullable;

/// Produces one row of expressions, without an input.
final class ResultRows implements Rows {

    private final Evaluator condition;
    private final Evaluator[] expressions;
    private boolean isOver;

    ResultRows(Plan.Result result, Execution execution) {
        condition = Evaluators.condition(result.condition(), execution);
        expressions = Evaluators.compile(result.expressions(), execution);
    }

    @Override
    public @Nullable Object @Nullable [] next() {
        if (isOver) {
            return null;
        }
        isOver = true;
        return condition.isTrue(Evaluator.NO_ROW, Evaluator.NO_ROW)
                ? ProjectRows.fill(
                        new @Nullable Object[expressions.length], expressions, Evaluator.NO_ROW)
                : null;
    }

    @Override
    public void rewind() {
        isOver = false;
    }

    @Override
    public void close() {}
}
