package dev.mainstay.sql.type.search;

import dev.mainstay.sql.error.Interrupts;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.type.Ascii;

/// A position in the text of a tsvector or a tsquery, and the quoting rules that both types share.
final class LexemeScanner {

    /// The characters that end an unquoted word of a query.
    static final String OPERATORS = "!&|()<";

    private final String text;
    private final String type;
    private int at;

    LexemeScanner(String text, String type) {
        this.text = text;
        this.type = type;
    }

    /// Appends a lexeme in quotes.
    static void quote(StringBuilder out, String lexeme) {
        Interrupts.check();
        out.append('\'').append(lexeme.replace("\\", "\\\\").replace("'", "''")).append('\'');
    }

    /// Returns true for white space as the C library sees it, which excludes no-break spaces.
    static boolean isSpace(char c) {
        return c < 0x80 ? Ascii.isSpace(c) : Character.isWhitespace(c);
    }

    /// Returns the current character, or 0 at the end.
    char peek() {
        return peek(0);
    }

    char peek(int ahead) {
        return at + ahead < text.length() ? text.charAt(at + ahead) : 0;
    }

    char next() {
        return text.charAt(at++);
    }

    boolean accept(char c) {
        boolean isNext = peek() == c;
        at += isNext ? 1 : 0;
        return isNext;
    }

    /// Skips white space, and returns true unless the text ends there.
    boolean hasMore() {
        Interrupts.check();
        while (isSpace(peek())) {
            at++;
        }
        return at < text.length();
    }

    /// Reads digits, and returns their value or `limit`, whichever is less.
    int number(int limit) {
        int number = 0;
        while (Ascii.isDigit(peek())) {
            number = Math.min(limit, number * 10 + next() - '0');
        }
        return number;
    }

    /// Reads a quoted lexeme, or one that ends at white space, a colon or one of `delimiters`.
    String lexeme(String delimiters) {
        var word = new StringBuilder();
        if (accept('\'')) {
            while (!accept('\'') || peek() == '\'') {
                if (peek() == 0) {
                    throw syntaxError();
                }
                word.append(escaped());
            }
        } else {
            while (isInWord(delimiters) || (word.isEmpty() && peek() == ':')) {
                word.append(escaped());
            }
        }
        if (word.isEmpty()) {
            throw syntaxError();
        }
        return word.toString();
    }

    /// Reads at least one character, and on to the end of the word. Quotes and backslashes have no
    /// meaning.
    String plainWord(String delimiters) {
        int start = at++;
        while (isInWord(delimiters)) {
            at++;
        }
        return text.substring(start, at);
    }

    /// Reads up to `end` or the end of the text, and skips `end`.
    String upTo(char end) {
        int start = at;
        int found = text.indexOf(end, at);
        at = found < 0 ? text.length() : found + 1;
        return text.substring(start, found < 0 ? at : found);
    }

    private boolean isInWord(String delimiters) {
        char c = peek();
        return c != 0 && c != ':' && !isSpace(c) && delimiters.indexOf(c) < 0;
    }

    private char escaped() {
        if (accept('\\') && peek() == 0) {
            throw error(SqlState.SYNTAX_ERROR, "there is no escaped character");
        }
        return next();
    }

    SqlException syntaxError() {
        return error(SqlState.SYNTAX_ERROR, "syntax error in " + type);
    }

    SqlException error(SqlState state, String message) {
        return new SqlException(state, message + ": \"" + text + "\"");
    }
}
