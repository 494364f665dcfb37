package dev.mainstay.sql.execute.expression;

import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.ValueErrors;
import dev.mainstay.sql.type.PgArray;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// Replaces an element or a slice of an array. A one-dimensional array grows as needed, padded with
/// NULLs.
final class ArrayAssignment {

    static final int MAX_LENGTH = 134_217_727;

    private ArrayAssignment() {}

    static PgArray element(PgArray array, int[] subscripts, @Nullable Object value) {
        if (array.dimensions() == 0) {
            var lengths = new int[subscripts.length];
            Arrays.fill(lengths, 1);
            return new PgArray(
                    array.elementType(),
                    lengths,
                    subscripts.clone(),
                    new @Nullable Object[] {value});
        }
        if (array.dimensions() != subscripts.length) {
            throw ValueErrors.wrongSubscriptCount();
        }
        @Nullable Object[] values = {value};
        if (subscripts.length == 1) {
            return write(array, subscripts[0], subscripts[0], values);
        }
        int offset = ArrayAccess.offset(array, subscripts);
        if (offset < 0) {
            throw SqlErrors.arraySubscript("array subscript out of range");
        }
        return array.with(array.lengths(), array.lowerBounds(), offset, values);
    }

    static PgArray slice(
            PgArray array, @Nullable Integer[] lower, @Nullable Integer[] upper, PgArray source) {
        if (array.dimensions() == 0) {
            return fresh(array, lower, upper, source);
        }
        int dimensions = array.dimensions();
        if (dimensions < upper.length) {
            throw ValueErrors.wrongSubscriptCount();
        }
        var from = array.lowerBounds().clone();
        var to = new int[dimensions];
        for (int i = 0; i < dimensions; i++) {
            to[i] = from[i] + array.lengths()[i] - 1;
            if (i < upper.length) {
                from[i] = ArrayAccess.bound(lower, i, from[i]);
                to[i] = ArrayAccess.bound(upper, i, to[i]);
                if (from[i] > to[i]) {
                    throw SqlErrors.arraySubscript("upper bound cannot be less than lower bound");
                }
            }
        }
        return dimensions == 1
                ? write(array, from[0], to[0], source.elements())
                : replace(array, from, to, source);
    }

    private static PgArray replace(PgArray array, int[] from, int[] to, PgArray source) {
        var starts = new int[from.length];
        var lengths = new int[from.length];
        int count = 1;
        for (int i = 0; i < from.length; i++) {
            starts[i] = from[i] - array.lowerBounds()[i];
            lengths[i] = to[i] - from[i] + 1;
            if (starts[i] < 0 || starts[i] + lengths[i] > array.lengths()[i]) {
                throw SqlErrors.arraySubscript("array subscript out of range");
            }
            count *= lengths[i];
        }
        if (count > source.elements().length) {
            throw SqlErrors.arraySubscript("source array too small");
        }
        int first = ArrayAccess.source(0, starts, lengths, array.lengths());
        int last = ArrayAccess.source(count - 1, starts, lengths, array.lengths());
        @Nullable Object[] span = new @Nullable Object[last - first + 1];
        for (int i = 0; i < span.length; i++) {
            span[i] = array.element(first + i);
        }
        for (int i = 0; i < count; i++) {
            span[ArrayAccess.source(i, starts, lengths, array.lengths()) - first] =
                    source.element(i);
        }
        return array.with(array.lengths(), array.lowerBounds(), first, span);
    }

    /// Assigns to a slice of an empty array; the slice's bounds become the array's.
    private static PgArray fresh(
            PgArray array, @Nullable Integer[] lower, @Nullable Integer[] upper, PgArray source) {
        var lengths = new int[upper.length];
        var lowerBounds = new int[upper.length];
        long count = 1;
        for (int i = 0; i < upper.length; i++) {
            var from = lower[i];
            var to = upper[i];
            if (from == null || to == null) {
                throw SqlErrors.arraySubscript("array slice subscript must provide both boundaries")
                        .withDetail(
                                "When assigning to a slice of an empty array value, slice"
                                        + " boundaries must be fully specified.");
            }
            if (from > to) {
                throw SqlErrors.arraySubscript("upper bound cannot be less than lower bound");
            }
            lengths[i] = check((long) to - from + 1);
            lowerBounds[i] = from;
            count *= lengths[i];
        }
        if (count > source.elements().length) {
            throw SqlErrors.arraySubscript("source array too small");
        }
        return new PgArray(
                array.elementType(),
                lengths,
                lowerBounds,
                Arrays.copyOf(source.elements(), (int) count));
    }

    /// Assigns to the subscripts `from` to `to` of a one-dimensional array.
    private static PgArray write(PgArray array, int from, int to, @Nullable Object[] values) {
        int first = array.lowerBounds()[0];
        int length = array.lengths()[0];
        int before = check(Math.max(0, (long) first - from));
        int after = check(Math.max(0, (long) to - ((long) first + length - 1)));
        int wide = check((long) before + length + after);
        if (to - from >= values.length) {
            throw SqlErrors.arraySubscript("source array too small");
        }
        return array.with(
                new int[] {wide},
                new int[] {first - before},
                from - first,
                Arrays.copyOf(values, to - from + 1));
    }

    private static int check(long length) {
        if (length > MAX_LENGTH) {
            throw SqlErrors.limitExceeded(
                    "array size exceeds the maximum allowed (" + MAX_LENGTH + ")");
        }
        return (int) length;
    }
}
