package dev.mainstay.sql.function.extension;

import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.function.Aggregate;
import dev.mainstay.sql.function.BuiltInProcedures;
import dev.mainstay.sql.function.Builtins;
import dev.mainstay.sql.function.StrictArguments;
import dev.mainstay.sql.seed.Seed;
import dev.mainstay.sql.type.FloatVector;
import dev.mainstay.sql.type.FloatVector.Precision;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.PgArray;
import dev.mainstay.sql.type.Types;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The state of `avg` over vectors, and the aggregate's support functions.
final class VectorAverage implements Aggregate.State {

    private final Precision precision;

    /// The number of vectors, and then the sum for each dimension.
    private double[] state;

    private VectorAverage(Precision precision, double... state) {
        this.precision = precision;
        this.state = state;
    }

    static void register(Builtins builtins) {
        for (var precision : Precision.values()) {
            var accumulate = precision.typeName() + "_accum";
            var average = precision.typeName() + "_avg";
            builtins.two(
                            accumulate,
                            (_, state, value) -> {
                                var sum = of(precision, state, accumulate);
                                sum.add(new @Nullable Object[] {value});
                                return sum.toArray();
                            })
                    .one(average, (_, state) -> of(precision, state, average).result());
            for (var row : Seed.ofExtensions("pg_aggregate").rows()) {
                if (BuiltInProcedures.get(row.oid("aggtransfn")).name().equals(accumulate)) {
                    builtins.aggregate(row.oid("aggfnoid"), _ -> new VectorAverage(precision, 0));
                }
            }
        }
        builtins.two(
                "vector_combine",
                (_, a, b) -> {
                    var sum = of(Precision.SINGLE, a, "vector_combine");
                    sum.merge(of(Precision.SINGLE, b, "vector_combine").state);
                    return sum.toArray();
                });
    }

    private static VectorAverage of(Precision precision, @Nullable Object state, String function) {
        var array = StrictArguments.array(state);
        if (array.dimensions() != 1 || Arrays.stream(array.elements()).anyMatch(Objects::isNull)) {
            throw SqlErrors.internal(function + ": expected state array");
        }
        return new VectorAverage(
                precision,
                Arrays.stream(array.elements())
                        .mapToDouble(number -> (Double) Objects.requireNonNull(number))
                        .toArray());
    }

    private PgArray toArray() {
        return PgArray.of(Types.get(Oids.FLOAT8), Arrays.stream(state).boxed().toArray());
    }

    @Override
    public void add(@Nullable Object[] arguments) {
        if (arguments[0] instanceof FloatVector vector) {
            var one = new double[vector.dimensions() + 1];
            Arrays.setAll(one, i -> i == 0 ? 1 : vector.elements()[i - 1]);
            merge(one);
        }
    }

    private void merge(double[] other) {
        if (state[0] == 0) {
            state = other;
        } else if (other[0] != 0) {
            precision.checkDimensions(other.length - 1, state.length - 1);
            for (int i = 0; i < state.length; i++) {
                state[i] += other[i];
            }
        }
    }

    @Override
    public @Nullable Object result() {
        if (state[0] == 0) {
            return null;
        }
        var mean = new float[state.length - 1];
        for (int i = 0; i < mean.length; i++) {
            mean[i] = (float) (state[i + 1] / state[0]);
        }
        return precision.of(mean, -1);
    }

    @Override
    public long bytes() {
        return 64 + (long) Double.BYTES * state.length;
    }
}
