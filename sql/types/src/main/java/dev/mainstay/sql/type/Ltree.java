package dev.mainstay.sql.type;

import dev.mainstay.sql.error.SqlErrors;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;

/// A value of the extension type `ltree`: a path of labels, which may be empty.
///
/// @param text the labels, with dots between them
public record Ltree(String text) implements Comparable<Ltree> {

    public static final int LEVELS_MAX = 65_535;

    public static Ltree parse(String text) {
        var scanner = new LabelScanner("ltree", text);
        scanner.checkLevels("labels");
        if (!text.isEmpty()) {
            do {
                scanner.label();
            } while (scanner.hasNextLevel());
        }
        return new Ltree(text);
    }

    public static Ltree of(List<String> labels) {
        return new Ltree(String.join(".", labels));
    }

    /// Returns the elements of an array of paths or patterns. Throws unless the array is a list
    /// without NULL.
    public static <T> List<T> elements(PgArray array, Class<T> type) {
        if (array.dimensions() > 1) {
            throw SqlErrors.arraySubscript("array must be one-dimensional");
        }
        if (Arrays.stream(array.elements()).anyMatch(Objects::isNull)) {
            throw SqlErrors.nullNotAllowed("array must not contain nulls");
        }
        return Arrays.stream(array.elements()).map(type::cast).toList();
    }

    public List<String> labels() {
        return text.isEmpty() ? List.of() : Arrays.asList(text.split("\\.", -1));
    }

    public int levels() {
        int levels = text.isEmpty() ? 0 : 1;
        for (int at = text.indexOf('.'); at >= 0; at = text.indexOf('.', at + 1)) {
            levels++;
        }
        return levels;
    }

    /// Returns whether the other path is this path or lies below it.
    public boolean isAncestorOf(Ltree other) {
        return text.isEmpty()
                || (other.text.startsWith(text)
                        && (other.text.length() == text.length()
                                || other.text.charAt(text.length()) == '.'));
    }

    public Ltree concat(Ltree other) {
        if (text.isEmpty() || other.text.isEmpty()) {
            return text.isEmpty() ? other : this;
        }
        int levels = levels() + other.levels();
        if (levels > LEVELS_MAX) {
            throw SqlErrors.limitExceeded(
                    "number of ltree levels (%d) exceeds the maximum allowed (%d)"
                            .formatted(levels, LEVELS_MAX));
        }
        ValueLimit.check((long) text.length() + other.text.length());
        return new Ltree(text + "." + other.text);
    }

    /// Returns bytes that sort as the paths do: UTF-8 with 1 for each dot, and a final 0. Part of
    /// the disk format.
    public byte[] sortKey() {
        return (text.replace('.', '\1') + '\0').getBytes(StandardCharsets.UTF_8);
    }

    /// Compares label by label, and labels by their code points.
    @Override
    public int compareTo(Ltree other) {
        int common = Math.min(text.length(), other.text.length());
        for (int i = 0; i < common; i++) {
            if (text.charAt(i) != other.text.charAt(i)) {
                return rank(text.codePointAt(i)) - rank(other.text.codePointAt(i));
            }
        }
        return text.length() - other.text.length();
    }

    private static int rank(int c) {
        return c == '.' ? 0 : c;
    }

    @Override
    public String toString() {
        return text;
    }
}
