package dev.mainstay.sql.plan;

import dev.mainstay.sql.function.BuiltInCasts;
import dev.mainstay.sql.function.BuiltInOperators;
import dev.mainstay.sql.kind.CastMethod;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.OperatorForm;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.PgArray;
import dev.mainstay.sql.type.Types;
import dev.mainstay.sql.type.time.Timestamps;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Converts a comparison value to the column's own type, as an index key needs it: `int8_column =
/// 5::int4`. PostgreSQL uses cross-type btree operators instead.
final class IndexBoundValues {

    private static final int INT8_LESS_OR_EQUAL = 414;
    private static final int INT8_LESS_OR_EQUAL_FUNCTION = 471;
    private static final int INT4_OF_INT8 = 480;
    private static final int INT2_OF_INT8 = 714;

    private IndexBoundValues() {}

    /// Returns the converted value, or null if converting could change the comparison's result.
    static @Nullable Expr fit(Expr value, int from, int column) {
        if (from == column || isSameText(from, column)) {
            return value;
        }
        if (value instanceof Expr.Const known && known.value() instanceof Number number) {
            var fitted = integer(number, column);
            if (fitted != null) {
                return new Expr.Const(column, -1, fitted, 0);
            }
        }
        if (isWider(from, column) && !isTooLate(value, from)) {
            var cast = BuiltInCasts.of(from, column);
            return cast == null || cast.method() != CastMethod.FUNCTION
                    ? null
                    : new Expr.FunctionCall(
                            cast.function(),
                            column,
                            -1,
                            Expr.Form.IMPLICIT_CAST,
                            List.of(value),
                            0);
        }
        return null;
    }

    /// Like [#fit], for an equality. A value that is out of range for a smaller integer column
    /// becomes NULL, which finds nothing.
    static @Nullable Expr fitEqual(Expr value, int from, int column) {
        var fitted = fit(value, from, column);
        boolean isSmaller = column == Oids.INT4 || column == Oids.INT2;
        if (fitted != null || from != Oids.INT8 || !isSmaller || Costs.of(value) > 0) {
            return fitted;
        }
        long most = column == Oids.INT4 ? Integer.MAX_VALUE : Short.MAX_VALUE;
        var fits = List.of(ordered(known(-most - 1), value), ordered(value, known(most)));
        var cast =
                new Expr.FunctionCall(
                        column == Oids.INT4 ? INT4_OF_INT8 : INT2_OF_INT8,
                        column,
                        -1,
                        Expr.Form.IMPLICIT_CAST,
                        List.of(value),
                        0);
        var when = new Expr.When(new Expr.Bool(Expr.BoolKind.AND, fits, 0), cast);
        return new Expr.Case(null, List.of(when), null, column, 0);
    }

    /// Like [#fitEqual], for the array of `= ANY`. Elements that the column cannot hold are left
    /// out.
    static @Nullable Expr fitElements(Expr array, int equality) {
        var operator = BuiltInOperators.get(equality);
        if (operator.left() == operator.right()) {
            return array;
        }
        var column = Types.of(operator.left());
        if (column == null
                || !isInteger(operator.left())
                || !isInteger(operator.right())
                || !(array instanceof Expr.Const known)
                || !(known.value() instanceof PgArray values)) {
            return null;
        }
        var fitted = new ArrayList<@Nullable Object>();
        for (var element : values.elements()) {
            if (element != null) {
                var own = integer((Number) element, column.oid());
                if (own != null) {
                    fitted.add(own);
                }
            }
        }
        return new Expr.Const(column.array(), -1, PgArray.of(column, fitted.toArray()), 0);
    }

    /// Returns whether the value is a date beyond the range of timestamps.
    private static boolean isTooLate(Expr value, int from) {
        return from == Oids.DATE
                && value instanceof Expr.Const known
                && known.value() instanceof Integer day
                && Timestamps.isFiniteDate(day)
                && !Timestamps.hasTimestamp(day);
    }

    private static Expr known(long value) {
        return new Expr.Const(Oids.INT8, -1, value, 0);
    }

    private static Expr ordered(Expr a, Expr b) {
        return new Expr.OperatorCall(
                OperatorForm.PLAIN,
                INT8_LESS_OR_EQUAL,
                INT8_LESS_OR_EQUAL_FUNCTION,
                Oids.BOOL,
                List.of(a, b),
                0);
    }

    private static boolean isSameText(int a, int b) {
        return isText(a) && isText(b);
    }

    /// Tests the SQL type, because dates and times are Java numbers too.
    private static boolean isInteger(int type) {
        return type == Oids.INT8 || type == Oids.INT4 || type == Oids.INT2;
    }

    private static boolean isText(int type) {
        return type == Oids.TEXT || type == Oids.VARCHAR;
    }

    /// Returns whether `to` holds every value of `from`, in the same order.
    private static boolean isWider(int from, int to) {
        return switch (to) {
            case Oids.INT8 -> from == Oids.INT4 || from == Oids.INT2;
            case Oids.INT4 -> from == Oids.INT2;
            case Oids.FLOAT8 -> from == Oids.FLOAT4;
            case Oids.TIMESTAMP -> from == Oids.DATE;
            case Oids.TIMESTAMPTZ -> from == Oids.DATE || from == Oids.TIMESTAMP;
            default -> false;
        };
    }

    /// Returns the number in the type of an integer column, or null if it does not fit.
    private static @Nullable Object integer(Number number, int column) {
        if (number instanceof Float || number instanceof Double) {
            return null;
        }
        long value = number.longValue();
        return switch (column) {
            case Oids.INT8 -> value;
            case Oids.INT4 -> value == (int) value ? (Object) (int) value : null;
            case Oids.INT2 -> value == (short) value ? (Object) (short) value : null;
            default -> null;
        };
    }
}
