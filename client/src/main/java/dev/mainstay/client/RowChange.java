package dev.mainstay.client;

import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// A change that a transaction made to one row, or to a whole table.
///
/// @param keyColumns the columns of the primary key; empty if the table has none
/// @param row the row as the transaction left it. It is null for DELETE, TRUNCATE and DROP, and if
///   a later DROP or TRUNCATE has removed the row for good
/// @param previous the row before an UPDATE or DELETE
public record RowChange(
        Operation operation,
        String schema,
        String table,
        List<String> keyColumns,
        @Nullable SqlRow row,
        @Nullable SqlRow previous) {

    public enum Operation {
        INSERT,
        UPDATE,
        DELETE,
        /// All rows were removed, and the changes that follow are the table's whole content.
        /// Besides TRUNCATE, a rewrite of the table starts this way, for example when ALTER TABLE
        /// changes a column's type.
        TRUNCATE,
        /// The table was dropped.
        DROP
    }

    public RowChange {
        keyColumns = List.copyOf(keyColumns);
    }

    /// Returns the values of the primary key. A change of the key appears as a delete and an
    /// insert.
    ///
    /// @throws IllegalStateException if this change has no row
    public SqlRow key() {
        if (row == null && previous == null) {
            throw new IllegalStateException(operation + " of " + table + " without a row");
        }
        return Objects.requireNonNull(row == null ? previous : row).only(keyColumns);
    }
}
