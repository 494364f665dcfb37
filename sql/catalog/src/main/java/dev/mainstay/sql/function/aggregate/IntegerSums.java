package dev.mainstay.sql.function.aggregate;

import static dev.mainstay.sql.function.StrictArguments.integer;

import dev.mainstay.sql.function.Aggregate;
import dev.mainstay.sql.function.Builtins;
import dev.mainstay.sql.function.number.IntegerWidth;
import dev.mainstay.sql.type.Numeric;
import java.math.BigInteger;
import org.jspecify.annotations.Nullable;

/// `sum` and `avg` of int2, int4 and int8, exact whatever their size.
final class IntegerSums {

    private enum Result {
        BIGINT,
        NUMERIC,
        AVERAGE
    }

    private IntegerSums() {}

    static void register(Builtins builtins) {
        builtins.aggregate(2109, _ -> new Sum(Result.BIGINT))
                .aggregate(2108, _ -> new Sum(Result.BIGINT))
                .aggregate(2107, _ -> new Sum(Result.NUMERIC))
                .aggregate(2102, _ -> new Sum(Result.AVERAGE))
                .aggregate(2101, _ -> new Sum(Result.AVERAGE))
                .aggregate(2100, _ -> new Sum(Result.AVERAGE));
    }

    /// The sum is `high * 2^64 + low`, where `low` has no sign.
    private static final class Sum implements Aggregate.Combinable {

        private final Result result;
        private long count;
        private long high;
        private long low;

        Sum(Result result) {
            this.result = result;
        }

        @Override
        public void add(@Nullable Object[] arguments) {
            if (arguments[0] != null) {
                count++;
                add(integer(arguments[0]));
            }
        }

        private void add(long value) {
            long sum = low + value;
            high += (value >> 63) + (Long.compareUnsigned(sum, low) < 0 ? 1 : 0);
            low = sum;
        }

        @Override
        public @Nullable Object[] partial() {
            return new Object[] {count, high, low};
        }

        @Override
        public void combine(@Nullable Object[] partial) {
            count += integer(partial[0]);
            long sum = low + integer(partial[2]);
            high += integer(partial[1]) + (Long.compareUnsigned(sum, low) < 0 ? 1 : 0);
            low = sum;
        }

        @Override
        public boolean remove(@Nullable Object[] arguments) {
            if (arguments[0] != null) {
                count--;
                long value = integer(arguments[0]);
                long difference = low - value;
                high -= (value >> 63) + (Long.compareUnsigned(difference, low) > 0 ? 1 : 0);
                low = difference;
            }
            return true;
        }

        @Override
        public @Nullable Object result() {
            if (count == 0) {
                return null;
            }
            return switch (result) {
                case BIGINT -> {
                    if (high != low >> 63) {
                        throw IntegerWidth.INT8.outOfRange();
                    }
                    yield low;
                }
                case NUMERIC -> sum();
                case AVERAGE -> sum().divide(Numeric.of(count));
            };
        }

        private Numeric sum() {
            if (high == low >> 63) {
                return Numeric.of(low);
            }
            var unsigned = new BigInteger(Long.toUnsignedString(low));
            return Numeric.of(BigInteger.valueOf(high).shiftLeft(64).add(unsigned), 0);
        }
    }
}
