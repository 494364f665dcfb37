package dev.mainstay.sql.copy;

import org.jspecify.annotations.Nullable;

/// Checks a value that COPY FROM has just parsed against its column's domain.
@FunctionalInterface
public interface DomainCheck {

    /// Throws 23514 or 23502 if the domain refuses `row[field]`.
    void check(int field, @Nullable Object[] row);
}
