package dev.mainstay.sql.type;

import dev.mainstay.sql.error.CheckedList;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.ValueErrors;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Parses an array literal into its dimensions and the texts of its elements.
final class ArrayLiteral {

    private static final int MAX_DIMENSIONS = 6;

    /// The kind of the token that was read last.
    private enum After {
        NOTHING,
        OPENING,
        PLAIN,
        QUOTED,
        CLOSING,
        ELEMENT_DELIMITER,
        LEVEL_DELIMITER
    }

    private final String text;
    private final char delimiter;

    /// The approximate heap size of a short element.
    private static final int ELEMENT_BYTES = 28;

    private final List<@Nullable String> elements = new CheckedList<>();
    private final int[] counts = new int[MAX_DIMENSIONS];
    private final int[] lastCounts = new int[MAX_DIMENSIONS];
    private int dimensions;
    private int[] lengths;
    private int[] lowerBounds = {};

    private int at;
    private int level;
    private After after = After.NOTHING;

    private final StringBuilder element = new StringBuilder();

    /// The length of an unquoted element without its trailing blanks. Escaped blanks belong to the
    /// element.
    private int elementEnd;

    private boolean isEscaped;

    ArrayLiteral(String text, char delimiter) {
        this.text = text;
        this.delimiter = delimiter;
        int[] declared = readBounds();
        readContents();
        if (elements.isEmpty()) {
            lengths = new int[0];
        } else {
            lengths = Arrays.copyOf(lastCounts, dimensions);
            if (size(lengths) != elements.size()) {
                throw malformed(
                        "Multidimensional arrays must have sub-arrays with matching dimensions.");
            }
        }
        if (declared.length > 0 && !Arrays.equals(declared, lengths)) {
            throw malformed("Specified array dimensions do not match array contents.");
        }
        if (declared.length == 0) {
            lowerBounds = new int[lengths.length];
            Arrays.fill(lowerBounds, 1);
        }
    }

    int[] lengths() {
        return lengths;
    }

    int[] lowerBounds() {
        return lowerBounds;
    }

    List<@Nullable String> elements() {
        return elements;
    }

    private static long size(int[] lengths) {
        long size = 1;
        for (int length : lengths) {
            size *= length;
        }
        return size;
    }

    /// Reads a prefix such as `[1:2][0:3]=`, stores the lower bounds and returns the lengths.
    private int[] readBounds() {
        var lower = new CheckedList<Integer>();
        var sizes = new CheckedList<Integer>();
        at = Ascii.skipSpace(text, 0);
        while (text.startsWith("[", at)) {
            if (lower.size() == MAX_DIMENSIONS) {
                throw tooManyDimensions(lower.size() + 1);
            }
            at++;
            int first = 1;
            int last = readBound();
            if (text.startsWith(":", at)) {
                at++;
                first = last;
                last = readBound();
            }
            if (!text.startsWith("]", at)) {
                throw malformed("Missing \"]\" after array dimensions.");
            }
            at = Ascii.skipSpace(text, at + 1);
            if (last < first) {
                throw SqlErrors.arraySubscript("upper bound cannot be less than lower bound");
            }
            lower.add(first);
            sizes.add((int) Math.min((long) last - first + 1, Integer.MAX_VALUE));
        }
        lowerBounds = toArray(lower);
        if (lower.isEmpty()) {
            if (!text.startsWith("{", at)) {
                throw malformed("Array value must start with \"{\" or dimension information.");
            }
        } else {
            if (!text.startsWith("=", at)) {
                throw malformed("Missing \"=\" after array dimensions.");
            }
            at = Ascii.skipSpace(text, at + 1);
            if (!text.startsWith("{", at)) {
                throw malformed("Array contents must start with \"{\".");
            }
        }
        return toArray(sizes);
    }

    private static int[] toArray(List<Integer> numbers) {
        return numbers.stream().mapToInt(Integer::intValue).toArray();
    }

    private int readBound() {
        int start = at;
        if (text.startsWith("-", at) || text.startsWith("+", at)) {
            at++;
        }
        int digits = at;
        long value = 0;
        while (at < text.length() && Ascii.isDigit(text.charAt(at))) {
            value = Math.min(value * 10 + text.charAt(at++) - '0', 1L << 31);
        }
        if (at == digits) {
            throw malformed("\"[\" must introduce explicitly-specified array dimensions.");
        }
        return Math.clamp(
                text.charAt(start) == '-' ? -value : value, Integer.MIN_VALUE, Integer.MAX_VALUE);
    }

    private void readContents() {
        do {
            if (at == text.length()) {
                throw unexpectedEnd();
            }
            read(text.charAt(at++));
        } while (level > 0);
        if (Ascii.skipSpace(text, at) != text.length()) {
            throw malformed("Junk after closing right brace.");
        }
    }

    private void read(char c) {
        if (c == '{') {
            open();
        } else if (c == '}') {
            close();
        } else if (c == delimiter) {
            delimit();
        } else if (c == '"') {
            if (after != After.OPENING && after != After.ELEMENT_DELIMITER) {
                throw malformed("Unexpected array element.");
            }
            readQuoted();
        } else if (!Ascii.isSpace(c)) {
            readPlain(c);
        } else if (after == After.PLAIN) {
            element.append(c);
        }
    }

    private void open() {
        if (after != After.NOTHING && after != After.OPENING && after != After.LEVEL_DELIMITER) {
            throw unexpected('{');
        }
        if (level == MAX_DIMENSIONS) {
            throw tooManyDimensions(level + 1);
        }
        counts[level++] = 0;
        dimensions = Math.max(dimensions, level);
        after = After.OPENING;
    }

    private void close() {
        boolean isEmpty = level == 1 && after == After.OPENING;
        if (!isEmpty) {
            endItem('}');
        }
        level--;
        if (lastCounts[level] != 0 && lastCounts[level] != counts[level]) {
            throw malformed(
                    "Multidimensional arrays must have sub-arrays with matching dimensions.");
        }
        lastCounts[level] = counts[level];
        after = After.CLOSING;
    }

    private void delimit() {
        var item = after;
        endItem(delimiter);
        after = item == After.CLOSING ? After.LEVEL_DELIMITER : After.ELEMENT_DELIMITER;
    }

    private void endItem(char c) {
        ValueLimit.check(ELEMENT_BYTES * (long) elements.size());
        switch (after) {
            case PLAIN -> {
                element.setLength(elementEnd);
                var value = element.toString();
                elements.add(!isEscaped && value.equalsIgnoreCase("null") ? null : value);
            }
            case QUOTED -> elements.add(element.toString());
            case CLOSING -> {}
            case NOTHING, OPENING, ELEMENT_DELIMITER, LEVEL_DELIMITER -> throw unexpected(c);
        }
        element.setLength(0);
        isEscaped = false;
        counts[level - 1]++;
    }

    private void readQuoted() {
        for (; at < text.length(); at++) {
            char c = text.charAt(at);
            if (c == '"') {
                at++;
                after = After.QUOTED;
                return;
            }
            if (c == '\\' && ++at < text.length()) {
                c = text.charAt(at);
            }
            element.append(c);
        }
        throw unexpectedEnd();
    }

    private void readPlain(char first) {
        char c = first;
        if (after != After.OPENING && after != After.PLAIN && after != After.ELEMENT_DELIMITER) {
            throw c == '\\' ? unexpected(c) : malformed("Unexpected array element.");
        }
        if (c == '\\') {
            if (at == text.length()) {
                throw unexpectedEnd();
            }
            c = text.charAt(at++);
            isEscaped = true;
        }
        element.append(c);
        elementEnd = element.length();
        after = After.PLAIN;
    }

    static SqlException tooManyDimensions(int dimensions) {
        return ValueErrors.tooManyDimensions(dimensions, MAX_DIMENSIONS);
    }

    private SqlException unexpected(char c) {
        return malformed("Unexpected \"" + c + "\" character.");
    }

    private SqlException unexpectedEnd() {
        return malformed("Unexpected end of input.");
    }

    private SqlException malformed(String detail) {
        return SqlErrors.invalidText("malformed array literal: \"" + text + "\"")
                .withDetail(detail);
    }
}
