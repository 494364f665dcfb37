package dev.mainstay.sql.type.time;

import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.error.ValueErrors;
import java.io.Serial;

/// Signals that a text is not a valid date, time or interval. It stays inside this package: the
/// caller, which knows the text and the type, converts it to an [SqlException].
final class DateTimeParseError extends RuntimeException {

    @Serial private static final long serialVersionUID = 1;

    enum Reason {
        FORMAT,
        FIELD_OVERFLOW,
        /// The month or day is out of range, perhaps because `DateStyle` has them in another order.
        MONTH_DAY_OVERFLOW,
        INTERVAL_OVERFLOW,
        ZONE_OVERFLOW
    }

    private final Reason reason;

    private DateTimeParseError(Reason reason) {
        super(null, null, false, false);
        this.reason = reason;
    }

    static DateTimeParseError format() {
        return new DateTimeParseError(Reason.FORMAT);
    }

    static DateTimeParseError overflow() {
        return new DateTimeParseError(Reason.FIELD_OVERFLOW);
    }

    static DateTimeParseError monthDay() {
        return new DateTimeParseError(Reason.MONTH_DAY_OVERFLOW);
    }

    static DateTimeParseError zone() {
        return new DateTimeParseError(Reason.ZONE_OVERFLOW);
    }

    Reason reason() {
        return reason;
    }

    SqlException aboutInterval(String text) {
        boolean isField = reason == Reason.FIELD_OVERFLOW;
        return (isField ? new DateTimeParseError(Reason.INTERVAL_OVERFLOW) : this)
                .about(text, "interval");
    }

    SqlException about(String text, String type) {
        return switch (reason) {
            case FORMAT ->
                    new SqlException(
                            SqlState.INVALID_DATETIME_FORMAT,
                            "invalid input syntax for type " + type + ": \"" + text + "\"");
            case FIELD_OVERFLOW -> ValueErrors.fieldOutOfRange(text);
            case MONTH_DAY_OVERFLOW ->
                    ValueErrors.fieldOutOfRange(text)
                            .withHint("Perhaps you need a different \"datestyle\" setting.");
            case INTERVAL_OVERFLOW ->
                    new SqlException(
                            SqlState.INTERVAL_FIELD_OVERFLOW,
                            "interval field value out of range: \"" + text + "\"");
            case ZONE_OVERFLOW ->
                    new SqlException(
                            SqlState.INVALID_TIME_ZONE_DISPLACEMENT_VALUE,
                            "time zone displacement out of range: \"" + text + "\"");
        };
    }
}
