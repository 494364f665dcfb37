package dev.mainstay.sql.execute.node;

import dev.mainstay.sql.execute.Evaluator;
import dev.mainstay.sql.execute.Execution;
import dev.mainstay.sql.execute.Rows;
import dev.mainstay.sql.execute.expression.Evaluators;
import dev.mainstay.sql.execute.expression.SetEvaluator;
import dev.mainstay.sql.plan.tree.Plan;
import dev.mainstay.sql.query.Expr;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Computes a select list with set-returning functions. They advance together, and shorter sets are
/// padded with NULLs.
final class ProjectSetRows implements Rows {

    private final Execution execution;
    private final Rows input;
    private final @Nullable Evaluator[] values;
    private final @Nullable SetEvaluator[] sets;
    private final List<Iterator<@Nullable Object>> open = new ArrayList<>();
    private final @Nullable Object[] output;
    private final boolean[] isVolatile;

    /// The input row whose sets are open; null between two input rows.
    private @Nullable Object @Nullable [] current;

    ProjectSetRows(Plan.ProjectSet project, Execution execution) {
        this.execution = execution;
        input = execution.open(project.input());
        int width = project.width();
        values = new @Nullable Evaluator[width];
        sets = new @Nullable SetEvaluator[width];
        output = new @Nullable Object[width];
        isVolatile = new boolean[width];
        for (int i = 0; i < width; i++) {
            open.add(Collections.emptyIterator());
            var expression = project.expressions().get(i);
            if (expression instanceof Expr.FunctionCall call && call.returnsSet()) {
                sets[i] = Evaluators.compileSet(expression, execution);
            } else {
                values[i] = Evaluators.compile(expression, execution);
                isVolatile[i] = VolatileCalls.areIn(expression, execution);
            }
        }
    }

    @Override
    public @Nullable Object @Nullable [] next() {
        while (true) {
            execution.checkCancelled();
            boolean isFirst = current == null;
            var row = current == null ? input.next() : current;
            if (row == null) {
                return null;
            }
            current = advance(row, isFirst) ? row : null;
            if (current != null) {
                return output;
            }
        }
    }

    /// Computes the next row for the current input row, from left to right. Returns false if all
    /// sets have ended. As in PostgreSQL, volatile expressions are computed in that last round too.
    private boolean advance(@Nullable Object[] row, boolean isFirst) {
        boolean hasRow = false;
        for (int i = 0; i < output.length; i++) {
            var call = sets[i];
            if (call != null) {
                if (isFirst) {
                    open.set(i, call.values(row, Evaluator.NO_ROW));
                }
                var set = open.get(i);
                boolean hasNext = set.hasNext();
                output[i] = hasNext ? set.next() : null;
                hasRow |= hasNext;
            } else if (isVolatile[i]) {
                compute(i, row);
            }
        }
        // The other expressions are computed once, and only if a set is not empty.
        for (int i = 0; isFirst && hasRow && i < output.length; i++) {
            if (sets[i] == null && !isVolatile[i]) {
                compute(i, row);
            }
        }
        return hasRow;
    }

    private void compute(int column, @Nullable Object[] row) {
        output[column] = Objects.requireNonNull(values[column]).value(row, Evaluator.NO_ROW);
    }

    @Override
    public void rewind() {
        current = null;
        input.rewind();
    }

    @Override
    public void close() {
        input.close();
    }
}
