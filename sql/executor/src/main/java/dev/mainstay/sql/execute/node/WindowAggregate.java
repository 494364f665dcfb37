package dev.mainstay.sql.execute.node;

import dev.mainstay.sql.execute.Execution;
import dev.mainstay.sql.function.Aggregate;
import dev.mainstay.sql.kind.FrameExclusion;
import dev.mainstay.sql.query.Expr;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// An aggregate over a window frame. Rows that enter the frame are added. Rows that leave it are
/// removed if the aggregate supports that; otherwise it restarts.
final class WindowAggregate implements WindowFunction {

    private final AggregateStep step;
    private final WindowPartition partition;
    private final WindowFrame frame;
    private final long limit;
    private Aggregate.@Nullable State state;
    private final boolean canRemove;

    /// The range of rows that the state contains.
    private long from;

    private long to;
    private @Nullable Object result;

    WindowAggregate(
            Expr.WindowCall call,
            WindowPartition partition,
            WindowFrame frame,
            Execution execution) {
        // A volatile argument would remove another value than it added.
        boolean isVolatile = VolatileCalls.areIn(call, execution);
        UserAggregate.checkWindow(call.function(), execution.catalog());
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
                        !frame.isFixedAtStart() && !isVolatile,
                        execution);
        this.partition = partition;
        this.frame = frame;
        limit = execution.memory().work();
        canRemove = !isVolatile;
    }

    @Override
    public @Nullable Object value(long row) {
        if (frame.exclusion() != FrameExclusion.NO_OTHERS) {
            return aggregateFromScratch(row);
        }
        if (row == 0) {
            state = null;
        }
        var current = state;
        if (current != null && frame.start() == from && frame.end() == to) {
            return result;
        }
        if (current == null || !advance(current)) {
            current = step.begin(partition.row(row), limit);
            state = current;
            from = frame.start();
            to = from;
        }
        for (; to < frame.end(); to++) {
            step.add(current, partition.row(to));
        }
        result = current.result();
        return result;
    }

    /// Removes the rows that have left the frame. Returns false if the aggregate must restart.
    private boolean advance(Aggregate.State current) {
        if (frame.start() < from || frame.end() < to || frame.start() >= to) {
            return frame.start() == from && frame.end() >= to;
        }
        for (; from < frame.start(); from++) {
            if (!canRemove || !step.remove(current, partition.row(from))) {

                return false;
            }
        }
        return true;
    }

    /// Aggregates one frame from scratch, as EXCLUDE requires.
    private @Nullable Object aggregateFromScratch(long row) {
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
