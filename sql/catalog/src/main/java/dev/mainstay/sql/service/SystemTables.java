package dev.mainstay.sql.service;

import java.util.Iterator;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Computes the relations of `pg_catalog` and `information_schema`.
public interface SystemTables {

    /// Returns the rows of a relation. Attribute `n` is at index `n - 1`. The array is read-only,
    /// and may be reused for the next row.
    ///
    /// @param pins the values that the statement requires, by attribute number. They are a hint:
    ///   rows with other values may be omitted
    Iterator<@Nullable Object[]> rows(int relation, Map<Integer, @Nullable Object> pins);
}
