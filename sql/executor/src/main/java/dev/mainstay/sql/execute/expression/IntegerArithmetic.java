package dev.mainstay.sql.execute.expression;

import dev.mainstay.sql.error.ValueErrors;
import dev.mainstay.sql.execute.Evaluator;
import org.jspecify.annotations.Nullable;

/// Addition, subtraction and multiplication of integers. The `Long` variants accept operands of any
/// two sizes.
final class IntegerArithmetic {

    private IntegerArithmetic() {}

    record Add(Evaluator a, Evaluator b) implements Evaluator {
        @Override
        public @Nullable Object value(@Nullable Object[] left, @Nullable Object[] right) {
            return (a.value(left, right) instanceof Integer x
                            && b.value(left, right) instanceof Integer y)
                    ? fit((long) x + y)
                    : null;
        }
    }

    record Subtract(Evaluator a, Evaluator b) implements Evaluator {
        @Override
        public @Nullable Object value(@Nullable Object[] left, @Nullable Object[] right) {
            return (a.value(left, right) instanceof Integer x
                            && b.value(left, right) instanceof Integer y)
                    ? fit((long) x - y)
                    : null;
        }
    }

    record Multiply(Evaluator a, Evaluator b) implements Evaluator {
        @Override
        public @Nullable Object value(@Nullable Object[] left, @Nullable Object[] right) {
            return (a.value(left, right) instanceof Integer x
                            && b.value(left, right) instanceof Integer y)
                    ? fit((long) x * y)
                    : null;
        }
    }

    record AddLong(Evaluator a, Evaluator b) implements Evaluator {
        @Override
        public @Nullable Object value(@Nullable Object[] left, @Nullable Object[] right) {
            if (!(a.value(left, right) instanceof Number x
                    && b.value(left, right) instanceof Number y)) {
                return null;
            }
            long p = x.longValue();
            long q = y.longValue();
            long sum = p + q;
            // The sum overflowed if its sign differs from that of both operands.
            if (((p ^ sum) & (q ^ sum)) < 0) {
                throw ValueErrors.outOfRange("bigint");
            }
            return sum;
        }
    }

    record SubtractLong(Evaluator a, Evaluator b) implements Evaluator {
        @Override
        public @Nullable Object value(@Nullable Object[] left, @Nullable Object[] right) {
            if (!(a.value(left, right) instanceof Number x
                    && b.value(left, right) instanceof Number y)) {
                return null;
            }
            long p = x.longValue();
            long q = y.longValue();
            long difference = p - q;
            if (((p ^ q) & (p ^ difference)) < 0) {
                throw ValueErrors.outOfRange("bigint");
            }
            return difference;
        }
    }

    record MultiplyLong(Evaluator a, Evaluator b) implements Evaluator {
        @Override
        public @Nullable Object value(@Nullable Object[] left, @Nullable Object[] right) {
            if (!(a.value(left, right) instanceof Number x
                    && b.value(left, right) instanceof Number y)) {
                return null;
            }
            try {
                return Math.multiplyExact(x.longValue(), y.longValue());
            } catch (ArithmeticException _) {
                throw ValueErrors.outOfRange("bigint");
            }
        }
    }

    private static Integer fit(long value) {
        if (value != (int) value) {
            throw ValueErrors.outOfRange("integer");
        }
        return (int) value;
    }
}
