package dev.mainstay.sql.type;

import dev.mainstay.sql.error.CheckedList;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.ValueErrors;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Collects arrays of one shape into an array with one more dimension, for `array_agg` and
/// `ARRAY(subquery)`. Belongs to one thread.
public final class NestedArrayBuilder {

    private static final int MAX_DIMENSIONS = 6;

    private final PgType elementType;
    private final List<@Nullable Object> elements = new CheckedList<>();
    private int count;
    private int[] lengths = {};
    private int[] lowerBounds = {};

    public NestedArrayBuilder(PgType elementType) {
        this.elementType = elementType;
    }

    public void add(@Nullable Object value) {
        if (!(value instanceof PgArray array)) {
            throw SqlErrors.nullNotAllowed("cannot accumulate null arrays");
        }
        if (count == 0) {
            takeShape(array);
        } else if (!Arrays.equals(lengths, array.lengths())
                || !Arrays.equals(lowerBounds, array.lowerBounds())) {
            throw SqlErrors.arraySubscript("cannot accumulate arrays of different dimensionality");
        }
        count++;
        elements.addAll(Arrays.asList(array.elements()));
    }

    private void takeShape(PgArray first) {
        if (first.dimensions() == 0) {
            throw SqlErrors.arraySubscript("cannot accumulate empty arrays");
        }
        if (first.dimensions() >= MAX_DIMENSIONS) {
            throw ValueErrors.tooManyDimensions(first.dimensions() + 1, MAX_DIMENSIONS);
        }
        lengths = first.lengths();
        lowerBounds = first.lowerBounds();
    }

    /// The number of elements in all arrays so far.
    public int size() {
        return elements.size();
    }

    public PgArray build() {
        return count == 0
                ? PgArray.of(elementType)
                : new PgArray(
                        elementType,
                        prepend(count, lengths),
                        prepend(1, lowerBounds),
                        elements.toArray());
    }

    public static int[] prepend(int first, int[] rest) {
        int[] all = new int[rest.length + 1];
        all[0] = first;
        System.arraycopy(rest, 0, all, 1, rest.length);
        return all;
    }
}
