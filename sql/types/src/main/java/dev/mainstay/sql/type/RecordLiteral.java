package dev.mainstay.sql.type;

import org.jspecify.annotations.Nullable;

/// Parses a row literal, such as `(1,"a b",)`, field by field.
final class RecordLiteral extends LiteralReader {

    RecordLiteral(String text) {
        super("record", text);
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
        return part(",)");
    }

    void end() {
        if (!text.startsWith(")", at)) {
            throw malformed("Too many columns.");
        }
        if (Ascii.skipSpace(text, at + 1) != text.length()) {
            throw malformed("Junk after right parenthesis.");
        }
    }
}
