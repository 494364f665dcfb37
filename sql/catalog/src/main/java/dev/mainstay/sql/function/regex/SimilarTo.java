package dev.mainstay.sql.function.regex;

import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import org.jspecify.annotations.Nullable;

/// Translates SIMILAR TO patterns to regular expressions. The text between two separators such as
/// `#"` becomes the group that SUBSTRING returns.
final class SimilarTo {

    private static final int NO_ESCAPE = -1;

    private SimilarTo() {}

    /// @param escape the escape character; null means a backslash, and an empty string means none
    static String translate(String pattern, @Nullable String escape) {
        int mark = escape == null ? '\\' : escape.isEmpty() ? NO_ESCAPE : escape.codePointAt(0);
        if (escape != null && escape.codePointCount(0, escape.length()) > 1) {
            throw new SqlException(SqlState.INVALID_ESCAPE_SEQUENCE, "invalid escape string")
                    .withHint("Escape string must be empty or one character.");
        }
        var result = new StringBuilder("^(?:");
        boolean isEscaped = false;
        boolean isInBracket = false;
        int separators = 0;
        for (int i = 0; i < pattern.length(); ) {
            int c = pattern.codePointAt(i);
            i += Character.charCount(c);
            if (isEscaped) {
                if (c == '"' && !isInBracket) {
                    result.append(separator(separators++));
                } else {
                    result.append('\\').appendCodePoint(c);
                }
                isEscaped = false;
            } else if (c == mark) {
                isEscaped = true;
            } else if (isInBracket) {
                result.append(c == '\\' ? "\\" : "").appendCodePoint(c);
                isInBracket = c != ']';
            } else {
                append(result, c);
                isInBracket = c == '[';
            }
        }
        return result.append(")$").toString();
    }

    private static String separator(int before) {
        return switch (before) {
            case 0 -> "){1,1}?(";
            case 1 -> "){1,1}(?:";
            default ->
                    throw new SqlException(
                            SqlState.INVALID_USE_OF_ESCAPE_CHARACTER,
                            "SQL regular expression may not contain more than two"
                                    + " escape-double-quote separators");
        };
    }

    private static void append(StringBuilder result, int c) {
        switch (c) {
            case '%' -> result.append(".*");
            case '_' -> result.append('.');
            case '(' -> result.append("(?:");
            case '\\', '.', '^', '$' -> result.append('\\').appendCodePoint(c);
            default -> result.appendCodePoint(c);
        }
    }
}
