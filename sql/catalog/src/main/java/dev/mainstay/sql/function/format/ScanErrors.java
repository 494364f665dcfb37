package dev.mainstay.sql.function.format;

import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;

/// The errors for a text that does not match its template.
final class ScanErrors {

    private static final String HINT =
            "If your source string is not fixed-width, try using the \"FM\" modifier.";

    private ScanErrors() {}

    static SqlException invalid(String message) {
        return new SqlException(SqlState.INVALID_DATETIME_FORMAT, message);
    }

    private static SqlException invalidValue(String value, String field) {
        return invalid("invalid value \"" + value + "\" for \"" + field + "\"");
    }

    static SqlException noSuchName(String value, String field) {
        return invalidValue(value, field)
                .withDetail(
                        "The given value did not match any of the allowed values for this field.");
    }

    static SqlException tooShort(String field, int length, int remaining) {
        return invalid("source string too short for \"" + field + "\" formatting field")
                .withDetail(
                        "Field requires "
                                + length
                                + " characters, but only "
                                + remaining
                                + " remain.")
                .withHint(HINT);
    }

    static SqlException tooFewDigits(String value, String field, int length, int parsed) {
        return invalidValue(value, field)
                .withDetail(
                        "Field requires "
                                + length
                                + " characters, but only "
                                + parsed
                                + " could be parsed.")
                .withHint(HINT);
    }

    static SqlException notInteger(String value, String field) {
        return invalidValue(value, field).withDetail("Value must be an integer.");
    }

    static int integer(String digits, String field) {
        try {
            return Integer.parseInt(digits);
        } catch (NumberFormatException e) {
            throw SqlErrors.datetimeOverflow(
                            "value for \"" + field + "\" in source string is out of range")
                    .withDetail("Value must be in the range -2147483648 to 2147483647.");
        }
    }

    static SqlException conflict(String field) {
        return invalid("conflicting values for \"" + field + "\" field in formatting string")
                .withDetail("This value contradicts a previous setting for the same field type.");
    }

    static SqlException mixedCalendars() {
        return invalid("invalid combination of date conventions")
                .withHint(
                        "Do not mix Gregorian and ISO week date conventions in a formatting"
                                + " template.");
    }
}
