package dev.mainstay.sql.type;

import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import org.jspecify.annotations.Nullable;

/// Parses a row literal, such as `(1,"a b",)`, field by field.
final class RecordLiteral {

    private final String text;
    private int at;

    RecordLiteral(String text) {
        this.text = text;
        at = Ascii.skipSpace(text, 0);
        if (!text.startsWith("(", at)) {
            throw malformed("Missing left parenthesis.");
        }
        at++;
    }

    /// The next field's text; null is NULL.
    @Nullable String next(boolean isFirst) {
        if (!isFirst) {
            if (!text.startsWith(",", at)) {
                throw malformed("Too few columns.");
            }
            at++;
        }
        if (at < text.length() && (text.charAt(at) == ',' || text.charAt(at) == ')')) {
            return null;
        }
        return read();
    }

    private String read() {
        var field = new StringBuilder();
        boolean isQuoted = false;
        for (; ; at++) {
            char c = charAt(at);
            if (!isQuoted && (c == ',' || c == ')')) {
                return field.toString();
            }
            if (c == '\\') {
                field.append(charAt(++at));
            } else if (c != '"') {
                field.append(c);
            } else if (isQuoted && text.startsWith("\"", at + 1)) {
                field.append(c);
                at++;
            } else {
                isQuoted = !isQuoted;
            }
        }
    }

    private char charAt(int index) {
        if (index >= text.length()) {
            throw malformed("Unexpected end of input.");
        }
        return text.charAt(index);
    }

    void end() {
        if (!text.startsWith(")", at)) {
            throw malformed("Too many columns.");
        }
        if (Ascii.skipSpace(text, at + 1) != text.length()) {
            throw malformed("Junk after right parenthesis.");
        }
    }

    private SqlException malformed(String detail) {
        return SqlErrors.invalidText("malformed record literal: \"" + text + "\"")
                .withDetail(detail);
    }

    /// Appends a field, quoted if necessary.
    static void append(StringBuilder text, String field) {
        ValueLimit.check((long) text.length() + field.length());
        if (!needsQuotes(field)) {
            text.append(field);
            return;
        }
        text.append('"');
        for (int i = 0; i < field.length(); i++) {
            char c = field.charAt(i);
            if (c == '"' || c == '\\') {
                ValueLimit.check(text.length());
                text.append(c);
            }
            text.append(c);
        }
        text.append('"');
    }

    private static boolean needsQuotes(String field) {
        for (int i = 0; i < field.length(); i++) {
            char c = field.charAt(i);
            if (c == '"' || c == '\\' || c == '(' || c == ')' || c == ',' || Ascii.isSpace(c)) {
                return true;
            }
        }
        return field.isEmpty();
    }
}
