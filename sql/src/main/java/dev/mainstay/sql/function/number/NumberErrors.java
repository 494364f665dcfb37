package dev.mainstay.sql.function.number;

import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;

/// The errors of the numeric functions.
public final class NumberErrors {

    private NumberErrors() {}

    /// Returns error 22003, such as `integer out of range`.
    public static SqlException outOfRange(String type) {
        return new SqlException(SqlState.NUMERIC_VALUE_OUT_OF_RANGE, type + " out of range");
    }

    public static SqlException divisionByZero() {
        return new SqlException(SqlState.DIVISION_BY_ZERO, "division by zero");
    }

    static SqlException overflow() {
        return valueOutOfRange("overflow");
    }

    static SqlException underflow() {
        return valueOutOfRange("underflow");
    }

    private static SqlException valueOutOfRange(String how) {
        return new SqlException(SqlState.NUMERIC_VALUE_OUT_OF_RANGE, "value out of range: " + how);
    }

    static SqlException inputOutOfRange() {
        return new SqlException(SqlState.NUMERIC_VALUE_OUT_OF_RANGE, "input is out of range");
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
