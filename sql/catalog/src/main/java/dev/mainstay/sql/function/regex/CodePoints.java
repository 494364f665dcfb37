package dev.mainstay.sql.function.regex;

import org.jspecify.annotations.Nullable;

/// A text indexed by code points instead of UTF-16 units.
final class CodePoints {

    private final String text;

    /// The code points, or null if the text has no character beyond U+FFFF.
    private final int @Nullable [] points;

    CodePoints(String text) {
        this.text = text;
        points = hasSurrogates(text) ? text.codePoints().toArray() : null;
    }

    private static boolean hasSurrogates(String text) {
        for (int i = 0; i < text.length(); i++) {
            if (Character.isSurrogate(text.charAt(i))) {
                return true;
            }
        }
        return false;
    }

    int length() {
        return points == null ? text.length() : points.length;
    }

    int at(int index) {
        return points == null ? text.charAt(index) : points[index];
    }

    String slice(int start, int end) {
        return points == null ? text.substring(start, end) : new String(points, start, end - start);
    }

    RegexNode.Side side(int index) {
        return index < 0 || index >= length()
                ? RegexNode.Side.NOTHING
                : RegexNode.Side.of(at(index));
    }
}
