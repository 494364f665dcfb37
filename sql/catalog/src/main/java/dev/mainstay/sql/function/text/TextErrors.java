package dev.mainstay.sql.function.text;

import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.type.ValueLimit;

/// The errors of the text functions.
final class TextErrors {

    /// PostgreSQL's limit on the size of one value.
    private static final long MAX_BYTES = 0x3FFF_FFFF;

    private TextErrors() {}

    static SqlException negativeLength() {
        return new SqlException(SqlState.SUBSTRING_ERROR, "negative substring length not allowed");
    }

    /// Call before allocating a result of this many bytes. Throws if it is too large.
    static void checkSize(long bytes) {
        checkLength(bytes);
        ValueLimit.check(bytes);
    }

    /// Throws if a result of this many bytes exceeds PostgreSQL's limit.
    static void checkLength(long bytes) {
        if (bytes > MAX_BYTES) {
            throw SqlErrors.limitExceeded("requested length too large");
        }
    }
}
