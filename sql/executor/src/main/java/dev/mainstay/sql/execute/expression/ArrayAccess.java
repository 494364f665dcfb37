package dev.mainstay.sql.execute.expression;

import dev.mainstay.sql.type.PgArray;
import dev.mainstay.sql.type.StoredArray;
import org.jspecify.annotations.Nullable;

/// Reads elements and slices of arrays. A subscript out of range yields NULL or an empty array,
/// never an error.
final class ArrayAccess {

    private ArrayAccess() {}

    static @Nullable Object element(PgArray array, int[] subscripts) {
        int offset = offset(array, subscripts);
        return offset < 0 ? null : array.element(offset);
    }

    /// Returns an element's offset in row-major order, or -1 if it does not exist.
    static int offset(PgArray array, int[] subscripts) {
        if (subscripts.length != array.dimensions()) {
            return -1;
        }
        int offset = 0;
        for (int i = 0; i < subscripts.length; i++) {
            int length = array.lengths()[i];
            long place = (long) subscripts[i] - array.lowerBounds()[i];
            if (place < 0 || place >= length) {
                return -1;
            }
            offset = offset * length + (int) place;
        }
        return offset;
    }

    /// Returns the slice between the inclusive bounds; a null bound is the array's own. Dimensions
    /// without a subscript are taken whole. The result's lower bounds are 1.
    static PgArray slice(PgArray array, @Nullable Integer[] lower, @Nullable Integer[] upper) {
        int dimensions = array.dimensions();
        if (dimensions < upper.length || dimensions == 0) {
            return PgArray.of(array.elementType());
        }
        var starts = new int[dimensions];
        var lengths = new int[dimensions];
        var ones = new int[dimensions];
        int count = 1;
        for (int i = 0; i < dimensions; i++) {
            int first = array.lowerBounds()[i];
            int last = first + array.lengths()[i] - 1;
            int from = Math.max(bound(lower, i, first), first);
            int to = Math.min(bound(upper, i, last), last);
            if (from > to) {
                return PgArray.of(array.elementType());
            }
            starts[i] = from - first;
            lengths[i] = to - from + 1;
            ones[i] = 1;
            count *= lengths[i];
        }
        @Nullable Object[] elements = new @Nullable Object[count];
        for (int i = 0; i < count; i++) {
            elements[i] = array.element(source(i, starts, lengths, array.lengths()));
        }
        return new PgArray(array.elementType(), lengths, ones, elements);
    }

    /// Decodes the entries of the first dimension that a slice touches, and keeps their subscripts.
    static PgArray covering(
            StoredArray stored, @Nullable Integer[] lower, @Nullable Integer[] upper) {
        var bounds = stored.bounds();
        if (bounds.dimensions() == 0) {
            return bounds;
        }
        var lengths = bounds.lengths().clone();
        var lowerBounds = bounds.lowerBounds().clone();
        int first = lowerBounds[0];
        int last = first + lengths[0] - 1;
        int from = Math.max(bound(lower, 0, first), first);
        int to = Math.min(bound(upper, 0, last), last);
        if (from > to) {
            return PgArray.of(bounds.elementType());
        }
        int width = stored.cardinality() / lengths[0];
        lengths[0] = to - from + 1;
        lowerBounds[0] = from;
        var elements = stored.elements((from - first) * width, lengths[0] * width);
        return new PgArray(bounds.elementType(), lengths, lowerBounds, elements);
    }

    /// Returns a bound of a slice, or the array's own if none was given.
    static int bound(@Nullable Integer[] bounds, int dimension, int own) {
        var given = dimension < bounds.length ? bounds[dimension] : null;
        return given == null ? own : given;
    }

    /// Returns the offset of a slice's n-th element within the whole array.
    static int source(int number, int[] starts, int[] lengths, int[] outerLengths) {
        int offset = 0;
        int scale = 1;
        int rest = number;
        for (int i = lengths.length - 1; i >= 0; i--) {
            offset += (starts[i] + rest % lengths[i]) * scale;
            rest /= lengths[i];
            scale *= outerLengths[i];
        }
        return offset;
    }
}
