package dev.mainstay.sql.execute.node;

import dev.mainstay.sql.execute.Evaluator;
import dev.mainstay.sql.execute.Execution;
import dev.mainstay.sql.execute.Rows;
import dev.mainstay.sql.execute.expression.Evaluators;
import dev.mainstay.sql.plan.tree.Plan;
import org.jspecify.annotations.Nullable;

/// Passes all input rows or none, by a condition that reads no row.
final class OneTimeFilterRows implements Rows {

    private final Rows input;
    private final Evaluator condition;
    private boolean isAsked;
    private boolean isOpen;

    OneTimeFilterRows(Plan.OneTimeFilter gate, Execution execution) {
        input = execution.open(gate.input());
        condition = Evaluators.compile(gate.condition(), execution);
    }

    @Override
    public @Nullable Object @Nullable [] next() {
        if (!isAsked) {
            isAsked = true;
            isOpen = condition.isTrue(Evaluator.NO_ROW, Evaluator.NO_ROW);
        }
        return isOpen ? input.next() : null;
    }

    @Override
    public void rewind() {
        isAsked = false;
        input.rewind();
    }

    @Override
    public void close() {
        input.close();
    }
}
