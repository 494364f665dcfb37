package dev.mainstay.sql.service;

import dev.mainstay.sql.type.RowId;
import org.jspecify.annotations.Nullable;

/// Tells WHERE CURRENT OF where the session's cursors stand.
@FunctionalInterface
public interface CursorPositions {
    /// Returns the row of a table on which a cursor stands, in whatever version. Returns null if
    /// the row has been deleted, or if an outer join has found none.
    @Nullable RowId currentRow(String cursor, int table);
}
