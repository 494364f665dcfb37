package dev.mainstay.sql.type.time;

import dev.mainstay.sql.error.SqlErrors;
import org.jspecify.annotations.Nullable;

/// Parses numeric time zone offsets.
public final class ZoneOffset {

    private ZoneOffset() {}

    /// Parses an offset such as `+05:30` to seconds west of UTC. Returns null for any other form,
    /// and throws 22023 if the offset is out of range.
    public static @Nullable Integer parse(String text) {
        try {
            return DateTimeReader.offset(text);
        } catch (DateTimeParseError e) {
            if (e.reason() == DateTimeParseError.Reason.FORMAT) {
                return null;
            }
            throw SqlErrors.invalidParameter("numeric time zone \"" + text + "\" out of range");
        }
    }
}
