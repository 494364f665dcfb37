package dev.mainstay.sql.execute.node;

import dev.mainstay.sql.access.BuiltInFunctionGrants;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.execute.Evaluator;
import dev.mainstay.sql.execute.Execution;
import dev.mainstay.sql.execute.Rows;
import dev.mainstay.sql.execute.expression.Evaluators;
import dev.mainstay.sql.function.BuiltInProcedures;
import dev.mainstay.sql.plan.tree.Plan;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.statemachine.tuning.Thresholds;
import org.jspecify.annotations.Nullable;

/// Appends the values of window functions to each input row. PostgreSQL's counterpart is
/// `nodeWindowAgg.c`.
final class WindowRows implements Rows {

    private static final int ROWS_BETWEEN_FORGETTING = Thresholds.of(256, 2);

    private final WindowPartition partition;
    private final PeerGroup peers;
    private final WindowFrame frame;
    private final WindowFunction[] functions;

    /// Whether a function uses the frame. Finding its end can require reading the whole partition.
    private boolean isFrameUsed;

    private final Evaluator runCondition;
    private final boolean isPartitioned;
    private boolean isOver;
    private final int inputWidth;
    private final @Nullable Object[] output;

    /// The number of the next row in its partition, or -1 if a new partition begins.
    private long row = -1;

    WindowRows(Plan.WindowAgg plan, Execution execution) {
        partition =
                new WindowPartition(
                        execution.open(plan.input()),
                        SortRows.order(plan.partitionBy(), execution),
                        SortRows.order(plan.orderBy(), execution),
                        execution);
        peers = new PeerGroup(partition);
        frame = new WindowFrame(plan, partition, peers, execution);
        functions = new WindowFunction[plan.calls().size()];
        for (int i = 0; i < functions.length; i++) {
            functions[i] = function(plan.calls().get(i), execution);
        }
        runCondition = Evaluators.condition(plan.runCondition(), execution);
        isPartitioned = !plan.partitionBy().isEmpty();
        inputWidth = plan.input().width();
        output = new @Nullable Object[plan.width()];
    }

    private WindowFunction function(Expr.WindowCall call, Execution execution) {
        if (call.isAggregate()) {
            isFrameUsed = true;
            return new WindowAggregate(call, partition, frame, execution);
        }
        BuiltInFunctionGrants.check(call.function(), execution.env());
        var procedure = BuiltInProcedures.get(call.function());
        var arguments = Evaluators.compile(call.arguments(), execution);
        var ranking = RankFunctions.of(procedure.source(), arguments, partition, peers);
        if (ranking != null) {
            return ranking;
        }
        var value = WindowValueFunctions.of(procedure.source(), arguments, partition, frame);
        isFrameUsed |= WindowValueFunctions.isInFrame(value);
        if (value == null) {
            throw SqlException.unsupported("window function " + procedure.name());
        }
        return value;
    }

    @Override
    public @Nullable Object @Nullable [] next() {
        while (!isOver) {
            var found = compute();
            if (found == null || runCondition.isTrue(found, Evaluator.NO_ROW)) {
                return found;
            }
            isOver = !isPartitioned;
            row = -1;
        }
        return null;
    }

    private @Nullable Object @Nullable [] compute() {
        if (row < 0 || !partition.has(row)) {
            if (!partition.begin()) {
                return null;
            }
            row = 0;
        }
        peers.move(row);
        if (isFrameUsed) {
            frame.move(row);
        }
        System.arraycopy(partition.row(row), 0, output, 0, inputWidth);
        for (int i = 0; i < functions.length; i++) {
            output[inputWidth + i] = functions[i].value(row);
        }
        if (row % ROWS_BETWEEN_FORGETTING == 0) {
            forget();
        }
        row++;
        return output;
    }

    private void forget() {
        long needed = isFrameUsed ? frame.needsFrom() : row;
        for (var function : functions) {
            needed = Math.min(needed, function.needsFrom(row));
        }
        partition.discardBefore(needed);
    }

    @Override
    public void rewind() {
        row = -1;
        isOver = false;
        partition.rewind();
        frame.forgetOffsets();
    }

    @Override
    public void close() {
        partition.close();
    }
}
