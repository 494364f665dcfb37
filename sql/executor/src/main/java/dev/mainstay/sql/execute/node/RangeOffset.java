package dev.mainstay.sql.execute.node;

import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.execute.Evaluator;
import dev.mainstay.sql.execute.Execution;
import dev.mainstay.sql.execute.expression.Evaluators;
import dev.mainstay.sql.function.BuiltInOperators;
import dev.mainstay.sql.function.InRangeComparison;
import dev.mainstay.sql.kind.FrameMode;
import dev.mainstay.sql.kind.TypeKind;
import dev.mainstay.sql.plan.tree.Plan;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.OperatorForm;
import dev.mainstay.sql.type.Codec;
import dev.mainstay.sql.type.Interval;
import dev.mainstay.sql.type.Oids;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// One bound of `RANGE BETWEEN offset …`: a distance from the current row's sort key.
final class RangeOffset {

    private static final long MICROS_PER_DAY = 86_400_000_000L;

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
                comparison(slot.type(), offset.type(), isSubtracted, execution));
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

    /// @param isSubtracted whether the base is moved towards smaller values
    private static InRangeComparison comparison(
            int type, int offsetType, boolean isSubtracted, Execution execution) {
        if (execution.type(type).kind() == TypeKind.DOMAIN) {
            return comparison(execution.type(type).base(), offsetType, isSubtracted, execution);
        }
        return switch (type) {
            case Oids.NUMERIC -> InRangeComparison.decimal(isSubtracted);
            case Oids.TIMETZ ->
                    InRangeComparison.timeWithZone(isSubtracted, execution.type(type).codec());
            case Oids.INT2, Oids.INT4, Oids.INT8 -> InRangeComparison.whole(isSubtracted);
            case Oids.FLOAT4, Oids.FLOAT8 -> InRangeComparison.floating(isSubtracted);
            case Oids.TIME -> InRangeComparison.time(isSubtracted);
            default -> byOperator(type, offsetType, isSubtracted, execution);
        };
    }

    private static InRangeComparison byOperator(
            int type, int offsetType, boolean isSubtracted, Execution execution) {
        var operator = BuiltInOperators.exact(isSubtracted ? "-" : "+", type, offsetType);
        if (operator == null) {
            throw SqlException.unsupported(
                    "RANGE with an offset for a column of type " + execution.type(type).name());
        }
        var end =
                Evaluators.compile(
                        new Expr.OperatorCall(
                                OperatorForm.PLAIN,
                                operator.oid(),
                                operator.function(),
                                operator.result(),
                                List.of(
                                        new Expr.Slot(0, 0, type, -1),
                                        new Expr.Slot(0, 1, offsetType, -1)),
                                0),
                        execution);
        var order = execution.type(operator.result()).codec();
        var offsets = execution.type(offsetType).codec();
        var zero = new Interval(0, 0, 0);
        boolean isDate = type == Oids.DATE;
        return (value, base, offset) -> {
            InRangeComparison.check(offsets.compare(offset, zero) < 0);
            if (!((Interval) offset).isFinite() && infinitySign(base) == (isSubtracted ? 1 : -1)) {
                // Infinity minus infinity: every value is in range.
                return 0;
            }
            var moved = end.value(new @Nullable Object[] {base, offset}, Evaluator.NO_ROW);
            return compare(order, isDate ? timestamp((Integer) value) : value, moved);
        };
    }

    private static int infinitySign(Object base) {
        return switch (base) {
            case Interval span -> span.infinitySign();
            case Integer days -> infinitySign(timestamp(days));
            case Long micros -> micros == Long.MAX_VALUE ? 1 : micros == Long.MIN_VALUE ? -1 : 0;
            default -> 0;
        };
    }

    /// A date moved by an interval is a timestamp.
    private static Object timestamp(int days) {
        return switch (days) {
            case Integer.MIN_VALUE -> Long.MIN_VALUE;
            case Integer.MAX_VALUE -> Long.MAX_VALUE;
            default -> days * MICROS_PER_DAY;
        };
    }

    private static int compare(Codec order, Object value, @Nullable Object end) {
        return end == null ? 0 : order.compare(value, end);
    }
}
