package dev.mainstay.sql.function.search;

import dev.mainstay.sql.error.Interrupts;
import dev.mainstay.sql.type.Ascii;
import java.util.function.IntPredicate;

/// The classes of characters that words consist of, as the GNU C library defines them for UTF-8.
public final class WordCharacters {

    /// The spacing marks that end a word in PostgreSQL.
    private static final String SEPARATING_MARKS =
            "\u1715\u1734\u1bf2\u1bf3\u1ce1\u1cf7\u302e\u302f";

    private WordCharacters() {}

    /// Returns the character at an index, or 0 beyond the end of the text.
    static int at(String text, int index) {
        return index < text.length() ? text.codePointAt(index) : 0;
    }

    /// Returns the index of the first character from `start` on that is not skipped.
    static int skip(String text, int start, IntPredicate isSkipped) {
        Interrupts.check();
        int index = start;
        while (index < text.length()) {
            int c = text.codePointAt(index);
            if (!isSkipped.test(c)) {
                break;
            }
            index += Character.charCount(c);
        }
        return index;
    }

    static boolean isAsciiLetterOrDigit(int c) {
        return Ascii.isLetter(c) || Ascii.isDigit(c);
    }

    /// Returns true for letters, and for the digits of other scripts.
    static boolean isLetter(int c) {
        return c < 0x80 ? Ascii.isLetter(c) : Character.isAlphabetic(c) || Character.isDigit(c);
    }

    public static boolean isLetterOrDigit(int c) {
        return Ascii.isDigit(c) || isLetter(c);
    }

    /// Returns true for a combining character, which continues a word but cannot begin one.
    static boolean isMark(int c) {
        int type = c < 0x300 ? Character.UNASSIGNED : Character.getType(c);
        return type == Character.NON_SPACING_MARK
                || type == Character.ENCLOSING_MARK
                || (type == Character.COMBINING_SPACING_MARK && SEPARATING_MARKS.indexOf(c) < 0);
    }

    static boolean isSpace(int c) {
        return c < 0x80 ? Ascii.isSpace((char) c) : Character.isWhitespace(c);
    }
}
