package dev.mainstay.sql.function.number;

import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;

/// The errors of the numeric functions.
public final class NumberErrors {

    private NumberErrors() {}

    static SqlException overflow() {
        return valueOutOfRange("overflow");
    }

    static SqlException underflow() {
        return valueOutOfRange("underflow");
    }

    private static SqlException valueOutOfRange(String how) {
        return SqlErrors.numberOutOfRange("value out of range: " + how);
    }

    static SqlException inputOutOfRange() {
        return SqlErrors.numberOutOfRange("input is out of range");
    }

    static SqlException power(String message) {
        return new SqlException(SqlState.INVALID_ARGUMENT_FOR_POWER_FUNCTION, message);
    }

    static SqlException logarithm(boolean isZero) {
        return new SqlException(
                SqlState.INVALID_ARGUMENT_FOR_LOG,
                "cannot take logarithm of " + (isZero ? "zero" : "a negative number"));
    }
}
