package dev.mainstay.sql.type.time;

import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import org.jspecify.annotations.Nullable;

/// The offset of a time zone that is written as a number.
public final class ZoneOffset {

    private ZoneOffset() {}

    /// `+05:30` as seconds west of UTC, or null if it has another form. Throws 22023 if no zone is
    /// that far away.
    public static @Nullable Integer parse(String text) {
        try {
            return DateTimeReader.offset(text);
        } catch (DateTimeParseError e) {
            if (e.reason() == DateTimeParseError.Reason.FORMAT) {
                return null;
            }
            throw new SqlException(
                    SqlState.INVALID_PARAMETER_VALUE,
                    "numeric time zone \"" + text + "\" out of range");
        }
    }
}
