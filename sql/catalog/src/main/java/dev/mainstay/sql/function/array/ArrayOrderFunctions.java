package dev.mainstay.sql.function.array;

import static dev.mainstay.sql.function.StrictArguments.array;
import static dev.mainstay.sql.function.StrictArguments.bool;
import static dev.mainstay.sql.function.StrictArguments.int4;

import dev.mainstay.sql.error.CheckedList;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.function.Builtins;
import dev.mainstay.sql.function.CallSite;
import dev.mainstay.sql.type.ArrayCodec;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.PgArray;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/// Sorts, reverses, shuffles and samples an array along its first dimension. An *item* is an
/// element of a one-dimensional array, and a subarray of any other.
public final class ArrayOrderFunctions {

    private ArrayOrderFunctions() {}

    public static void register(Builtins builtins) {
        builtins.one("array_reverse", (_, a) -> pick(array(a), positions(array(a)).reversed()))
                .one("array_shuffle", (_, a) -> pick(array(a), shuffled(array(a))))
                .two("array_sample", (_, a, b) -> sample(array(a), int4(b)))
                .one("array_sort", (call, a) -> sort(call, array(a), false, false))
                .two("array_sort_order", (call, a, b) -> sort(call, array(a), bool(b), bool(b)))
                .many(
                        "array_sort_order_nulls_first",
                        (call, a) -> sort(call, array(a[0]), bool(a[1]), bool(a[2])));
    }

    private static List<Integer> positions(PgArray array) {
        var positions = new CheckedList<Integer>();
        for (int i = 0; array.dimensions() > 0 && i < array.lengths()[0]; i++) {
            positions.add(i);
        }
        return positions;
    }

    private static List<Integer> shuffled(PgArray array) {
        var positions = positions(array);
        Collections.shuffle(positions, ThreadLocalRandom.current());
        return positions;
    }

    /// Returns the array of the items at these positions, with the same lower bounds.
    private static PgArray pick(PgArray array, List<Integer> positions) {
        if (positions.isEmpty()) {
            return PgArray.of(array.elementType());
        }
        int width = array.elements().length / array.lengths()[0];
        @Nullable Object[] elements = new @Nullable Object[positions.size() * width];
        for (int i = 0; i < positions.size(); i++) {
            System.arraycopy(
                    array.elements(), positions.get(i) * width, elements, i * width, width);
        }
        int[] lengths = array.lengths().clone();
        lengths[0] = positions.size();
        return new PgArray(array.elementType(), lengths, array.lowerBounds(), elements);
    }

    private static PgArray sample(PgArray array, int count) {
        var positions = shuffled(array);
        if (count < 0 || count > positions.size()) {
            throw SqlErrors.invalidParameter(
                    "sample size must be between 0 and " + positions.size());
        }
        var sample = pick(array, positions.subList(0, count));
        int[] bounds = sample.lowerBounds().clone();
        Arrays.fill(bounds, 0, Math.min(1, bounds.length), 1);
        return new PgArray(array.elementType(), sample.lengths(), bounds, sample.elements());
    }

    private static PgArray sort(
            CallSite call, PgArray array, boolean isDescending, boolean areNullsFirst) {
        var positions = positions(array);
        int type = call.baseType(array.elementType()).oid();
        if (positions.size() > 1 && (type == Oids.JSON || type == Oids.JSONPATH)) {
            throw SqlErrors.notSupported(
                    "could not identify a comparison function for type "
                            + array.elementType().name());
        }
        boolean isFlat = array.dimensions() == 1;
        var codec = isFlat ? array.elementType().codec() : new ArrayCodec(array.elementType());
        @Nullable Object[] items =
                isFlat
                        ? array.elements()
                        : positions.stream().map(at -> pick(array, List.of(at))).toArray();
        Comparator<Object> ascending = (a, b) -> codec.compare(a, b, call.collator());
        var order = isDescending ? ascending.reversed() : ascending;
        positions.sort((i, j) -> {
            call.env().checkCancelled();
            var a = items[i];
            var b = items[j];
            return a != null && b != null
                    ? order.compare(a, b)
                    : Boolean.compare((a == null) != areNullsFirst, (b == null) != areNullsFirst);
        });
        return pick(array, positions);
    }
}
