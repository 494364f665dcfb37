package dev.mainstay.sql.execute.node;

import dev.mainstay.sql.execute.Execution;
import dev.mainstay.sql.kind.FrameMode;
import dev.mainstay.sql.plan.tree.Plan;
import dev.mainstay.sql.query.Expr;
import org.jspecify.annotations.Nullable;

/// One bound of `RANGE BETWEEN offset …`: a distance from the current row's sort key.
final class RangeOffset {

    private final int column;
    private final boolean isDescending;
    private final boolean areNullsFirst;
    private final InRangeComparison distance;

    private RangeOffset(Expr.SortKey key, int column, InRangeComparison distance) {
        this.column = column;
        isDescending = key.isDescending();
        areNullsFirst = key.areNullsFirst();
        this.distance = distance;
    }

    /// Returns null unless the frame is a RANGE with this offset.
    static @Nullable RangeOffset of(
            Plan.WindowAgg plan, @Nullable Expr offset, boolean isPreceding, Execution execution) {
        if (plan.frame().mode() != FrameMode.RANGE || offset == null) {
            return null;
        }
        var key = plan.orderBy().getFirst();
        if (!(key.expression() instanceof Expr.Slot slot)) {
            throw new AssertionError("sorts by an expression: " + key);
        }
        boolean isSubtracted = isPreceding != key.isDescending();
        return new RangeOffset(
                key,
                slot.column(),
                InRangeComparison.of(slot.type(), offset.type(), isSubtracted, execution));
    }

    /// Returns whether a row comes before the frame's start.
    boolean isBefore(@Nullable Object[] row, @Nullable Object[] current, @Nullable Object offset) {
        var x = row[column];
        var base = current[column];
        if (x == null || base == null || offset == null) {
            // NULLs are in range only of each other.
            return areNullsFirst ? x == null && base != null : x != null && base == null;
        }
        int order = distance.compare(x, base, offset);
        return isDescending ? order > 0 : order < 0;
    }

    /// Returns whether a row comes after the frame's end.
    boolean isAfter(@Nullable Object[] row, @Nullable Object[] current, @Nullable Object offset) {
        var x = row[column];
        var base = current[column];
        if (x == null || base == null || offset == null) {
            return areNullsFirst ? x != null && base == null : x == null && base != null;
        }
        int order = distance.compare(x, base, offset);
        return isDescending ? order < 0 : order > 0;
    }
}
