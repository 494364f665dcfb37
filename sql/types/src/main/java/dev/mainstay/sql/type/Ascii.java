package dev.mainstay.sql.type;

/// Characters as C's `isspace`, `isdigit` and `isalpha` see them.
public final class Ascii {

    private Ascii() {}

    public static boolean isSpace(char c) {
        return c == ' ' || (c >= '\t' && c <= '\r');
    }

    public static boolean isDigit(int c) {
        return c >= '0' && c <= '9';
    }

    public static boolean isLetter(int c) {
        return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z');
    }

    /// Returns true if the text is one or more digits.
    public static boolean isNumber(String text) {
        for (int i = 0; i < text.length(); i++) {
            if (!isDigit(text.charAt(i))) {
                return false;
            }
        }
        return !text.isEmpty();
    }

    /// Returns the first index from `start` on that is not white space.
    public static int skipSpace(String text, int start) {
        int i = start;
        while (i < text.length() && isSpace(text.charAt(i))) {
            i++;
        }
        return i;
    }

    public static int toUpper(int c) {
        return c >= 'a' && c <= 'z' ? c - ('a' - 'A') : c;
    }

    public static int toLower(int c) {
        return c >= 'A' && c <= 'Z' ? c + ('a' - 'A') : c;
    }

    /// Folds to lower case as for identifiers: letters beyond ASCII stay unchanged.
    public static String lower(String text) {
        int at = 0;
        while (at < text.length() && !(text.charAt(at) >= 'A' && text.charAt(at) <= 'Z')) {
            at++;
        }
        if (at == text.length()) {
            return text;
        }
        var folded = text.toCharArray();
        for (; at < folded.length; at++) {
            if (folded[at] >= 'A' && folded[at] <= 'Z') {
                folded[at] = (char) (folded[at] + ('a' - 'A'));
            }
        }
        return new String(folded);
    }

    /// Removes white space from both ends.
    public static String trim(String text) {
        int start = skipSpace(text, 0);
        int end = text.length();
        while (end > start && isSpace(text.charAt(end - 1))) {
            end--;
        }
        return text.substring(start, end);
    }

    /// Returns true if the text has a digit at the index, which may lie behind its end.
    public static boolean isDigitAt(String text, int index) {
        return index < text.length() && isDigit(text.charAt(index));
    }

    /// Returns the index after the run of digits that starts at `from`.
    public static int skipDigits(String text, int from) {
        int at = from;
        while (at < text.length() && isDigit(text.charAt(at))) {
            at++;
        }
        return at;
    }
}
