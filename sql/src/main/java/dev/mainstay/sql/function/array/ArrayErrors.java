package dev.mainstay.sql.function.array;

import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.type.PgArray;

/// The errors of the array functions.
final class ArrayErrors {

    static final int MAX_DIMENSIONS = 6;
    static final int MAX_ELEMENTS = 134_217_727;

    private ArrayErrors() {}

    static SqlException subscript(String message) {
        return new SqlException(SqlState.ARRAY_ELEMENT_ERROR, message);
    }

    static SqlException isNull(String what) {
        return new SqlException(SqlState.NULL_VALUE_NOT_ALLOWED, what);
    }

    static SqlException unsupported(String what) {
        return new SqlException(
                SqlState.FEATURE_NOT_SUPPORTED, what + " multidimensional arrays is not supported");
    }

    static SqlException incompatible(String detail) {
        return subscript("cannot concatenate incompatible arrays").withDetail(detail);
    }

    static SqlException tooManyDimensions(int dimensions) {
        return new SqlException(
                SqlState.PROGRAM_LIMIT_EXCEEDED,
                "number of array dimensions (%d) exceeds the maximum allowed (%d)"
                        .formatted(dimensions, MAX_DIMENSIONS));
    }

    static SqlException tooLarge() {
        return new SqlException(
                SqlState.PROGRAM_LIMIT_EXCEEDED,
                "array size exceeds the maximum allowed (" + MAX_ELEMENTS + ")");
    }

    /// Returns the array, or throws 54000 if its subscripts would reach the largest integer.
    static PgArray checkBounds(PgArray array) {
        for (int i = 0; i < array.dimensions(); i++) {
            if ((long) array.lowerBounds()[i] + array.lengths()[i] > Integer.MAX_VALUE) {
                throw new SqlException(
                        SqlState.PROGRAM_LIMIT_EXCEEDED,
                        "array lower bound is too large: " + array.lowerBounds()[i]);
            }
        }
        return array;
    }
}
