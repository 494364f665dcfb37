package dev.mainstay.sql.type;

import dev.mainstay.sql.error.Interrupts;
import dev.mainstay.sql.memory.NodeHeap;
import java.util.function.IntUnaryOperator;

/// Finds one sequence in another in linear time, by the method of Knuth, Morris and Pratt.
///
/// `String.indexOf` takes time proportional to the product of the two lengths, and cannot be
/// interrupted. Use this class wherever the client chooses both.
public final class SubstringSearch {

    /// Up to this length of the part, the product is small, and the JDK's search is faster.
    private static final int SHORT = 32;

    private SubstringSearch() {}

    /// Returns the first index of `part` in `text` that is at least `from`, or -1.
    public static int indexOf(String text, String part, int from) {
        Interrupts.check();
        return part.length() <= SHORT
                ? text.indexOf(part, from)
                : indexOf(text::charAt, text.length(), part::charAt, part.length(), from);
    }

    /// Does the same for any sequences, each given as a function from an index to its element.
    public static int indexOf(
            IntUnaryOperator text, int length, IntUnaryOperator part, int partLength, int from) {
        if (partLength > length - from) {
            return -1;
        }
        NodeHeap.OF_PROCESS.need((long) Integer.BYTES * partLength);
        // For each prefix of the part, the length of the longest shorter prefix that ends it.
        var borders = new int[partLength];
        for (int i = 1; i < partLength; i++) {
            borders[i] = extend(borders[i - 1], part.applyAsInt(i), part, borders);
        }
        int at = from;
        int matched = 0;
        for (; matched < partLength && at < length; at++) {
            matched = extend(matched, text.applyAsInt(at), part, borders);
        }
        return matched == partLength ? at - partLength : -1;
    }

    /// Returns how much of the part matches after one more element.
    private static int extend(int matched, int next, IntUnaryOperator part, int[] borders) {
        Interrupts.check();
        int length = matched;
        while (length > 0 && part.applyAsInt(length) != next) {
            length = borders[length - 1];
        }
        return part.applyAsInt(length) == next ? length + 1 : 0;
    }
}
