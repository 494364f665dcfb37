package dev.mainstay.sql.error;

/// The errors about numbers, times and arrays that several packages raise, with PostgreSQL's
/// messages.
public final class ValueErrors {

    private ValueErrors() {}

    public static SqlException divisionByZero() {
        return new SqlException(SqlState.DIVISION_BY_ZERO, "division by zero");
    }

    public static SqlException outOfRange(String type) {
        return SqlErrors.numberOutOfRange(type + " out of range");
    }

    public static SqlException numericOverflow() {
        return SqlErrors.numberOutOfRange("value overflows numeric format");
    }

    public static SqlException fieldOutOfRange(String input) {
        return SqlErrors.datetimeOverflow("date/time field value out of range: \"" + input + "\"");
    }

    public static SqlException wrongSubscriptCount() {
        return SqlErrors.arraySubscript("wrong number of array subscripts");
    }

    public static SqlException tooManyDimensions(int dimensions, int most) {
        return SqlErrors.limitExceeded(
                "number of array dimensions ("
                        + dimensions
                        + ") exceeds the maximum allowed ("
                        + most
                        + ")");
    }

    public static SqlException nullInColumn(String column, String relation) {
        return new SqlException(
                SqlState.NOT_NULL_VIOLATION,
                "null value in column \"%s\" of relation \"%s\" violates not-null constraint"
                        .formatted(column, relation));
    }
}
