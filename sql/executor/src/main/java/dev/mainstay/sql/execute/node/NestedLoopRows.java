package dev.mainstay.sql.execute.node;

import dev.mainstay.sql.execute.Evaluator;
import dev.mainstay.sql.execute.Execution;
import dev.mainstay.sql.execute.Rows;
import dev.mainstay.sql.execute.StepStatistics;
import dev.mainstay.sql.execute.expression.Evaluators;
import dev.mainstay.sql.plan.tree.Plan;
import dev.mainstay.sql.query.Query.JoinKind;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// Joins by running the right side again for each left row. PostgreSQL's counterpart is
/// `nodeNestloop.c`.
final class NestedLoopRows implements Rows {

    private final Execution execution;
    private final JoinKind kind;
    private final Rows left;
    private final Rows right;
    private final int[] parameters;
    private final Evaluator[] values;
    private final Evaluator condition;
    private final int leftWidth;
    private final @Nullable Object[] output;
    private final @Nullable StepStatistics actual;

    /// The current left row, while the right side runs.
    private @Nullable Object @Nullable [] row;

    private boolean isMatched;
    private boolean hasRightBegun;

    NestedLoopRows(Plan.NestedLoop loop, Execution execution) {
        this.execution = execution;
        kind = loop.kind();
        left = execution.open(loop.left());
        right = execution.open(loop.right());
        parameters = loop.parameters().stream().mapToInt(Plan.Assign::number).toArray();
        values =
                Evaluators.compile(
                        loop.parameters().stream().map(Plan.Assign::value).toList(), execution);
        condition = Evaluators.condition(loop.condition(), execution);
        leftWidth = loop.left().width();
        output = new @Nullable Object[loop.width()];
        actual = execution.statistics(loop);
    }

    @Override
    public @Nullable Object @Nullable [] next() {
        while (true) {
            var outer = row;
            if (outer == null) {
                outer = left.next();
                if (outer == null) {
                    return null;
                }
                begin(outer);
            }
            var found = match(outer);
            if (found != null) {
                return found;
            }
            row = null;
            if (kind == JoinKind.ANTI && !isMatched) {
                return outer;
            }
            if (kind == JoinKind.LEFT && !isMatched) {
                Arrays.fill(output, leftWidth, output.length, null);
                return output;
            }
        }
    }

    private void begin(@Nullable Object[] outer) {
        row = outer;
        isMatched = false;
        for (int i = 0; i < parameters.length; i++) {
            execution.setParameter(parameters[i], values[i].value(outer, Evaluator.NO_ROW));
        }
        if (hasRightBegun) {
            right.rewind();
        }
        hasRightBegun = true;
        if (kind != JoinKind.SEMI && kind != JoinKind.ANTI) {
            System.arraycopy(outer, 0, output, 0, leftWidth);
        }
    }

    /// Returns the next output row for this left row, or null if there is none.
    private @Nullable Object @Nullable [] match(@Nullable Object[] outer) {
        for (var inner = right.next(); inner != null; inner = right.next()) {
            execution.checkCancelled();
            if (!condition.isTrue(outer, inner)) {
                if (actual != null) {
                    actual.removedByJoinFilter++;
                }
                continue;
            }
            isMatched = true;
            if (kind == JoinKind.ANTI) {
                return null;
            }
            if (kind == JoinKind.SEMI) {
                row = null;
                return outer;
            }
            if (kind == JoinKind.SEMI_WITH_PARTNER) {
                row = null;
            }
            System.arraycopy(inner, 0, output, leftWidth, output.length - leftWidth);
            return output;
        }
        return null;
    }

    @Override
    public void allowUnread() {
        left.allowUnread();
        right.allowUnread();
    }

    @Override
    public void rewind() {
        row = null;
        left.rewind();
    }

    @Override
    public void close() {
        left.close();
        right.close();
    }
}
