package dev.mainstay.sql.execute.node;

import dev.mainstay.sql.execute.Execution;
import dev.mainstay.sql.kind.FrameMode;
import dev.mainstay.sql.plan.tree.Plan;
import dev.mainstay.sql.query.Expr;
import org.jspecify.annotations.Nullable;

/// One end of `RANGE BETWEEN offset …`: a distance from the value that the present row is sorted
/// by.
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

    /// Null where the frame has no such end.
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

    /// Whether a row comes before the frame's start.
    boolean isBefore(@Nullable Object[] row, @Nullable Object[] present, @Nullable Object offset) {
        var x = row[column];
        var base = present[column];
        if (x == null || base == null || offset == null) {
            // Nulls are only near each other.
            return areNullsFirst ? x == null && base != null : x != null && base == null;
        }
        int place = distance.compare(x, base, offset);
        return isDescending ? place > 0 : place < 0;
    }

    /// Whether a row comes behind the frame's end.
    boolean isBehind(@Nullable Object[] row, @Nullable Object[] present, @Nullable Object offset) {
        var x = row[column];
        var base = present[column];
        if (x == null || base == null || offset == null) {
            return areNullsFirst ? x != null && base == null : x == null && base != null;
        }
        int place = distance.compare(x, base, offset);
        return isDescending ? place < 0 : place > 0;
    }
}
