package dev.mainstay.sql.function.array;

import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.type.PgArray;

/// The errors of the array functions.
final class ArrayErrors {

    static final int MAX_DIMENSIONS = 6;
    static final int MAX_ELEMENTS = 134_217_727;

    private ArrayErrors() {}

    static SqlException unsupported(String what) {
        return SqlErrors.notSupported(what + " multidimensional arrays is not supported");
    }

    static SqlException incompatible(String detail) {
        return SqlErrors.arraySubscript("cannot concatenate incompatible arrays")
                .withDetail(detail);
    }

    static SqlException tooLarge() {
        return SqlErrors.limitExceeded(
                "array size exceeds the maximum allowed (" + MAX_ELEMENTS + ")");
    }

    /// Returns the array, or throws 54000 if its subscripts would reach the largest integer.
    static PgArray checkBounds(PgArray array) {
        for (int i = 0; i < array.dimensions(); i++) {
            if ((long) array.lowerBounds()[i] + array.lengths()[i] > Integer.MAX_VALUE) {
                throw SqlErrors.limitExceeded(
                        "array lower bound is too large: " + array.lowerBounds()[i]);
            }
        }
        return array;
    }
}
