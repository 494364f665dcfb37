package dev.mainstay.sql.function.aggregate;

import static dev.mainstay.sql.function.StrictArguments.integer;
import static dev.mainstay.sql.function.StrictArguments.text;

import dev.mainstay.sql.function.Aggregate;
import dev.mainstay.sql.function.Builtins;
import dev.mainstay.sql.function.number.NumericMath;
import dev.mainstay.sql.type.Numeric;
import dev.mainstay.sql.type.NumericScale;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// `sum` and `avg` of numeric, and `variance` and `stddev` of numeric and integers. All are
/// computed from exact sums of the values and their squares.
final class NumericStatistics {

    private enum Result {
        SUM,
        AVERAGE,
        SAMPLE_VARIANCE,
        SAMPLE_DEVIATION,
        VARIANCE,
        DEVIATION
    }

    private NumericStatistics() {}

    static void register(Builtins builtins) {
        add(builtins, Result.SUM, 2114);
        add(builtins, Result.AVERAGE, 2103);
        add(builtins, Result.SAMPLE_VARIANCE, 2148, 2149, 2150, 2153, 2641, 2642, 2643, 2646);
        add(builtins, Result.SAMPLE_DEVIATION, 2154, 2155, 2156, 2159, 2712, 2713, 2714, 2717);
        add(builtins, Result.VARIANCE, 2718, 2719, 2720, 2723);
        add(builtins, Result.DEVIATION, 2724, 2725, 2726, 2729);
    }

    private static void add(Builtins builtins, Result result, int... oids) {
        for (int oid : oids) {
            builtins.aggregate(oid, _ -> new Moments(result));
        }
    }

    private static final class Moments implements Aggregate.Combinable {

        private final Result result;
        private long count;
        private final ExactSum sum = new ExactSum();

        /// The sum of squares, which may overflow a numeric even if the variance does not.
        private BigDecimal squares = BigDecimal.ZERO;

        /// NaN and the infinities are counted separately, so that they can be removed again.
        private long notNumbers;

        private long infinities;
        private long negativeInfinities;

        /// The number of values that have the greatest scale, which is the scale of the result.
        private long widest;

        Moments(Result result) {
            this.result = result;
        }

        @Override
        public void add(@Nullable Object[] arguments) {
            if (arguments[0] == null) {
                return;
            }
            var value = numeric(arguments[0]);
            count++;
            if (!value.isFinite()) {
                countSpecial(value, 1);
                return;
            }
            if (value.scale() > sum.scale()) {
                widest = 1;
            } else if (value.scale() == sum.scale()) {
                widest++;
            }
            sum.add(value);
            if (result.compareTo(Result.AVERAGE) > 0) {
                squares = squares.add(square(value));
            }
        }

        /// Writes the sums as text, because they may exceed the range of a numeric.
        @Override
        public @Nullable Object[] partial() {
            return new Object[] {
                count,
                sum.value().toString(),
                squares.toString(),
                notNumbers,
                infinities,
                negativeInfinities
            };
        }

        @Override
        public void combine(@Nullable Object[] partial) {
            count += integer(partial[0]);
            sum.add(new BigDecimal(text(partial[1])));
            squares = squares.add(new BigDecimal(text(partial[2])));
            notNumbers += integer(partial[3]);
            infinities += integer(partial[4]);
            negativeInfinities += integer(partial[5]);
        }

        private static BigDecimal square(Numeric value) {
            var number = value.toBigDecimal();
            return number.multiply(number);
        }

        private static Numeric numeric(Object value) {
            return value instanceof Numeric n ? n : Numeric.of(((Number) value).longValue());
        }

        private void countSpecial(Numeric value, int by) {
            if (value.isNaN()) {
                notNumbers += by;
            } else if (value.signum() > 0) {
                infinities += by;
            } else {
                negativeInfinities += by;
            }
        }

        @Override
        public boolean remove(@Nullable Object[] arguments) {
            if (arguments[0] == null) {
                return true;
            }
            var value = numeric(Objects.requireNonNull(arguments[0]));
            if (!value.isFinite()) {
                count--;
                countSpecial(value, -1);
                return true;
            }
            if (value.scale() == sum.scale() && value.scale() > 0 && --widest == 0) {
                // The remaining values have smaller scales, which this state does not record.
                return false;
            }
            count--;
            sum.subtract(value);
            if (result.compareTo(Result.AVERAGE) > 0) {
                squares = squares.subtract(square(value));
            }
            return true;
        }

        @Override
        public @Nullable Object result() {
            boolean isSample =
                    result == Result.SAMPLE_VARIANCE || result == Result.SAMPLE_DEVIATION;
            if (count <= (isSample ? 1 : 0)) {
                return null;
            }
            if (notNumbers + infinities + negativeInfinities > 0) {
                return special();
            }
            return switch (result) {
                case SUM -> Numeric.of(sum.value());
                case AVERAGE -> quotient(sum.value(), BigDecimal.valueOf(count));
                case SAMPLE_VARIANCE, VARIANCE -> variance(isSample);
                case SAMPLE_DEVIATION, DEVIATION -> {
                    var variance = variance(isSample);
                    yield NumericMath.squareRoot(variance, variance.scale());
                }
            };
        }

        private Numeric special() {
            boolean isSum = result == Result.SUM || result == Result.AVERAGE;
            if (!isSum || notNumbers > 0 || (infinities > 0 && negativeInfinities > 0)) {
                return Numeric.NAN;
            }
            return infinities > 0 ? Numeric.INFINITY : Numeric.NEGATIVE_INFINITY;
        }

        private Numeric variance(boolean isSample) {
            var number = BigDecimal.valueOf(count);
            var difference = number.multiply(squares).subtract(sum.value().multiply(sum.value()));
            if (difference.signum() <= 0) {
                return Numeric.ZERO;
            }
            var divisor = number.multiply(BigDecimal.valueOf(isSample ? count - 1 : count));
            return quotient(difference, divisor);
        }

        private static Numeric quotient(BigDecimal dividend, BigDecimal divisor) {
            int scale = NumericScale.ofQuotient(dividend, divisor);
            return Numeric.of(dividend.divide(divisor, scale, RoundingMode.HALF_UP));
        }
    }
}
