package dev.mainstay.sql.function.array;

import static dev.mainstay.sql.function.StrictArguments.array;
import static dev.mainstay.sql.function.StrictArguments.int4;

import dev.mainstay.sql.error.Interrupts;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.function.Builtins;
import dev.mainstay.sql.type.ArrayCodec;
import dev.mainstay.sql.type.Codec;
import dev.mainstay.sql.type.PgArray;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// Functions for the dimensions of arrays, and the containment and overlap operators.
public final class ArrayFunctions {

    private ArrayFunctions() {}

    public static void register(Builtins builtins) {
        builtins.one("array_dims", (_, a) -> dimensions(array(a)))
                .one("array_ndims", (_, a) -> nonZero(array(a).dimensions()))
                .one("array_cardinality", (_, a) -> array(a).cardinality())
                .two("array_length", (_, a, b) -> length(array(a), int4(b)))
                .two("array_lower", (_, a, b) -> lower(array(a), int4(b)))
                .two("array_upper", (_, a, b) -> upper(array(a), int4(b)))
                .two("array_larger", (_, a, b) -> compare(array(a), array(b)) > 0 ? a : b)
                .two("array_smaller", (_, a, b) -> compare(array(a), array(b)) < 0 ? a : b)
                .two("arraycontains", (_, a, b) -> containsAll(array(a), array(b)))
                .two("arraycontained", (_, a, b) -> containsAll(array(b), array(a)))
                .two("arrayoverlap", (_, a, b) -> containsAny(array(a), array(b)))
                .two("trim_array", (_, a, b) -> trim(array(a), int4(b)));
    }

    private static int compare(PgArray a, PgArray b) {
        return new ArrayCodec(a.elementType()).compare(a, b);
    }

    private static @Nullable Object nonZero(int value) {
        return value == 0 ? null : value;
    }

    private static @Nullable Object dimensions(PgArray array) {
        var text = new StringBuilder();
        for (int i = 1; i <= array.dimensions(); i++) {
            text.append('[').append(lower(array, i)).append(':');
            text.append(upper(array, i)).append(']');
        }
        return text.isEmpty() ? null : text.toString();
    }

    private static boolean has(PgArray array, int dimension) {
        return dimension > 0 && dimension <= array.dimensions();
    }

    private static @Nullable Object length(PgArray array, int dimension) {
        return has(array, dimension) ? array.lengths()[dimension - 1] : null;
    }

    private static @Nullable Object lower(PgArray array, int dimension) {
        return has(array, dimension) ? array.lowerBounds()[dimension - 1] : null;
    }

    private static @Nullable Object upper(PgArray array, int dimension) {
        return has(array, dimension)
                ? array.lowerBounds()[dimension - 1] + array.lengths()[dimension - 1] - 1
                : null;
    }

    /// Returns true if every element of `part` is in `array`. NULL matches nothing.
    private static boolean containsAll(PgArray array, PgArray part) {
        var codec = array.elementType().codec();
        for (var element : part.elements()) {
            if (!contains(array, element, codec)) {
                return false;
            }
        }
        return true;
    }

    private static boolean containsAny(PgArray a, PgArray b) {
        var codec = a.elementType().codec();
        for (var element : b.elements()) {
            if (contains(a, element, codec)) {
                return true;
            }
        }
        return false;
    }

    private static boolean contains(PgArray array, @Nullable Object wanted, Codec codec) {
        if (wanted == null) {
            return false;
        }
        for (var element : array.elements()) {
            Interrupts.check();
            if (element != null && codec.compare(element, wanted) == 0) {
                return true;
            }
        }
        return false;
    }

    /// Removes the last `count` entries of the first dimension. The result's subscripts start at 1.
    private static PgArray trim(PgArray array, int count) {
        int length = array.dimensions() == 0 ? 0 : array.lengths()[0];
        if (count < 0 || count > length) {
            throw SqlErrors.arraySubscript(
                    "number of elements to trim must be between 0 and " + length);
        }
        if (count == length) {
            return PgArray.of(array.elementType());
        }
        int[] lengths = array.lengths().clone();
        lengths[0] -= count;
        int[] lowerBounds = new int[lengths.length];
        Arrays.fill(lowerBounds, 1);
        int size = array.elements().length / length * lengths[0];
        return new PgArray(
                array.elementType(), lengths, lowerBounds, Arrays.copyOf(array.elements(), size));
    }
}
