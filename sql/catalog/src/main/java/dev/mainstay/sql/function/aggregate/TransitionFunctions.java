package dev.mainstay.sql.function.aggregate;

import static dev.mainstay.sql.function.StrictArguments.array;
import static dev.mainstay.sql.function.StrictArguments.int8;
import static dev.mainstay.sql.function.StrictArguments.integer;

import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.function.Builtins;
import dev.mainstay.sql.function.StrictArguments;
import dev.mainstay.sql.function.number.IntegerFunctions;
import dev.mainstay.sql.type.Numeric;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.PgArray;
import dev.mainstay.sql.type.Types;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The transition and final functions of PostgreSQL's integer aggregates, which users' aggregates
/// may name. The built-in aggregates keep their states in Java objects, and do not call these.
final class TransitionFunctions {

    private TransitionFunctions() {}

    static void register(Builtins builtins) {
        for (var type : List.of("int2", "int4")) {
            builtins.two(
                            type + "_sum",
                            (_, sum, value) ->
                                    value == null
                                            ? sum
                                            : (Object)
                                                    ((sum == null ? 0 : int8(sum))
                                                            + integer(value)))
                    .two(type + "_avg_accum", (_, state, value) -> added(state, 1, integer(value)))
                    .two(
                            type + "_avg_accum_inv",
                            (_, state, value) -> added(state, -1, -integer(value)));
        }
        builtins.two(
                "int8_sum",
                (_, sum, value) ->
                        value == null
                                ? sum
                                : Numeric.of(int8(value))
                                        .add(sum == null ? Numeric.ZERO : (Numeric) sum));
        builtins.two("int4_avg_combine", (_, a, b) -> added(a, part(b, 0), part(b, 1)))
                .one(
                        "int8_avg",
                        (_, state) ->
                                part(state, 0) == 0
                                        ? null
                                        : Numeric.of(part(state, 1))
                                                .divide(Numeric.of(part(state, 0))))
                .one(
                        "int2int4_sum",
                        (_, state) -> part(state, 0) == 0 ? null : (Object) part(state, 1))
                .two("int8inc_any", (_, count, _) -> IntegerFunctions.add(int8(count), 1))
                .two("int8dec_any", (_, count, _) -> IntegerFunctions.add(int8(count), -1))
                .many(
                        "int8inc_float8_float8",
                        (_, arguments) -> IntegerFunctions.add(int8(arguments[0]), 1));
    }

    /// Returns the count (0) or the sum (1) of an average's state.
    private static long part(@Nullable Object state, int index) {
        var parts = array(state).elements();
        if (parts.length != 2 || parts[0] == null || parts[1] == null) {
            throw SqlErrors.internal("expected 2-element int8 array");
        }
        return int8(parts[index]);
    }

    private static PgArray added(@Nullable Object state, long count, long sum) {
        return PgArray.of(Types.get(Oids.INT8), part(state, 0) + count, part(state, 1) + sum);
    }

    /// Returns the numbers in the state of an aggregate over floats.
    static double[] floats(@Nullable Object state, int count) {
        var parts = array(state).elements();
        if (parts.length != count || Arrays.asList(parts).contains(null)) {
            throw SqlErrors.internal("expected " + count + "-element float8 array");
        }
        return Arrays.stream(parts).mapToDouble(StrictArguments::float8).toArray();
    }

    static PgArray stateOf(double... numbers) {
        return PgArray.of(Types.get(Oids.FLOAT8), Arrays.stream(numbers).boxed().toArray());
    }

    /// Returns what merging two groups adds to the sum of the products of their deviations from the
    /// mean. Each group is its count, and then sums, of which `x` and `y` name two.
    static double correction(double[] a, double[] b, int x, int y) {
        return a[0]
                * b[0]
                * (a[x] / a[0] - b[x] / b[0])
                * (a[y] / a[0] - b[y] / b[0])
                / (a[0] + b[0]);
    }
}
