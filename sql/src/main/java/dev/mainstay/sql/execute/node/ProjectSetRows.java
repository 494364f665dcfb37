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
    private boolean isInside;

    ProjectSetRows(Plan.ProjectSet project, Execution execution) {
        this.execution = execution;
        input = execution.open(project.input());
        int width = project.width();
        values = new @Nullable Evaluator[width];
        sets = new @Nullable SetEvaluator[width];
        output = new @Nullable Object[width];
        for (int i = 0; i < width; i++) {
            open.add(Collections.emptyIterator());
            var expression = project.expressions().get(i);
            if (expression instanceof Expr.FunctionCall call && call.returnsSet()) {
                sets[i] = Evaluators.compileSet(expression, execution);
            } else {
                values[i] = Evaluators.compile(expression, execution);
            }
        }
    }

    @Override
    public @Nullable Object @Nullable [] next() {
        while (true) {
            execution.checkCancelled();
            if (isInside && advance()) {
                return output;
            }
            var row = input.next();
            if (row == null) {
                isInside = false;
                return null;
            }
            begin(row);
        }
    }

    /// Starts the sets for an input row. The other expressions are computed once, and only if a set
    /// is not empty.
    private void begin(@Nullable Object[] row) {
        boolean hasRows = false;
        for (int i = 0; i < output.length; i++) {
            var set = sets[i];
            if (set != null) {
                var begun = set.values(row, Evaluator.NO_ROW);
                open.set(i, begun);
                hasRows |= begun.hasNext();
            }
        }
        for (int i = 0; hasRows && i < output.length; i++) {
            var value = values[i];
            if (value != null) {
                output[i] = value.value(row, Evaluator.NO_ROW);
            }
        }
        isInside = hasRows;
    }

    private boolean advance() {
        boolean hasRow = false;
        for (int i = 0; i < output.length; i++) {
            if (sets[i] != null) {
                var set = open.get(i);
                boolean hasNext = set.hasNext();
                output[i] = hasNext ? set.next() : null;
                hasRow |= hasNext;
            }
        }
        return hasRow;
    }

    @Override
    public void rewind() {
        isInside = false;
        input.rewind();
    }

    @Override
    public void close() {
        input.close();
    }
}
