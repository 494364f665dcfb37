package dev.mainstay.sql.function.aggregate;

import dev.mainstay.sql.function.Aggregate;
import dev.mainstay.sql.function.Builtins;
import dev.mainstay.sql.function.StrictArguments;
import dev.mainstay.sql.function.number.FloatFunctions;
import java.util.List;
import java.util.Map;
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
        for (var source : List.of("float4_accum", "float8_accum")) {
            builtins.two(
                    source,
                    (_, state, value) -> {
                        var moments = moments(state, Result.AVERAGE);
                        moments.add(new @Nullable Object[] {value});
                        return TransitionFunctions.stateOf(
                                moments.count, moments.sum, moments.squares);
                    });
        }
        builtins.two("float8_combine", (_, a, b) -> combined(a, b));
        Map.of(
                        "avg",
                        Result.AVERAGE,
                        "var_samp",
                        Result.SAMPLE_VARIANCE,
                        "stddev_samp",
                        Result.SAMPLE_DEVIATION,
                        "var_pop",
                        Result.VARIANCE,
                        "stddev_pop",
                        Result.DEVIATION)
                .forEach((name, result) ->
                        builtins.one(
                                "float8_" + name, (_, state) -> moments(state, result).result()));
    }

    /// Reads the array in which a user's aggregate keeps the state.
    private static Moments moments(@Nullable Object state, Result result) {
        var numbers = TransitionFunctions.floats(state, 3);
        var moments = new Moments(result);
        moments.count = numbers[0];
        moments.sum = numbers[1];
        moments.squares = numbers[2];
        return moments;
    }

    private static @Nullable Object combined(@Nullable Object first, @Nullable Object second) {
        var a = TransitionFunctions.floats(first, 3);
        var b = TransitionFunctions.floats(second, 3);
        if (a[0] == 0 || b[0] == 0) {
            return a[0] == 0 ? second : first;
        }
        return TransitionFunctions.stateOf(
                a[0] + b[0],
                FloatFunctions.add(a[1], b[1]),
                a[2] + b[2] + TransitionFunctions.correction(a, b, 1, 1));
    }

    private static void add(Builtins builtins, Result result, int... oids) {
        for (int oid : oids) {
            builtins.aggregate(oid, _ -> new Moments(result));
        }
    }

    private static final class Sum implements Aggregate.State {

        private boolean isEmpty = true;
        private double sum;

        @Override
        public void add(@Nullable Object[] arguments) {
            double value = StrictArguments.real(arguments[0]);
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
            double value = StrictArguments.real(arguments[0]);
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
