package dev.mainstay.sql.service;

import java.util.Iterator;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Computes the relations of `pg_catalog` and `information_schema`.
public interface SystemTables {

    /// The rows of a relation; attribute `n` stands at place `n - 1` of the array, which is only
    /// read and may be used again for the next row.
    ///
    /// @param pins attribute numbers with the values that the statement looks for: rows with others
    ///   may be left out, or given all the same
    Iterator<@Nullable Object[]> rows(int relation, Map<Integer, @Nullable Object> pins);
}
