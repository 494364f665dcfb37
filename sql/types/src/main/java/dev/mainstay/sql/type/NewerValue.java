package dev.mainstay.sql.type;

import org.jspecify.annotations.Nullable;

/// A value of a type to which PostgreSQL has added values since version 15. A node of release 0.3
/// would misread such a value, so it is stored only after an upgrade has ended.
public interface NewerValue {

    /// Returns whether PostgreSQL 15 lacks this value.
    boolean isNewer();

    /// Returns whether the value is a newer one, or an array, row or range that holds one.
    static boolean isIn(@Nullable Object value) {
        return switch (value) {
            case NewerValue own -> own.isNewer();
            case PgArray array -> isAmong(array.elements());
            case PgRecord row -> isAmong(row.fields());
            case PgRange range -> isIn(range.lower().value()) || isIn(range.upper().value());
            case PgMultirange all -> all.ranges().stream().anyMatch(NewerValue::isIn);
            case null, default -> false;
        };
    }

    static boolean isAmong(@Nullable Object[] values) {
        for (var value : values) {
            if (isIn(value)) {
                return true;
            }
        }
        return false;
    }
}
