package dev.mainstay.sql.type;

import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;

/// The errors that input functions share, with PostgreSQL's messages.
public final class InputErrors {

    private InputErrors() {}

    /// 22P02 `invalid input syntax for type integer: "x"`.
    public static SqlException invalidSyntax(String type, String text) {
        return SqlErrors.invalidText(
                "invalid input syntax for type " + type + ": \"" + text + "\"");
    }

    /// 22003 `value "99999" is out of range for type smallint`.
    public static SqlException outOfRange(String type, String text) {
        return SqlErrors.numberOutOfRange(
                "value \"" + text + "\" is out of range for type " + type);
    }
}
