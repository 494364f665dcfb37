package dev.mainstay.sql.function.aggregate;

import dev.mainstay.sql.function.Aggregate;
import dev.mainstay.sql.function.Builtins;
import dev.mainstay.sql.function.number.FloatFunctions;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// `avg`, `variance` and `stddev` of floats, by the numerically stable algorithm of Youngs and
/// Cramer.
final class FloatStatistics {

    private enum Result {
        AVERAGE,
        SAMPLE_VARIANCE,
        SAMPLE_DEVIATION,
        VARIANCE,
        DEVIATION
    }

    private FloatStatistics() {}

    static void register(Builtins builtins) {
        add(builtins, Result.AVERAGE, 2104, 2105);
        add(builtins, Result.SAMPLE_VARIANCE, 2151, 2152, 2644, 2645);
        add(builtins, Result.SAMPLE_DEVIATION, 2157, 2158, 2715, 2716);
        add(builtins, Result.VARIANCE, 2721, 2722);
        add(builtins, Result.DEVIATION, 2727, 2728);
        builtins.aggregate(2111, _ -> new Sum());
    }

    private static void add(Builtins builtins, Result result, int... oids) {
        for (int oid : oids) {
            builtins.aggregate(oid, _ -> new Moments(result));
        }
    }

    private static double value(@Nullable Object argument) {
        return ((Number) Objects.requireNonNull(argument)).doubleValue();
    }

    private static final class Sum implements Aggregate.State {

        private boolean isEmpty = true;
        private double sum;

        @Override
        public void add(@Nullable Object[] arguments) {
            double value = value(arguments[0]);
            sum = isEmpty ? value : FloatFunctions.add(sum, value);
            isEmpty = false;
        }

        @Override
        public @Nullable Object result() {
            return isEmpty ? null : (Object) sum;
        }
    }

    private static final class Moments implements Aggregate.State {

        private final Result result;
        private double count;
        private double sum;
        private double squares;

        Moments(Result result) {
            this.result = result;
        }

        @Override
        public void add(@Nullable Object[] arguments) {
            double value = value(arguments[0]);
            double before = sum;
            count++;
            sum += value;
            if (count == 1) {
                squares = Double.isFinite(value) ? 0 : Double.NaN;
                return;
            }
            double difference = value * count - sum;
            squares += difference * difference / (count * (count - 1));
            if (Double.isInfinite(sum) || Double.isInfinite(squares)) {
                FloatFunctions.checkOverflow(before, value);
                squares = Double.NaN;
            }
        }

        @Override
        public @Nullable Object result() {
            return switch (result) {
                case AVERAGE -> count == 0 ? null : (Object) (sum / count);
                case VARIANCE -> count == 0 ? null : (Object) (squares / count);
                case DEVIATION -> count == 0 ? null : (Object) Math.sqrt(squares / count);
                case SAMPLE_VARIANCE -> count <= 1 ? null : (Object) (squares / (count - 1));
                case SAMPLE_DEVIATION ->
                        count <= 1 ? null : (Object) Math.sqrt(squares / (count - 1));
            };
        }
    }
}
