package dev.mainstay.sql.type;

import dev.mainstay.sql.error.Interrupts;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;

/// Reads the text of an [Ltree], an [Lquery] or an [Ltxtquery] from left to right.
final class LabelScanner {

    private static final int LABEL_LENGTH_MAX = 1_000;

    private final String type;
    private final String text;
    private int at;

    LabelScanner(String type, String text) {
        this.type = type;
        this.text = text;
    }

    /// Throws 54000 if the text has too many parts between dots.
    void checkLevels(String parts) {
        int levels = new Ltree(text).levels();
        if (levels > Ltree.LEVELS_MAX) {
            throw SqlErrors.limitExceeded(
                    "number of %s %s (%d) exceeds the maximum allowed (%d)"
                            .formatted(type, parts, levels, Ltree.LEVELS_MAX));
        }
    }

    boolean isAtEnd() {
        return at == text.length();
    }

    boolean isAtDigit() {
        return Ascii.isDigitAt(text, at);
    }

    boolean isAtLabel() {
        int c = isAtEnd() ? 0 : text.codePointAt(at);
        return c == '_' || c == '-' || Character.isAlphabetic(c) || Character.isDigit(c);
    }

    /// Skips the character if it comes next, and returns whether it did.
    boolean accept(char c) {
        Interrupts.check();
        boolean isNext = !isAtEnd() && text.charAt(at) == c;
        at += isNext ? 1 : 0;
        return isNext;
    }

    void expect(char c) {
        if (!accept(c)) {
            throw unexpected();
        }
    }

    void skipSpace() {
        at = Ascii.skipSpace(text, at);
    }

    /// Skips the dot behind a level, or returns false at the end of the text.
    boolean hasNextLevel() {
        if (isAtEnd()) {
            return false;
        }
        expect('.');
        return true;
    }

    /// Reads any number of the characters that labels consist of.
    String word() {
        int start = at;
        while (isAtLabel()) {
            at += Character.charCount(text.codePointAt(at));
        }
        return text.substring(start, at);
    }

    String label() {
        if (!isAtLabel()) {
            throw unexpected();
        }
        var label = word();
        int length = label.codePointCount(0, label.length());
        if (length > LABEL_LENGTH_MAX) {
            throw new SqlException(SqlState.NAME_TOO_LONG, "label string is too long")
                    .withDetail(
                            "Label length is %d, must be at most %d, at character %d."
                                    .formatted(length, LABEL_LENGTH_MAX, position(at)));
        }
        return label;
    }

    /// Reads the modifiers behind a word.
    LabelPattern modified(String word) {
        int start = at;
        while (!isAtEnd() && "%@*".indexOf(text.charAt(at)) >= 0) {
            at++;
        }
        var given = text.substring(start, at);
        return new LabelPattern(
                word, given.contains("%"), given.contains("@"), given.contains("*"));
    }

    /// Reads a bound of a quantifier, whose name is "Low" or "High".
    int bound(String name, int least) {
        int start = at;
        long bound = 0;
        while (isAtDigit()) {
            bound = Math.min(Integer.MAX_VALUE, bound * 10 + text.charAt(at++) - '0');
        }
        if (bound > Ltree.LEVELS_MAX) {
            throw SqlErrors.limitExceeded(type + " syntax error")
                    .withDetail(
                            "%s limit (%d) exceeds the maximum allowed (%d), at character %d."
                                    .formatted(name, bound, Ltree.LEVELS_MAX, position(start)));
        }
        if (bound < least) {
            throw SqlErrors.syntax(type + " syntax error")
                    .withDetail(
                            "Low limit (%d) is greater than high limit (%d), at character %d."
                                    .formatted(least, bound, position(start)));
        }
        return (int) bound;
    }

    /// Returns the error for a `!` that no label follows.
    SqlException emptyLabel() {
        var empty = misplaced().withDetail("Empty labels are not allowed.");
        modified("");
        return isAtEnd() || ".|{".indexOf(text.charAt(at)) >= 0 ? empty : misplaced();
    }

    private SqlException unexpected() {
        return isAtEnd()
                ? SqlErrors.syntax(type + " syntax error").withDetail("Unexpected end of input.")
                : misplaced();
    }

    private SqlException misplaced() {
        return SqlErrors.syntax(type + " syntax error at character " + position(at));
    }

    private int position(int index) {
        return text.codePointCount(0, index) + 1;
    }
}
