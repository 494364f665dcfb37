package dev.mainstay.sql.function.number;

import static dev.mainstay.sql.function.StrictArguments.float8;
import static dev.mainstay.sql.function.StrictArguments.int4;
import static dev.mainstay.sql.function.StrictArguments.numeric;

import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.function.Builtins;
import dev.mainstay.sql.type.Numeric;

/// `width_bucket`: finds which of `count` equal buckets between two bounds holds a number. Numbers
/// outside the bounds get 0 or `count + 1`. The bounds may be in either order.
///
/// The arithmetic is PostgreSQL 15's, step by step, because its rounding decides the bucket of a
/// number close to a border. So a number just inside the upper bound may get `count + 1` too.
public final class WidthBucket {

    private WidthBucket() {}

    public static void register(Builtins builtins) {
        builtins.many(
                        "width_bucket_float8",
                        (_, a) -> of(float8(a[0]), float8(a[1]), float8(a[2]), int4(a[3])))
                .many(
                        "width_bucket_numeric",
                        (_, a) -> of(numeric(a[0]), numeric(a[1]), numeric(a[2]), int4(a[3])));
    }

    private static SqlException invalid(String message) {
        return new SqlException(SqlState.INVALID_ARGUMENT_FOR_WIDTH_BUCKET_FUNCTION, message);
    }

    private static void check(int count, boolean hasNaN, boolean hasInfiniteBound) {
        if (count <= 0) {
            throw invalid("count must be greater than zero");
        }
        if (hasNaN) {
            throw invalid("operand, lower bound, and upper bound cannot be NaN");
        }
        if (hasInfiniteBound) {
            throw invalid("lower and upper bounds must be finite");
        }
    }

    private static int above(int count) {
        if (count == Integer.MAX_VALUE) {
            throw IntegerWidth.INT4.outOfRange();
        }
        return count + 1;
    }

    private static int of(double operand, double lower, double upper, int count) {
        check(
                count,
                Double.isNaN(operand) || Double.isNaN(lower) || Double.isNaN(upper),
                Double.isInfinite(lower) || Double.isInfinite(upper));
        if (lower == upper) {
            throw invalid("lower bound cannot equal upper bound");
        }
        if (lower < upper ? operand < lower : operand > lower) {
            return 0;
        }
        if (lower < upper ? operand >= upper : operand <= upper) {
            return above(count);
        }
        double bucket = count * (operand - lower) / (upper - lower) + 1;
        if (bucket < Integer.MAX_VALUE + 1.0) {
            return (int) bucket;
        }
        // PostgreSQL 15 converts the overflow to a meaningless integer.
        double part = (operand / 2 - lower / 2) / (upper / 2 - lower / 2);
        return Math.min((int) (count * part), count - 1) + 1;
    }

    private static int of(Numeric operand, Numeric lower, Numeric upper, int count) {
        check(
                count,
                operand.isNaN() || lower.isNaN() || upper.isNaN(),
                lower.isInfinite() || upper.isInfinite());
        int order = Integer.signum(lower.compareTo(upper));
        if (order == 0) {
            throw invalid("lower bound cannot equal upper bound");
        }
        if (Integer.signum(operand.compareTo(lower)) * order > 0) {
            return 0;
        }
        if (Integer.signum(operand.compareTo(upper)) * order <= 0) {
            return above(count);
        }
        var passed =
                operand.subtract(lower).multiply(Numeric.of(count)).divide(upper.subtract(lower));
        return above(passed.toBigDecimal().intValue());
    }
}
