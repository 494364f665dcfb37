package dev.mainstay.sql.type;

import dev.mainstay.sql.error.Interrupts;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.ValueErrors;
import dev.mainstay.statemachine.tuning.Thresholds;
import java.util.Arrays;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// An array: its elements in row-major order, with the length and the lower bound of each
/// dimension. The empty array has no dimensions. The Java arrays inside must not be modified.
///
/// A long array that [#with] has made keeps its elements in an [ElementTree]. Code that needs few
/// elements calls [#element] and [#cardinality], because [#elements] copies such a tree once.
public final class PgArray {

    /// Copying so many elements costs less than a tree.
    private static final int COPIED_ELEMENTS_MAX = Thresholds.of(128, 1);

    private static final int[] NONE = {};
    private static final int[] ONE = {1};

    private final PgType elementType;
    private final int[] lengths;
    private final int[] lowerBounds;

    /// Null if `tree` has the elements.
    private final @Nullable Object @Nullable [] flat;

    private final ElementTree tree;

    public PgArray(
            PgType elementType, int[] lengths, int[] lowerBounds, @Nullable Object[] elements) {
        this(elementType, lengths, lowerBounds, elements, ElementTree.EMPTY);
    }

    /// Checks for interrupts, so every loop that builds arrays can be cancelled.
    private PgArray(
            PgType elementType,
            int[] lengths,
            int[] lowerBounds,
            @Nullable Object @Nullable [] flat,
            ElementTree tree) {
        Interrupts.check();
        this.elementType = elementType;
        this.lengths = lengths;
        this.lowerBounds = lowerBounds;
        this.flat = flat;
        this.tree = tree;
    }

    public static PgArray of(PgType elementType, @Nullable Object... elements) {
        return elements.length == 0
                ? new PgArray(elementType, NONE, NONE, elements)
                : new PgArray(elementType, new int[] {elements.length}, ONE, elements);
    }

    public PgType elementType() {
        return elementType;
    }

    public int[] lengths() {
        return lengths;
    }

    public int[] lowerBounds() {
        return lowerBounds;
    }

    public int dimensions() {
        return lengths.length;
    }

    public int cardinality() {
        return flat == null ? tree.size() : flat.length;
    }

    public @Nullable Object element(int offset) {
        return flat == null ? tree.get(offset) : flat[offset];
    }

    public @Nullable Object[] elements() {
        return flat == null ? tree.toArray() : flat;
    }

    /// Returns the same elements under another type that has the same values.
    public PgArray withElementType(PgType type) {
        return new PgArray(type, lengths, lowerBounds, flat, tree);
    }

    /// Returns an array of the given shape, in which `values` replace the elements from `offset`
    /// on. The values may lie before the first element or behind the last, and nulls fill the gap.
    public PgArray with(
            int[] newLengths, int[] newLowerBounds, int offset, @Nullable Object[] values) {
        int size = cardinality();
        int before = Math.max(0, -offset);
        int newSize = before + Math.max(size, offset + values.length);
        if (size > COPIED_ELEMENTS_MAX && newSize - size < size) {
            var old = flat == null ? tree : ElementTree.EMPTY.with(0, flat);
            return new PgArray(
                    elementType, newLengths, newLowerBounds, null, old.with(offset, values));
        }
        @Nullable Object[] copy = new @Nullable Object[newSize];
        System.arraycopy(elements(), 0, copy, before, size);
        System.arraycopy(values, 0, copy, before + offset, values.length);
        return new PgArray(elementType, newLengths, newLowerBounds, copy);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        Interrupts.check();
        return other instanceof PgArray a
                && Arrays.equals(lengths, a.lengths)
                && Arrays.equals(lowerBounds, a.lowerBounds)
                && Arrays.equals(elements(), a.elements());
    }

    @Override
    public int hashCode() {
        Interrupts.check();
        return Arrays.hashCode(elements());
    }

    /// Casts the elements of one array after another. Belongs to one thread.
    ///
    /// `v := v || x` casts the whole array if `v` has a type modifier, a domain, or another type
    /// than `x`. So an immutable cast skips the elements that an array shares with the previous
    /// one.
    public static final class ElementCast {
        private final PgType target;
        private final boolean isImmutable;
        private ElementTree input = ElementTree.EMPTY;
        private ElementTree output = ElementTree.EMPTY;

        public ElementCast(PgType target, boolean isImmutable) {
            this.target = target;
            this.isImmutable = isImmutable;
        }

        /// @param conversion must do the same in every call
        public PgArray apply(PgArray array, UnaryOperator<@Nullable Object> conversion) {
            if (isImmutable && array.flat == null) {
                output = array.tree.map(conversion, input, output);
                input = array.tree;
                return new PgArray(target, array.lengths, array.lowerBounds, null, output);
            }
            @Nullable Object[] converted = new @Nullable Object[array.cardinality()];
            for (int i = 0; i < converted.length; i++) {
                converted[i] = conversion.apply(array.element(i));
            }
            return new PgArray(target, array.lengths, array.lowerBounds, converted);
        }
    }

    /// Throws 2202E unless the array is `{key, value, …}` or `{{key, value}, …}`.
    public void checkPairs() {
        if (dimensions() > 2) {
            throw ValueErrors.wrongSubscriptCount();
        }
        if (dimensions() == 2 && lengths[1] != 2) {
            throw SqlErrors.arraySubscript("array must have two columns");
        }
        if (elements().length % 2 != 0) {
            throw SqlErrors.arraySubscript("array must have even number of elements");
        }
    }
}
