package dev.mainstay.sql.type;

import java.util.Arrays;
import java.util.function.IntToDoubleFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// A value of the extension `cube`: a box by two opposite corners, in the order in which they were
/// written. Beyond its dimensions, a cube's coordinates count as 0. The arrays must not be
/// modified.
public record Cube(double[] first, double[] second) implements Comparable<Cube> {

    public static final int DIMENSIONS_MAX = 100;

    public static Cube of(int dimensions, IntToDoubleFunction first, IntToDoubleFunction second) {
        return new Cube(
                IntStream.range(0, dimensions).mapToDouble(first).toArray(),
                IntStream.range(0, dimensions).mapToDouble(second).toArray());
    }

    public int dimensions() {
        return first.length;
    }

    public boolean isPoint() {
        for (int i = 0; i < first.length; i++) {
            if (compare(first[i], second[i]) != 0) {
                return false;
            }
        }
        return true;
    }

    /// @param dimension counted from 0
    public double lower(int dimension) {
        return has(dimension) ? Math.min(first[dimension], second[dimension]) : 0;
    }

    public double upper(int dimension) {
        return has(dimension) ? Math.max(first[dimension], second[dimension]) : 0;
    }

    private boolean has(int dimension) {
        return dimension >= 0 && dimension < first.length;
    }

    /// Orders by the lower corner, the upper corner, and the number of dimensions. PostgreSQL
    /// compares the common dimensions of both corners first, which is not transitive.
    @Override
    public int compareTo(Cube other) {
        int count = Math.max(dimensions(), other.dimensions());
        int order = 0;
        for (int i = 0; order == 0 && i < count; i++) {
            order = compare(lower(i), other.lower(i));
        }
        for (int i = 0; order == 0 && i < count; i++) {
            order = compare(upper(i), other.upper(i));
        }
        return order != 0 ? order : Integer.compare(dimensions(), other.dimensions());
    }

    private static int compare(double a, double b) {
        return a == b ? 0 : Double.compare(a, b);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Cube cube
                && Arrays.equals(first, cube.first)
                && Arrays.equals(second, cube.second);
    }

    /// Returns the same hash for all cubes that [#compareTo] finds equal. Adding 0 turns −0 into 0.
    @Override
    public int hashCode() {
        int hash = 0;
        for (int i = 0; i < first.length; i++) {
            hash = 31 * (31 * hash + Double.hashCode(lower(i) + 0)) + Double.hashCode(upper(i) + 0);
        }
        return hash;
    }
}
