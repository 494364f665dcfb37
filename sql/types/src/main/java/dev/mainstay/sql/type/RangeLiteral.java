package dev.mainstay.sql.type;

import dev.mainstay.sql.error.Interrupts;
import org.jspecify.annotations.Nullable;

/// Parses a range literal, such as `[1,"a b")`, into its bounds.
final class RangeLiteral extends LiteralReader {

    /// Null is an infinite bound.
    private @Nullable String lower;

    private @Nullable String upper;
    private boolean isLowerInclusive;
    private boolean isUpperInclusive;
    private final boolean isEmpty;

    RangeLiteral(String text) {
        super("range", text);
        Interrupts.check();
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

    private @Nullable String bound() {
        return ",)]".indexOf(charAt(at)) >= 0 ? null : part(",)]");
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
}
