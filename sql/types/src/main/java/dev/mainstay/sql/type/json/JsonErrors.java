package dev.mainstay.sql.type.json;

import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;

/// The errors for invalid JSON, with PostgreSQL's messages.
public final class JsonErrors {

    private static final int EXCERPT_BYTES = 50;
    private static final int ELLIPSIS = 3;

    private JsonErrors() {}

    static SqlException invalid(String detail) {
        return SqlErrors.invalidText("invalid input syntax for type json").withDetail(detail);
    }

    static SqlException zeroCharacter() {
        return new SqlException(
                        SqlState.UNTRANSLATABLE_CHARACTER, "unsupported Unicode escape sequence")
                .withDetail("\\u0000 cannot be converted to text.");
    }

    /// Returns an error's context: the line up to the error, with its beginning cut off if it is
    /// long.
    static String where(String input, int line, int lineStart, int end, boolean isAtEnd) {
        int from = lineStart;
        int bytes = 0;
        for (int i = end; i > lineStart && bytes < EXCERPT_BYTES; ) {
            int c = input.codePointBefore(i);
            bytes += c < 0x80 ? 1 : c < 0x800 ? 2 : c < 0x10000 ? 3 : 4;
            if (bytes < EXCERPT_BYTES) {
                i -= Character.charCount(c);
                from = i;
            }
        }
        if (from - lineStart <= ELLIPSIS) {
            from = lineStart;
        }
        boolean isCut =
                !isAtEnd
                        && end < input.length()
                        && input.charAt(end) != '\n'
                        && input.charAt(end) != '\r';
        return "JSON data, line "
                + line
                + ": "
                + (from > lineStart ? "..." : "")
                + input.substring(from, end)
                + (isCut ? "..." : "");
    }
}
