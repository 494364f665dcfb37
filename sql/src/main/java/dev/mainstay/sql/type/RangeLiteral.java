package dev.mainstay.sql.type;

import dev.mainstay.sql.error.Interrupts;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import org.jspecify.annotations.Nullable;

/// Parses a range literal, such as `[1,"a b")`, into its bounds.
final class RangeLiteral {

    private final String text;
    private int at;

    /// Null is an infinite bound.
    private @Nullable String lower;

    private @Nullable String upper;
    private boolean isLowerInclusive;
    private boolean isUpperInclusive;
    private final boolean isEmpty;

    RangeLiteral(String text) {
        Interrupts.check();
        this.text = text;
        isEmpty = Ascii.trim(text).equalsIgnoreCase("empty");
        if (!isEmpty) {
            read();
        }
    }

    private void read() {
        at = Ascii.skipSpace(text, 0);
        if (text.regionMatches(true, at, "empty", 0, 5)) {
            throw malformed("Junk after \"empty\" key word.");
        }
        isLowerInclusive = text.startsWith("[", at);
        if (!isLowerInclusive && !text.startsWith("(", at)) {
            throw malformed("Missing left parenthesis or bracket.");
        }
        at++;
        lower = bound();
        if (charAt(at) != ',') {
            throw malformed("Missing comma after lower bound.");
        }
        at++;
        upper = bound();
        isUpperInclusive = charAt(at) == ']';
        if (!isUpperInclusive && charAt(at) != ')') {
            throw malformed("Too many commas.");
        }
        if (Ascii.skipSpace(text, at + 1) != text.length()) {
            throw malformed("Junk after right parenthesis or bracket.");
        }
    }

    private char charAt(int index) {
        if (index >= text.length()) {
            throw malformed("Unexpected end of input.");
        }
        return text.charAt(index);
    }

    private @Nullable String bound() {
        char first = charAt(at);
        if (first == ',' || first == ')' || first == ']') {
            return null;
        }
        var bound = new StringBuilder();
        boolean isQuoted = false;
        for (; ; at++) {
            char c = charAt(at);
            if (!isQuoted && (c == ',' || c == ')' || c == ']')) {
                return bound.toString();
            }
            if (c == '\\') {
                bound.append(charAt(++at));
            } else if (c != '"') {
                bound.append(c);
            } else if (isQuoted && text.startsWith("\"", at + 1)) {
                bound.append(c);
                at++;
            } else {
                isQuoted = !isQuoted;
            }
        }
    }

    boolean isEmpty() {
        return isEmpty;
    }

    @Nullable String lower() {
        return lower;
    }

    @Nullable String upper() {
        return upper;
    }

    boolean isLowerInclusive() {
        return isLowerInclusive;
    }

    boolean isUpperInclusive() {
        return isUpperInclusive;
    }

    private SqlException malformed(String detail) {
        return SqlErrors.invalidText("malformed range literal: \"" + text + "\"")
                .withDetail(detail);
    }

    /// Appends a bound, quoted if necessary.
    static void append(StringBuilder text, String bound) {
        boolean needsQuotes = bound.isEmpty();
        for (int i = 0; i < bound.length(); i++) {
            char c = bound.charAt(i);
            needsQuotes |= "\"\\()[],".indexOf(c) >= 0 || Ascii.isSpace(c);
        }
        text.append(
                needsQuotes
                        ? "\"" + bound.replace("\\", "\\\\").replace("\"", "\"\"") + "\""
                        : bound);
    }
}
