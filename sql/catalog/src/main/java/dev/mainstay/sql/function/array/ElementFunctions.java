package dev.mainstay.sql.function.array;

import static dev.mainstay.sql.function.StrictArguments.array;

import dev.mainstay.sql.error.CheckedList;
import dev.mainstay.sql.error.Interrupts;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.ValueErrors;
import dev.mainstay.sql.function.Builtins;
import dev.mainstay.sql.function.CallSite;
import dev.mainstay.sql.type.ArrayCodec;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.PgArray;
import dev.mainstay.sql.type.Types;
import dev.mainstay.sql.type.ValueLimit;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Functions that find, remove or replace array elements, or fill an array. They treat NULL as
/// equal to NULL.
public final class ElementFunctions {

    private ElementFunctions() {}

    public static void register(Builtins builtins) {
        builtins.two("array_position", (_, a, b) -> position((PgArray) a, b, Integer.MIN_VALUE))
                .many(
                        "array_position_start",
                        (_, a) -> position((PgArray) a[0], a[1], (Integer) a[2]))
                .two("array_positions", (_, a, b) -> positions((PgArray) a, b))
                .two("array_remove", (_, a, b) -> remove((PgArray) a, b))
                .many("array_replace", (_, a) -> replace((PgArray) a[0], a[1], a[2]))
                .two("array_fill", (call, a, b) -> fill(call, a, (PgArray) b, null, false))
                .many(
                        "array_fill_with_lower_bounds",
                        (call, a) -> fill(call, a[0], (PgArray) a[1], (PgArray) a[2], true))
                .two(
                        "width_bucket_array",
                        (_, a, b) -> bucket(Objects.requireNonNull(a), array(b)));
    }

    private static boolean isEqual(PgArray array, int index, @Nullable Object wanted) {
        Interrupts.check();
        return array.elementType().codec().isEqual(array.elements()[index], wanted);
    }

    private static void checkSearched(PgArray array) {
        if (array.dimensions() > 1) {
            throw ArrayErrors.unsupported("searching for elements in");
        }
    }

    private static @Nullable Object position(
            @Nullable PgArray array, @Nullable Object wanted, @Nullable Integer start) {
        if (array == null || array.dimensions() == 0) {
            return null;
        }
        checkSearched(array);
        if (wanted == null && Arrays.stream(array.elements()).allMatch(Objects::nonNull)) {
            return null;
        }
        if (start == null) {
            throw SqlErrors.nullNotAllowed("initial position must not be null");
        }
        int lower = array.lowerBounds()[0];
        for (int i = Math.clamp((long) start - lower, 0, Integer.MAX_VALUE);
                i < array.elements().length;
                i++) {
            if (isEqual(array, i, wanted)) {
                return lower + i;
            }
        }
        return null;
    }

    private static @Nullable Object positions(@Nullable PgArray array, @Nullable Object wanted) {
        if (array == null) {
            return null;
        }
        checkSearched(array);
        var found = new CheckedList<@Nullable Object>();
        for (int i = 0; i < array.elements().length; i++) {
            if (isEqual(array, i, wanted)) {
                found.add(array.lowerBounds()[0] + i);
            }
        }
        return PgArray.of(Types.get(Oids.INT4), found.toArray());
    }

    private static @Nullable Object remove(@Nullable PgArray array, @Nullable Object wanted) {
        if (array == null) {
            return null;
        }
        if (array.dimensions() > 1) {
            throw ArrayErrors.unsupported("removing elements from");
        }
        var kept = new CheckedList<@Nullable Object>(array.elements().length);
        for (int i = 0; i < array.elements().length; i++) {
            if (!isEqual(array, i, wanted)) {
                kept.add(array.elements()[i]);
            }
        }
        if (kept.size() == array.elements().length) {
            return array;
        }
        return kept.isEmpty()
                ? PgArray.of(array.elementType())
                : new PgArray(
                        array.elementType(),
                        new int[] {kept.size()},
                        array.lowerBounds(),
                        kept.toArray());
    }

    private static @Nullable Object replace(
            @Nullable PgArray array, @Nullable Object from, @Nullable Object to) {
        if (array == null) {
            return null;
        }
        @Nullable Object[] elements = array.elements().clone();
        for (int i = 0; i < elements.length; i++) {
            if (isEqual(array, i, from)) {
                elements[i] = to;
            }
        }
        return new PgArray(array.elementType(), array.lengths(), array.lowerBounds(), elements);
    }

    private static PgArray fill(
            CallSite call,
            @Nullable Object value,
            @Nullable PgArray dimensions,
            @Nullable PgArray bounds,
            boolean hasBounds) {
        if (dimensions == null || (hasBounds && bounds == null)) {
            throw SqlErrors.nullNotAllowed("dimension array or low bound array cannot be null");
        }
        int[] lengths = numbers(dimensions, "Dimension array must be one dimensional.");
        if (lengths.length > ArrayErrors.MAX_DIMENSIONS) {
            throw ValueErrors.tooManyDimensions(lengths.length, ArrayErrors.MAX_DIMENSIONS);
        }
        int[] lowerBounds = new int[lengths.length];
        Arrays.fill(lowerBounds, 1);
        if (bounds != null) {
            lowerBounds = numbers(bounds, "Dimension array must be one dimensional.");
            if (lowerBounds.length != lengths.length) {
                throw wrongSubscripts("Low bound array has different size than dimensions array.");
            }
        }
        long size = lengths.length == 0 ? 0 : 1;
        for (int length : lengths) {
            if (length < 0 || size * length > ArrayErrors.MAX_ELEMENTS) {
                throw ArrayErrors.tooLarge();
            }
            size *= length;
        }
        ValueLimit.check(8 * size);
        var type = ((ArrayCodec) call.resultType().codec()).element();
        @Nullable Object[] elements = new @Nullable Object[(int) size];
        Arrays.fill(elements, value);
        return size == 0
                ? PgArray.of(type)
                : ArrayErrors.checkBounds(new PgArray(type, lengths, lowerBounds, elements));
    }

    private static int[] numbers(PgArray array, String detail) {
        if (array.dimensions() > 1) {
            throw wrongSubscripts(detail);
        }
        int[] numbers = new int[array.elements().length];
        for (int i = 0; i < numbers.length; i++) {
            var element = array.elements()[i];
            if (element == null) {
                throw SqlErrors.nullNotAllowed("dimension values cannot be null");
            }
            numbers[i] = (int) element;
        }
        return numbers;
    }

    private static SqlException wrongSubscripts(String detail) {
        return ValueErrors.wrongSubscriptCount().withDetail(detail);
    }

    /// Returns the number of thresholds that are at most `value`. The thresholds must be sorted.
    private static int bucket(Object value, PgArray thresholds) {
        if (thresholds.dimensions() > 1) {
            throw SqlErrors.arraySubscript("thresholds must be one-dimensional array");
        }
        for (var threshold : thresholds.elements()) {
            if (threshold == null) {
                throw SqlErrors.nullNotAllowed("thresholds array must not contain NULLs");
            }
        }
        var codec = thresholds.elementType().codec();
        int low = 0;
        int high = thresholds.elements().length;
        while (low < high) {
            int middle = (low + high) >>> 1;
            var threshold = Objects.requireNonNull(thresholds.elements()[middle]);
            if (codec.compare(value, threshold) < 0) {
                high = middle;
            } else {
                low = middle + 1;
            }
        }
        return low;
    }
}
