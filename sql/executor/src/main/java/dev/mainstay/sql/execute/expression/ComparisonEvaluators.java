package dev.mainstay.sql.execute.expression;

import dev.mainstay.sql.execute.Evaluator;
import dev.mainstay.sql.type.UnreadValue;
import org.jspecify.annotations.Nullable;

/// Fast comparisons of integers and texts. `accepted` says which outcomes are true: bit 0 less, bit
/// 1 equal, bit 2 greater.
final class ComparisonEvaluators {

    private ComparisonEvaluators() {}

    static Evaluator ints(Evaluator a, Evaluator b, int accepted) {
        return a instanceof ColumnEvaluator(int column)
                        && b instanceof ConstantEvaluator(Integer constant)
                ? new ColumnWithInt(column, constant, accepted)
                : new Ints(a, b, accepted);
    }

    static Evaluator longs(Evaluator a, Evaluator b, int accepted) {
        return a instanceof ColumnEvaluator(int column)
                        && b instanceof ConstantEvaluator(Long constant)
                ? new ColumnWithLong(column, constant, accepted)
                : new Longs(a, b, accepted);
    }

    static Evaluator numbers(Evaluator a, Evaluator b, int accepted) {
        return new Numbers(a, b, accepted);
    }

    static Evaluator texts(Evaluator a, Evaluator b, boolean isEqual) {
        return new Texts(a, b, isEqual);
    }

    private static boolean holds(int order, int accepted) {
        return (accepted >> (order + 1) & 1) != 0;
    }

    private record ColumnWithInt(int column, int constant, int accepted) implements Evaluator {

        @Override
        public @Nullable Object value(@Nullable Object[] left, @Nullable Object[] right) {
            return left[column] == null ? null : isTrue(left, right);
        }

        @Override
        public boolean isTrue(@Nullable Object[] left, @Nullable Object[] right) {
            return UnreadValue.resolve(left[column]) instanceof Integer x
                    && holds(Integer.compare(x, constant), accepted);
        }
    }

    private record ColumnWithLong(int column, long constant, int accepted) implements Evaluator {

        @Override
        public @Nullable Object value(@Nullable Object[] left, @Nullable Object[] right) {
            return left[column] == null ? null : isTrue(left, right);
        }

        @Override
        public boolean isTrue(@Nullable Object[] left, @Nullable Object[] right) {
            return UnreadValue.resolve(left[column]) instanceof Long x
                    && holds(Long.compare(x, constant), accepted);
        }
    }

    private record Ints(Evaluator a, Evaluator b, int accepted) implements Evaluator {

        @Override
        public @Nullable Object value(@Nullable Object[] left, @Nullable Object[] right) {
            return (a.value(left, right) instanceof Integer x
                            && b.value(left, right) instanceof Integer y)
                    ? holds(Integer.compare(x, y), accepted)
                    : null;
        }

        @Override
        public boolean isTrue(@Nullable Object[] left, @Nullable Object[] right) {
            return a.value(left, right) instanceof Integer x
                    && b.value(left, right) instanceof Integer y
                    && holds(Integer.compare(x, y), accepted);
        }
    }

    private record Longs(Evaluator a, Evaluator b, int accepted) implements Evaluator {

        @Override
        public @Nullable Object value(@Nullable Object[] left, @Nullable Object[] right) {
            return (a.value(left, right) instanceof Long x
                            && b.value(left, right) instanceof Long y)
                    ? holds(Long.compare(x, y), accepted)
                    : null;
        }

        @Override
        public boolean isTrue(@Nullable Object[] left, @Nullable Object[] right) {
            return a.value(left, right) instanceof Long x
                    && b.value(left, right) instanceof Long y
                    && holds(Long.compare(x, y), accepted);
        }
    }

    /// Compares integers of any two sizes.
    private record Numbers(Evaluator a, Evaluator b, int accepted) implements Evaluator {

        @Override
        public @Nullable Object value(@Nullable Object[] left, @Nullable Object[] right) {
            return (a.value(left, right) instanceof Number x
                            && b.value(left, right) instanceof Number y)
                    ? holds(Long.compare(x.longValue(), y.longValue()), accepted)
                    : null;
        }
    }

    private record Texts(Evaluator a, Evaluator b, boolean isEqual) implements Evaluator {

        @Override
        public @Nullable Object value(@Nullable Object[] left, @Nullable Object[] right) {
            return (a.value(left, right) instanceof String x
                            && b.value(left, right) instanceof String y)
                    ? x.equals(y) == isEqual
                    : null;
        }

        @Override
        public boolean isTrue(@Nullable Object[] left, @Nullable Object[] right) {
            return a.value(left, right) instanceof String x
                    && b.value(left, right) instanceof String y
                    && x.equals(y) == isEqual;
        }
    }
}
