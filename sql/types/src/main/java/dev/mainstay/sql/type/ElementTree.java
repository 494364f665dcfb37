package dev.mainstay.sql.type;

import dev.mainstay.sql.error.Interrupts;
import dev.mainstay.statemachine.tuning.Thresholds;
import java.util.Arrays;
import java.util.Objects;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// The elements of a long [PgArray] that is changed piece by piece, as in a PL/pgSQL loop.
/// Immutable.
///
/// The elements lie in the leaves of a radix tree, at consecutive positions from `start` on. A
/// change copies only the paths to its leaves, and shares all other nodes. Changing a Java array in
/// place would need the proof that no variable, cursor or cache still holds the old value.
final class ElementTree {
    /// Nodes have room for so many bits even with tiny thresholds, so [#EMPTY] fits either size.
    private static final int BITS_MAX = 5;

    private static final int BITS = Thresholds.of(BITS_MAX, 2);
    private static final int WIDTH = 1 << BITS;

    /// Fills the slots that have no element or child, because null is an element.
    private static final Object UNUSED = new Object();

    static final ElementTree EMPTY = new ElementTree(newNode(), 0, 0, 0);

    private final @Nullable Object[] root;

    /// Each slot of the root covers `1 << shift` positions.
    private final int shift;

    private final long start;
    private final int size;

    /// The result of [#toArray]. Volatile: written by any reader.
    private volatile @Nullable Object @Nullable [] flat;

    private ElementTree(@Nullable Object[] root, int shift, long start, int size) {
        this.root = root;
        this.shift = shift;
        this.start = start;
        this.size = size;
    }

    private static @Nullable Object[] newNode() {
        @Nullable Object[] node = new @Nullable Object[1 << BITS_MAX];
        Arrays.fill(node, UNUSED);
        return node;
    }

    private static int slot(long position, int shift) {
        return (int) (position >> shift) & (WIDTH - 1);
    }

    int size() {
        return size;
    }

    @Nullable Object get(int offset) {
        return leaf(start + offset)[slot(start + offset, 0)];
    }

    private @Nullable Object[] leaf(long position) {
        @Nullable Object[] node = root;
        for (int level = shift; level > 0; level -= BITS) {
            node = (Object[]) Objects.requireNonNull(node[slot(position, level)]);
        }
        return node;
    }

    @Nullable Object[] toArray() {
        @Nullable Object @Nullable [] known = flat;
        if (known != null) {
            return known;
        }
        @Nullable Object[] all = new @Nullable Object[size];
        for (int done = 0; done < size; ) {
            int first = slot(start + done, 0);
            int count = Math.min(WIDTH - first, size - done);
            System.arraycopy(leaf(start + done), first, all, done, count);
            done += count;
        }
        flat = all;
        return all;
    }

    /// See [PgArray#with].
    ElementTree with(int offset, @Nullable Object[] values) {
        int end = offset + values.length;
        if (offset > size) {
            return with(size, new @Nullable Object[offset - size]).with(offset, values);
        }
        if (end < 0) {
            return with(end, new @Nullable Object[-end]).with(-values.length, values);
        }
        if (start + offset < 0 || start + end > (long) WIDTH << shift) {
            return higher().with(offset, values);
        }
        int before = Math.max(0, -offset);
        return new ElementTree(
                write(root, shift, start + offset, values),
                shift,
                start - before,
                before + Math.max(size, end));
    }

    /// Puts the root into the middle of a new one, which leaves room at both ends.
    private ElementTree higher() {
        @Nullable Object[] top = newNode();
        top[WIDTH / 2] = root;
        return new ElementTree(top, shift + BITS, start + ((WIDTH / 2L) << (shift + BITS)), size);
    }

    /// Copies a node, and writes the values that fall into it.
    ///
    /// @param from the position of the first value, counted from the node's first position
    private static @Nullable Object[] write(
            @Nullable Object node, int shift, long from, @Nullable Object[] values) {
        Interrupts.check();
        @Nullable Object[] copy = node instanceof Object[] slots ? slots.clone() : newNode();
        int first = (int) Math.max(0, from >> shift);
        int last = (int) Math.min(WIDTH - 1, (from + values.length - 1) >> shift);
        if (shift == 0) {
            System.arraycopy(values, (int) (first - from), copy, first, last - first + 1);
            return copy;
        }
        for (int i = first; i <= last; i++) {
            copy[i] = write(copy[i], shift - BITS, from - ((long) i << shift), values);
        }
        return copy;
    }

    /// Converts each element, except in the nodes that this tree shares with an earlier input.
    ///
    /// @param output what the same conversion has made of `input`
    ElementTree map(
            UnaryOperator<@Nullable Object> conversion, ElementTree input, ElementTree output) {
        boolean isAligned = input.shift == shift;
        @Nullable Object[] mapped =
                map(
                        root,
                        shift,
                        conversion,
                        isAligned ? input.root : null,
                        isAligned ? output.root : null);
        return new ElementTree(mapped, shift, start, size);
    }

    @SuppressWarnings("ReferenceEquality") // Shared nodes are the same objects.
    private static @Nullable Object[] map(
            @Nullable Object[] node,
            int shift,
            UnaryOperator<@Nullable Object> conversion,
            @Nullable Object input,
            @Nullable Object output) {
        @Nullable Object[] inputs = input instanceof Object[] slots ? slots : EMPTY.root;
        @Nullable Object[] outputs = output instanceof Object[] slots ? slots : EMPTY.root;
        @Nullable Object[] mapped = newNode();
        boolean isSame = true;
        for (int i = 0; i < WIDTH; i++) {
            if (node[i] == inputs[i]) {
                mapped[i] = outputs[i];
            } else if (shift > 0 && node[i] instanceof Object[] child) {
                mapped[i] = map(child, shift - BITS, conversion, inputs[i], outputs[i]);
            } else if (node[i] != UNUSED) {
                var value = conversion.apply(node[i]);
                // In a loop the output is the next input, where a new object would count as a
                // change.
                mapped[i] = ValueIdentity.isSame(value, outputs[i]) ? outputs[i] : value;
            }
            isSame &= mapped[i] == outputs[i];
        }
        return isSame ? outputs : mapped;
    }
}
