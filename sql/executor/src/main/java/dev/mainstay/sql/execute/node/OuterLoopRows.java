package dev.mainstay.sql.execute.node;

import dev.mainstay.sql.execute.Evaluator;
import dev.mainstay.sql.execute.Execution;
import dev.mainstay.sql.execute.Rows;
import dev.mainstay.sql.execute.StepStatistics;
import dev.mainstay.sql.execute.expression.Evaluators;
import dev.mainstay.sql.plan.tree.Plan;
import dev.mainstay.sql.query.Query.JoinKind;
import java.util.Arrays;
import java.util.BitSet;
import org.jspecify.annotations.Nullable;

/// A nested loop for RIGHT and FULL joins. The right side must produce the same rows in the same
/// order each time, because matched rows are remembered by position.
final class OuterLoopRows implements Rows {

    private final Execution execution;
    private final @Nullable StepStatistics actual;
    private final boolean isFull;
    private final Rows left;
    private final Rows right;
    private final Evaluator condition;
    private final int leftWidth;
    private final @Nullable Object[] output;
    private final BitSet matched = new BitSet();
    private @Nullable Object @Nullable [] row;
    private boolean isMatched;
    private boolean hasRightBegun;
    private boolean isLeftDone;
    private int position;

    OuterLoopRows(Plan.NestedLoop loop, Execution execution) {
        this.execution = execution;
        actual = execution.statistics(loop);
        isFull = loop.kind() == JoinKind.FULL;
        left = execution.open(loop.left());
        right = execution.open(loop.right());
        condition = Evaluators.condition(loop.condition(), execution);
        leftWidth = loop.left().width();
        output = new @Nullable Object[loop.width()];
    }

    static boolean isFor(JoinKind kind) {
        return kind == JoinKind.RIGHT || kind == JoinKind.FULL;
    }

    @Override
    public @Nullable Object @Nullable [] next() {
        while (!isLeftDone) {
            var outer = row;
            if (outer == null) {
                outer = left.next();
                isMatched = false;
                beginRight();
                if (outer == null) {
                    isLeftDone = true;
                    Arrays.fill(output, 0, leftWidth, null);
                    break;
                }
                row = outer;
                System.arraycopy(outer, 0, output, 0, leftWidth);
            }
            if (match(outer)) {
                return output;
            }
            row = null;
            if (isFull && !isMatched) {
                Arrays.fill(output, leftWidth, output.length, null);
                return output;
            }
        }
        return unmatched();
    }

    private void beginRight() {
        if (hasRightBegun) {
            right.rewind();
        }
        hasRightBegun = true;
        position = 0;
    }

    private boolean match(@Nullable Object[] outer) {
        for (var inner = right.next(); inner != null; inner = right.next()) {
            execution.checkCancelled();
            int number = position++;
            if (condition.isTrue(outer, inner)) {
                isMatched = true;
                matched.set(number);
                System.arraycopy(inner, 0, output, leftWidth, output.length - leftWidth);
                return true;
            }
            if (actual != null) {
                actual.removedByJoinFilter++;
            }
        }
        return false;
    }

    private @Nullable Object @Nullable [] unmatched() {
        for (var inner = right.next(); inner != null; inner = right.next()) {
            if (!matched.get(position++)) {
                System.arraycopy(inner, 0, output, leftWidth, output.length - leftWidth);
                return output;
            }
        }
        return null;
    }

    @Override
    public void rewind() {
        row = null;
        isLeftDone = false;
        matched.clear();
        left.rewind();
    }

    @Override
    public void close() {
        left.close();
        right.close();
    }
}
