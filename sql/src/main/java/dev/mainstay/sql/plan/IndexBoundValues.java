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

/// Makes a value that a column is compared with into one of the column's own type, as an index
/// needs it: `int8_column = 5::int4`.
final class IndexBoundValues {

    private static final int INT8_LESS_OR_EQUAL = 414;
    private static final int INT8_LESS_OR_EQUAL_FUNCTION = 471;
    private static final int INT4_OF_INT8 = 480;
    private static final int INT2_OF_INT8 = 714;

    private IndexBoundValues() {}

    /// Null if that would not always say the same.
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

    /// As [#fit], for a value that must be equal: one that has no place in a smaller integer column
    /// becomes null, which finds nothing.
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

    /// As [#fitEqual], for the elements of the array on the right of an equality. One that the
    /// column cannot have is left out.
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

    /// Dates go on where timestamps have ended.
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

    /// The value as it was before [#fit] or [#fitEqual], to show it.
    static Expr written(Expr value) {
        if (value instanceof Expr.Case choice && choice.whens().size() == 1) {
            return written(choice.whens().getFirst().result());
        }
        return value instanceof Expr.FunctionCall call
                        && call.form() == Expr.Form.IMPLICIT_CAST
                        && call.arguments().size() == 1
                ? call.arguments().getFirst()
                : value;
    }

    private static boolean isSameText(int a, int b) {
        return isText(a) && isText(b);
    }

    /// Dates and times are numbers too, but not of the same things.
    private static boolean isInteger(int type) {
        return type == Oids.INT8 || type == Oids.INT4 || type == Oids.INT2;
    }

    private static boolean isText(int type) {
        return type == Oids.TEXT || type == Oids.VARCHAR;
    }

    /// Whether each value of one type is one of the other, and compares alike.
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

    /// The number in the type of an integer column, if it has a place there.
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
