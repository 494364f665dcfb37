package dev.mainstay.sql.function.extension;

import static dev.mainstay.sql.function.StrictArguments.int4;

import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.function.Builtins;
import dev.mainstay.sql.function.ComparisonFunctions;
import dev.mainstay.sql.function.StrictArguments;
import dev.mainstay.sql.type.BitString;
import dev.mainstay.sql.type.FloatVector;
import dev.mainstay.sql.type.FloatVector.Precision;
import dev.mainstay.sql.type.Floats;
import dev.mainstay.sql.type.Formats;
import dev.mainstay.sql.type.Numeric;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.PgArray;
import dev.mainstay.sql.type.Types;
import java.util.Arrays;
import java.util.Objects;
import java.util.function.DoubleBinaryOperator;
import org.jspecify.annotations.Nullable;

/// The casts, arithmetic and other functions of the types `vector` and `halfvec`.
public final class FloatVectorFunctions {

    private FloatVectorFunctions() {}

    public static void register(Builtins builtins) {
        VectorDistances.register(builtins);
        VectorAverage.register(builtins);
        SparseVectorFunctions.register(builtins);
        for (var precision : Precision.values()) {
            registerCasts(builtins, precision);
            registerOperators(builtins, precision.typeName() + "_");
        }
        for (var prefix : new String[] {"", "halfvec_"}) {
            builtins.one(prefix + "vector_dims", (_, a) -> vector(a).dimensions())
                    .one(prefix + "l2_normalize", (_, a) -> normalize(vector(a)))
                    .one(prefix + "binary_quantize", (_, a) -> signs(vector(a).elements()))
                    .many(
                            prefix + "subvector",
                            (_, a) -> part(vector(a[0]), int4(a[1]), int4(a[2])));
        }
        builtins.one("vector_norm", (_, a) -> norm(vector(a)))
                .one("halfvec_l2_norm", (_, a) -> norm(vector(a)));
    }

    private static void registerCasts(Builtins builtins, Precision to) {
        var name = to.typeName();
        builtins.many(
                        name,
                        (_, a) -> {
                            to.checkDimensions(vector(a[0]).dimensions(), int4(a[1]));
                            return a[0];
                        })
                .many(
                        (to == Precision.HALF ? "vector_to_" : "halfvec_to_") + name,
                        (_, a) -> to.of(vector(a[0]).elements().clone(), int4(a[1])))
                .many(
                        "array_to_" + name,
                        (_, a) -> to.of(elements(StrictArguments.array(a[0])), int4(a[1])))
                .many(name + "_to_float4", (_, a) -> array(vector(a[0]).elements()))
                .one(name + "_typmod_in", (_, a) -> to.typmod(modifier(StrictArguments.array(a))));
    }

    private static void registerOperators(Builtins builtins, String prefix) {
        ComparisonFunctions.add(
                builtins, prefix, "", prefix + "cmp", (a, b) -> vector(a).compareTo(vector(b)));
        builtins.two(prefix + "add", (_, a, b) -> combine(vector(a), b, (x, y) -> x + y))
                .two(prefix + "sub", (_, a, b) -> combine(vector(a), b, (x, y) -> x - y))
                .two(prefix + "mul", (_, a, b) -> combine(vector(a), b, (x, y) -> x * y))
                .two(prefix + "concat", (_, a, b) -> concat(vector(a), vector(b).elements()));
    }

    static FloatVector vector(@Nullable Object value) {
        return (FloatVector) Objects.requireNonNull(value);
    }

    /// Returns the elements of the second operand, or throws if their number differs.
    static float[] matching(FloatVector first, @Nullable Object second) {
        var elements = vector(second).elements();
        if (elements.length != first.dimensions()) {
            throw FloatVector.invalid(
                    "different %s dimensions %d and %d"
                            .formatted(
                                    first.precision().typeName(),
                                    first.dimensions(),
                                    elements.length));
        }
        return elements;
    }

    static int modifier(PgArray modifiers) {
        if (modifiers.elements().length != 1 || !(modifiers.elements()[0] instanceof String text)) {
            throw SqlErrors.invalidParameter("invalid type modifier");
        }
        return (Integer) Types.get(Oids.INT4).codec().parse(text, -1, Formats.DEFAULT);
    }

    static float[] elements(PgArray array) {
        if (array.dimensions() > 1) {
            throw FloatVector.invalid("array must be 1-D");
        }
        var elements = new float[array.elements().length];
        for (int i = 0; i < elements.length; i++) {
            elements[i] =
                    switch (array.elements()[i]) {
                        case null -> throw SqlErrors.nullNotAllowed("array must not contain nulls");
                        case Numeric number -> Floats.toReal(number);
                        case Object number -> ((Number) number).floatValue();
                    };
        }
        return elements;
    }

    private static PgArray array(float[] elements) {
        var boxed = new Object[elements.length];
        Arrays.setAll(boxed, i -> elements[i]);
        return PgArray.of(Types.get(Oids.FLOAT4), boxed);
    }

    private static FloatVector combine(
            FloatVector left, @Nullable Object right, DoubleBinaryOperator operator) {
        var other = matching(left, right);
        var result = new float[other.length];
        for (int i = 0; i < result.length; i++) {
            double exact = operator.applyAsDouble(left.elements()[i], other[i]);
            result[i] = left.precision().round((float) exact);
            if (Float.isInfinite(result[i]) || (result[i] == 0 && exact != 0)) {
                throw SqlErrors.numberOutOfRange(
                        "value out of range: " + (result[i] == 0 ? "underflow" : "overflow"));
            }
        }
        return new FloatVector(left.precision(), result);
    }

    private static FloatVector concat(FloatVector left, float[] right) {
        var all = Arrays.copyOf(left.elements(), left.dimensions() + right.length);
        System.arraycopy(right, 0, all, left.dimensions(), right.length);
        return left.precision().of(all, -1);
    }

    private static double norm(FloatVector vector) {
        double sum = 0;
        for (double element : vector.elements()) {
            sum += element * element;
        }
        return Math.sqrt(sum);
    }

    private static FloatVector normalize(FloatVector vector) {
        double norm = norm(vector);
        var scaled = new float[vector.dimensions()];
        for (int i = 0; norm > 0 && i < scaled.length; i++) {
            scaled[i] = (float) (vector.elements()[i] / norm);
        }
        return vector.precision().of(scaled, -1);
    }

    /// Returns a bit for each element, which is set if the element is positive.
    private static BitString signs(float[] elements) {
        var bytes = new byte[BitString.byteCount(elements.length)];
        for (int i = 0; i < elements.length; i++) {
            bytes[i >> 3] |= (byte) (elements[i] > 0 ? 0x80 >> (i & 7) : 0);
        }
        return new BitString(elements.length, bytes);
    }

    /// Counts positions as `substring` does.
    private static FloatVector part(FloatVector vector, int start, int count) {
        long from = Math.max(start, 1) - 1L;
        long to = Math.min((long) start + count - 1, vector.dimensions());
        vector.precision().checkDimensions(to - from, -1);
        return new FloatVector(
                vector.precision(), Arrays.copyOfRange(vector.elements(), (int) from, (int) to));
    }
}
