package dev.mainstay.sql.type;

import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;

/// The errors that input functions share, with PostgreSQL's messages.
public final class InputErrors {

    private InputErrors() {}

    /// 22P02 `invalid input syntax for type integer: "x"`.
    public static SqlException invalidSyntax(String type, String text) {
        return new SqlException(
                SqlState.INVALID_TEXT_REPRESENTATION,
                "invalid input syntax for type " + type + ": \"" + text + "\"");
    }

    /// 22003 `value "99999" is out of range for type smallint`.
    public static SqlException outOfRange(String type, String text) {
        return new SqlException(
                SqlState.NUMERIC_VALUE_OUT_OF_RANGE,
                "value \"" + text + "\" is out of range for type " + type);
    }
}
