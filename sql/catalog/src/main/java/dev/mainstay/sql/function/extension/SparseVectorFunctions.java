package dev.mainstay.sql.function.extension;

import static dev.mainstay.sql.function.StrictArguments.int4;

import dev.mainstay.sql.function.Builtins;
import dev.mainstay.sql.function.ComparisonFunctions;
import dev.mainstay.sql.function.StrictArguments;
import dev.mainstay.sql.type.FloatVector;
import dev.mainstay.sql.type.FloatVector.Precision;
import dev.mainstay.sql.type.SparseVector;
import java.util.Objects;
import java.util.function.DoubleBinaryOperator;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// The casts, distances and other functions of the type `sparsevec`.
final class SparseVectorFunctions {

    private SparseVectorFunctions() {}

    static void register(Builtins builtins) {
        ComparisonFunctions.add(
                builtins,
                "sparsevec_",
                "",
                "sparsevec_cmp",
                (a, b) -> sparse(a).compareTo(sparse(b)));
        builtins.two("sparsevec_l2_distance", (_, a, b) -> Math.sqrt(squaredL2(a, b)))
                .two("sparsevec_l2_squared_distance", (_, a, b) -> squaredL2(a, b))
                .two("sparsevec_inner_product", (_, a, b) -> dot(a, b))
                .two("sparsevec_negative_inner_product", (_, a, b) -> -dot(a, b))
                .two(
                        "sparsevec_cosine_distance",
                        (_, a, b) ->
                                1 - Math.clamp(dot(a, b) / Math.sqrt(dot(a, a) * dot(b, b)), -1, 1))
                .two("sparsevec_l1_distance", (_, a, b) -> sum(a, b, (x, y) -> Math.abs(x - y)))
                .one("sparsevec_l2_norm", (_, a) -> sparse(a).norm())
                .one("sparsevec_l2_normalize", (_, a) -> normalize(sparse(a)));
        registerCasts(builtins);
    }

    private static void registerCasts(Builtins builtins) {
        builtins.many(
                        "sparsevec",
                        (_, a) -> {
                            SparseVector.checkDimensions(sparse(a[0]).dimensions(), int4(a[1]));
                            return a[0];
                        })
                .many(
                        "array_to_sparsevec",
                        (_, a) ->
                                ofDense(
                                        FloatVectorFunctions.elements(StrictArguments.array(a[0])),
                                        int4(a[1])))
                .one(
                        "sparsevec_typmod_in",
                        (_, a) ->
                                SparseVector.typmod(
                                        FloatVectorFunctions.modifier(StrictArguments.array(a))));
        for (var dense : Precision.values()) {
            builtins.many(
                            dense.typeName() + "_to_sparsevec",
                            (_, a) ->
                                    ofDense(
                                            FloatVectorFunctions.vector(a[0]).elements(),
                                            int4(a[1])))
                    .many(
                            "sparsevec_to_" + dense.typeName(),
                            (_, a) -> toDense(sparse(a[0]), dense, int4(a[1])));
        }
    }

    private static SparseVector sparse(@Nullable Object value) {
        return (SparseVector) Objects.requireNonNull(value);
    }

    private static SparseVector ofDense(float[] elements, int typmod) {
        var positions = IntStream.range(0, elements.length).toArray();
        return SparseVector.of(elements.length, positions, elements, typmod);
    }

    private static FloatVector toDense(SparseVector vector, Precision to, int typmod) {
        to.checkDimensions(vector.dimensions(), typmod);
        var elements = new float[vector.dimensions()];
        for (int i = 0; i < vector.positions().length; i++) {
            elements[vector.positions()[i]] = vector.elements()[i];
        }
        return to.of(elements, typmod);
    }

    private static SparseVector normalize(SparseVector vector) {
        double norm = vector.norm();
        var scaled = new float[vector.elements().length];
        for (int i = 0; i < scaled.length; i++) {
            scaled[i] = (float) (vector.elements()[i] / norm);
        }
        return SparseVector.of(vector.dimensions(), vector.positions(), scaled, -1);
    }

    private static double dot(@Nullable Object a, @Nullable Object b) {
        return sum(a, b, (x, y) -> x * y);
    }

    private static double squaredL2(@Nullable Object a, @Nullable Object b) {
        return sum(a, b, (x, y) -> (x - y) * (x - y));
    }

    /// Sums a term over the positions that either vector has, in single precision.
    private static double sum(
            @Nullable Object first, @Nullable Object second, DoubleBinaryOperator term) {
        var a = sparse(first);
        var b = sparse(second);
        if (a.dimensions() != b.dimensions()) {
            throw FloatVector.invalid(
                    "different sparsevec dimensions %d and %d"
                            .formatted(a.dimensions(), b.dimensions()));
        }
        float sum = 0;
        for (int i = 0, j = 0; i < a.positions().length || j < b.positions().length; ) {
            int atA = i < a.positions().length ? a.positions()[i] : Integer.MAX_VALUE;
            int atB = j < b.positions().length ? b.positions()[j] : Integer.MAX_VALUE;
            float x = atA <= atB ? a.elements()[i++] : 0;
            float y = atB <= atA ? b.elements()[j++] : 0;
            sum += (float) term.applyAsDouble(x, y);
        }
        return sum;
    }
}
