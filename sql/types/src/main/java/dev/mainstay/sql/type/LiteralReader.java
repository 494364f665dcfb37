package dev.mainstay.sql.type;

import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;

/// Reads and writes the parts of a row or range literal, which are quoted in the same way.
abstract class LiteralReader {

    final String text;
    int at;
    private final String kind;

    /// @param kind what error messages call the literal
    LiteralReader(String kind, String text) {
        this.kind = kind;
        this.text = text;
    }

    /// Reads a part up to the first unquoted character that is among `ends`.
    final String part(String ends) {
        var part = new StringBuilder();
        boolean isQuoted = false;
        for (; ; at++) {
            char c = charAt(at);
            if (!isQuoted && ends.indexOf(c) >= 0) {
                return part.toString();
            }
            if (c == '\\') {
                part.append(charAt(++at));
            } else if (c != '"') {
                part.append(c);
            } else if (isQuoted && text.startsWith("\"", at + 1)) {
                part.append(c);
                at++;
            } else {
                isQuoted = !isQuoted;
            }
        }
    }

    final char charAt(int index) {
        if (index >= text.length()) {
            throw malformed("Unexpected end of input.");
        }
        return text.charAt(index);
    }

    final SqlException malformed(String detail) {
        return SqlErrors.invalidText("malformed " + kind + " literal: \"" + text + "\"")
                .withDetail(detail);
    }

    /// Appends a part, quoted if necessary.
    ///
    /// @param isBound whether the part belongs to a range, in which brackets need quotes too
    static void append(StringBuilder text, String part, boolean isBound) {
        ValueLimit.check((long) text.length() + part.length());
        if (!needsQuotes(part, isBound)) {
            text.append(part);
            return;
        }
        text.append('"');
        for (int i = 0; i < part.length(); i++) {
            char c = part.charAt(i);
            if (c == '"' || c == '\\') {
                ValueLimit.check(text.length());
                text.append(c);
            }
            text.append(c);
        }
        text.append('"');
    }

    private static boolean needsQuotes(String part, boolean isBound) {
        for (int i = 0; i < part.length(); i++) {
            char c = part.charAt(i);
            if (c == '"'
                    || c == '\\'
                    || c == '('
                    || c == ')'
                    || c == ','
                    || (isBound && (c == '[' || c == ']'))
                    || Ascii.isSpace(c)) {
                return true;
            }
        }
        return part.isEmpty();
    }
}
