package dev.mainstay.sql.type;

import dev.mainstay.sql.error.SqlErrors;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// A value of the extension type `sparsevec`: the elements that are not zero, and their ascending
/// positions from 0. The elements are finite. The arrays must not be modified.
@SuppressWarnings("ArrayRecordComponent") // equals and hashCode compare the elements
public record SparseVector(int dimensions, int[] positions, float[] elements)
        implements Comparable<SparseVector> {

    private static final int DIMENSIONS_MAX = 1_000_000_000;
    private static final int ELEMENTS_MAX = 16_000;

    /// Returns the vector without the elements that are zero. Throws if it does not fit the type or
    /// the type modifier.
    public static SparseVector of(int dimensions, int[] positions, float[] elements, int typmod) {
        checkDimensions(dimensions, typmod);
        int count = 0;
        for (float element : elements) {
            count += checked(element) == 0 ? 0 : 1;
        }
        checkCount(count);
        var vector = new SparseVector(dimensions, new int[count], new float[count]);
        for (int i = 0, to = 0; to < count; i++) {
            if (elements[i] != 0) {
                vector.positions[to] = positions[i];
                vector.elements[to++] = elements[i];
            }
        }
        return vector;
    }

    static float checked(float element) {
        return FloatVector.finite(element, "sparsevec");
    }

    static void checkCount(long count) {
        if (count > ELEMENTS_MAX) {
            throw SqlErrors.limitExceeded(
                    "sparsevec cannot have more than " + ELEMENTS_MAX + " non-zero elements");
        }
    }

    /// @param typmod the required number of dimensions, or -1
    public static void checkDimensions(long dimensions, int typmod) {
        FloatVector.checkDimensions("sparsevec", DIMENSIONS_MAX, dimensions, typmod);
    }

    /// Returns the type modifier of `sparsevec(dimensions)`.
    public static int typmod(int dimensions) {
        return FloatVector.typmod("sparsevec", DIMENSIONS_MAX, dimensions);
    }

    public double norm() {
        double sum = 0;
        for (double element : elements) {
            sum += element * element;
        }
        return Math.sqrt(sum);
    }

    /// Compares as [FloatVector] would with all the zeros.
    @Override
    public int compareTo(SparseVector other) {
        int end = Math.min(dimensions, other.dimensions);
        for (int i = 0; ; i++) {
            int own = i < positions.length ? positions[i] : end;
            int theirs = i < other.positions.length ? other.positions[i] : end;
            if (Math.min(own, theirs) >= end) {
                return Integer.compare(dimensions, other.dimensions);
            }
            int order =
                    Float.compare(
                            own <= theirs ? elements[i] : 0, theirs <= own ? other.elements[i] : 0);
            if (order != 0) {
                return order;
            }
        }
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof SparseVector vector && compareTo(vector) == 0;
    }

    @Override
    public int hashCode() {
        return 31 * Arrays.hashCode(positions) + Integer.rotateLeft(Arrays.hashCode(elements), 16);
    }
}
