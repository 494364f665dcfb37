package dev.mainstay.sql.type;

import dev.mainstay.sql.error.Interrupts;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import java.util.function.IntUnaryOperator;

/// Strings as PostgreSQL sees them in UTF-8: a character is a code point.
public final class Texts {

    /// The maximum length of an identifier. Longer names are truncated.
    public static final int NAME_BYTES = 63;

    private static final int TYPMOD_HEADER = 4;

    private Texts() {}

    /// Compares by UTF-8 bytes. That is code point order, which differs from `String.compareTo`.
    public static int compare(String a, String b) {
        int end = Math.min(a.length(), b.length());
        for (int i = 0; i < end; i++) {
            char x = a.charAt(i);
            char y = b.charAt(i);
            if (x != y) {
                boolean isHigh = Character.isSurrogate(x);
                return isHigh == Character.isSurrogate(y) ? x - y : isHigh ? 1 : -1;
            }
        }
        return a.length() - b.length();
    }

    /// Returns the length in code points.
    public static int length(String text) {
        return text.codePointCount(0, text.length());
    }

    /// Returns the length in UTF-8 bytes.
    public static int byteLength(String text) {
        int bytes = text.length();
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c >= 0x80) {
                // A surrogate pair is two chars and four bytes.
                bytes += c < 0x800 || Character.isSurrogate(c) ? 1 : 2;
            }
        }
        return bytes;
    }

    /// Truncates to at most `bytes` UTF-8 bytes, at a character boundary.
    public static String clip(String text, int bytes) {
        if (text.length() * 3L <= bytes) {
            return text;
        }
        int used = 0;
        for (int i = 0; i < text.length(); ) {
            int c = text.codePointAt(i);
            used += c < 0x80 ? 1 : c < 0x800 ? 2 : c < 0x10000 ? 3 : 4;
            if (used > bytes) {
                return text.substring(0, i);
            }
            i += Character.charCount(c);
        }
        return text;
    }

    /// Replaces each code point. Returns the same string if none changes.
    public static String mapped(String text, IntUnaryOperator change) {
        for (int i = 0; i < text.length(); ) {
            int c = text.codePointAt(i);
            if (change.applyAsInt(c) != c) {
                return mappedFrom(text, i, change);
            }
            i += Character.charCount(c);
        }
        return text;
    }

    private static String mappedFrom(String text, int start, IntUnaryOperator change) {
        var result = new StringBuilder(text.length()).append(text, 0, start);
        for (int i = start; i < text.length(); ) {
            int c = text.codePointAt(i);
            result.appendCodePoint(change.applyAsInt(c));
            i += Character.charCount(c);
        }
        return result.toString();
    }

    public static String trimBlanks(String text) {
        int end = text.length();
        while (end > 0 && text.charAt(end - 1) == ' ') {
            end--;
        }
        return text.substring(0, end);
    }

    /// Truncates a varchar to its declared length. Unless the cast is explicit, only blanks may be
    /// cut off.
    public static String fitVarchar(String text, int typmod, boolean isExplicit) {
        int length = typmod - TYPMOD_HEADER;
        if (typmod < TYPMOD_HEADER || text.length() <= length || length(text) <= length) {
            return text;
        }
        return cut(text, length, isExplicit, "character varying");
    }

    /// Truncates like [#fitVarchar], and pads a shorter text with blanks.
    public static String fitBpchar(String text, int typmod, boolean isExplicit) {
        if (typmod < TYPMOD_HEADER) {
            return text;
        }
        int length = typmod - TYPMOD_HEADER;
        int missing = length - length(text);
        Interrupts.check();
        return missing >= 0
                ? text + " ".repeat(missing)
                : cut(text, length, isExplicit, "character");
    }

    private static String cut(String text, int length, boolean isExplicit, String type) {
        int end = text.offsetByCodePoints(0, length);
        if (!isExplicit && trimBlanks(text).length() > end) {
            throw new SqlException(
                    SqlState.STRING_DATA_RIGHT_TRUNCATION,
                    "value too long for type " + type + "(" + length + ")");
        }
        return text.substring(0, end);
    }

    /// Returns the Levenshtein distance, in characters.
    public static int editDistance(String a, String b) {
        int[] row = new int[b.length() + 1];
        for (int j = 0; j <= b.length(); j++) {
            row[j] = j;
        }
        for (int i = 1; i <= a.length(); i++) {
            int diagonal = row[0];
            row[0] = i;
            for (int j = 1; j <= b.length(); j++) {
                int changed = diagonal + (a.charAt(i - 1) == b.charAt(j - 1) ? 0 : 1);
                diagonal = row[j];
                row[j] = Math.min(changed, Math.min(row[j], row[j - 1]) + 1);
            }
        }
        return row[b.length()];
    }
}
