package dev.mainstay.sql.type;

import dev.mainstay.sql.error.Interrupts;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// An array: its elements in row-major order, with the length and the lower bound of each
/// dimension. The empty array has no dimensions. The Java arrays inside must not be modified.
public record PgArray(
        PgType elementType, int[] lengths, int[] lowerBounds, @Nullable Object[] elements) {

    private static final int[] NONE = {};
    private static final int[] ONE = {1};

    /// Checks for interrupts, so every loop that builds arrays can be cancelled.
    public PgArray {
        Interrupts.check();
    }

    public static PgArray of(PgType elementType, @Nullable Object... elements) {
        return elements.length == 0
                ? new PgArray(elementType, NONE, NONE, elements)
                : new PgArray(elementType, new int[] {elements.length}, ONE, elements);
    }

    public int dimensions() {
        return lengths.length;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        Interrupts.check();
        return other instanceof PgArray a
                && Arrays.equals(lengths, a.lengths)
                && Arrays.equals(lowerBounds, a.lowerBounds)
                && Arrays.equals(elements, a.elements);
    }

    @Override
    public int hashCode() {
        Interrupts.check();
        return Arrays.hashCode(elements);
    }
}
