package dev.mainstay.sql.function.array;

import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.function.Builtins;
import dev.mainstay.sql.function.CallSite;
import dev.mainstay.sql.type.ArrayCodec;
import dev.mainstay.sql.type.PgArray;
import dev.mainstay.sql.type.ValueLimit;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// Appends and prepends elements to arrays, and concatenates arrays.
public final class ArrayConcatenation {

    private ArrayConcatenation() {}

    public static void register(Builtins builtins) {
        builtins.two("array_append", (call, a, b) -> append(call, (PgArray) a, b))
                .two("array_prepend", (call, a, b) -> prepend(call, a, (PgArray) b))
                .two("array_cat", (_, a, b) -> concat((PgArray) a, (PgArray) b));
    }

    private static PgArray orEmpty(CallSite call, @Nullable PgArray array) {
        if (array == null) {
            return PgArray.of(((ArrayCodec) call.resultType().codec()).element());
        }
        if (array.dimensions() > 1) {
            throw new SqlException(
                    SqlState.DATA_EXCEPTION, "argument must be empty or one-dimensional array");
        }
        return array;
    }

    private static PgArray append(CallSite call, @Nullable PgArray to, @Nullable Object element) {
        var array = orEmpty(call, to);
        return longer(array, array.cardinality(), element);
    }

    private static PgArray prepend(CallSite call, @Nullable Object element, @Nullable PgArray to) {
        return longer(orEmpty(call, to), -1, element);
    }

    /// Adds an element at either end of an array, whose lower bound stays.
    private static PgArray longer(PgArray array, int offset, @Nullable Object element) {
        ValueLimit.check(8L * array.cardinality());
        @Nullable Object[] added = {element};
        int[] lengths = {array.cardinality() + 1};
        return array.dimensions() == 0
                ? PgArray.of(array.elementType(), added)
                : ArrayErrors.checkBounds(array.with(lengths, array.lowerBounds(), offset, added));
    }

    static @Nullable PgArray concat(@Nullable PgArray a, @Nullable PgArray b) {
        if (a == null || b == null || a.dimensions() == 0 || b.dimensions() == 0) {
            return a == null || (a.dimensions() == 0 && b != null) ? b : a;
        }
        int difference = a.dimensions() - b.dimensions();
        if (Math.abs(difference) > 1) {
            throw ArrayErrors.incompatible(
                    "Arrays of %d and %d dimensions are not compatible for concatenation."
                            .formatted(a.dimensions(), b.dimensions()));
        }
        // The array with fewer dimensions becomes an element of the other array.
        var shape = difference >= 0 ? a : b;
        var part = difference >= 0 ? b : a;
        int skipped = difference == 0 ? 1 : 0;
        if (!isSameBehind(shape.lengths(), part.lengths(), skipped)
                || !isSameBehind(shape.lowerBounds(), part.lowerBounds(), skipped)) {
            throw ArrayErrors.incompatible(
                    difference == 0
                            ? "Arrays with differing element dimensions are not compatible for"
                                    + " concatenation."
                            : "Arrays with differing dimensions are not compatible for"
                                    + " concatenation.");
        }
        ValueLimit.check(8L * (a.cardinality() + b.cardinality()));
        int[] lengths = shape.lengths().clone();
        lengths[0] += difference == 0 ? part.lengths()[0] : 1;
        return ArrayErrors.checkBounds(
                a.cardinality() >= b.cardinality()
                        ? a.with(lengths, shape.lowerBounds(), a.cardinality(), b.elements())
                        : b.withElementType(a.elementType())
                                .with(
                                        lengths,
                                        shape.lowerBounds(),
                                        -a.cardinality(),
                                        a.elements()));
    }

    /// Returns true if `a` from index 1 on equals `b` from index `start` on.
    private static boolean isSameBehind(int[] a, int[] b, int start) {
        return Arrays.equals(a, 1, a.length, b, start, b.length);
    }
}
