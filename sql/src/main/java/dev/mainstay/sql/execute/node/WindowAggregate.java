package dev.mainstay.sql.execute.node;

import dev.mainstay.sql.execute.Execution;
import dev.mainstay.sql.function.Aggregate;
import dev.mainstay.sql.function.ProcedureCatalog;
import dev.mainstay.sql.kind.FrameExclusion;
import dev.mainstay.sql.kind.Volatility;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.ExprTree;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// An aggregate over a frame. Rows that enter the frame are added, and those that leave it are
/// taken out where the aggregate can do that; else it begins again.
final class WindowAggregate implements WindowFunction {

    private final AggregateStep step;
    private final WindowPartition partition;
    private final WindowFrame frame;
    private final long limit;
    private Aggregate.@Nullable State state;
    private boolean canRemove;

    /// What has been added.
    private long from;

    private long to;
    private @Nullable Object result;

    WindowAggregate(
            Expr.WindowCall call,
            WindowPartition partition,
            WindowFrame frame,
            Execution execution) {
        step =
                new AggregateStep(
                        new Expr.AggregateCall(
                                call.function(),
                                call.type(),
                                List.of(),
                                call.arguments(),
                                List.of(),
                                false,
                                call.filter(),
                                call.isStar(),
                                false,
                                0,
                                call.location()),
                        execution);
        this.partition = partition;
        this.frame = frame;
        limit = execution.memory().work();
        // What is taken out must be what was put in.
        canRemove = !ExprTree.contains(call, part -> isVolatile(part, execution));
    }

    private static boolean isVolatile(Expr expression, Execution execution) {
        return switch (expression) {
            case Expr.FunctionCall call ->
                    ProcedureCatalog.get(execution.catalog(), call.function()).volatility()
                            == Volatility.VOLATILE;
            case Expr.SubPlan subPlan -> subPlan.isVolatile();
            case Expr.NextValue _ -> true;
            default -> false;
        };
    }

    @Override
    public @Nullable Object value(long row) {
        if (frame.exclusion() != FrameExclusion.NO_OTHERS) {
            return alone(row);
        }
        if (row == 0) {
            state = null;
        }
        var present = state;
        if (present != null && frame.start() == from && frame.end() == to) {
            return result;
        }
        if (present == null || !advance(present)) {
            present = step.begin(partition.row(row), limit);
            state = present;
            from = frame.start();
            to = from;
        }
        for (; to < frame.end(); to++) {
            step.add(present, partition.row(to));
        }
        result = present.result();
        return result;
    }

    /// Takes out what has left the frame; false if the aggregate must begin again.
    private boolean advance(Aggregate.State present) {
        if (frame.start() < from || frame.end() < to || frame.start() >= to) {
            return frame.start() == from && frame.end() >= to;
        }
        for (; from < frame.start(); from++) {
            if (!canRemove || !step.remove(present, partition.row(from))) {
                canRemove = false;
                return false;
            }
        }
        return true;
    }

    /// With EXCLUDE, each frame by itself.
    private @Nullable Object alone(long row) {
        var fresh = step.begin(partition.row(row), limit);
        for (long at = frame.start(); at < frame.end(); at++) {
            if (!frame.isExcluded(at)) {
                step.add(fresh, partition.row(at));
            }
        }
        return fresh.result();
    }

    @Override
    public long needsFrom(long row) {
        return frame.isFixedAtStart() && frame.exclusion() == FrameExclusion.NO_OTHERS
                ? Math.min(row, to)
                : Math.min(row, frame.start());
    }
}
