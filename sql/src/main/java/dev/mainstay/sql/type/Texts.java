package dev.mainstay.sql.type;

import dev.mainstay.sql.error.Interrupts;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;

/// Strings as PostgreSQL sees them in UTF-8: a character is a code point.
public final class Texts {

    /// What an identifier may have; a name that is longer is cut.
    public static final int NAME_BYTES = 63;

    private static final int TYPMOD_HEADER = 4;

    private Texts() {}

    /// The order of the UTF-8 bytes, which is that of code points but not of Java's strings.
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

    /// In code points.
    public static int length(String text) {
        return text.codePointCount(0, text.length());
    }

    /// In bytes of UTF-8.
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

    /// The longest start that has no more bytes than that and ends with a whole character.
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

    public static String trimBlanks(String text) {
        int end = text.length();
        while (end > 0 && text.charAt(end - 1) == ' ') {
            end--;
        }
        return text.substring(0, end);
    }

    /// Cuts a varchar to its type's length: what is cut off must be blank, unless the cast is
    /// explicit.
    public static String fitVarchar(String text, int typmod, boolean isExplicit) {
        int length = typmod - TYPMOD_HEADER;
        if (typmod < TYPMOD_HEADER || text.length() <= length || length(text) <= length) {
            return text;
        }
        return cut(text, length, isExplicit, "character varying");
    }

    /// As [#fitVarchar]; pads with blanks what is shorter.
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
}
