package dev.mainstay.sql.service;

import dev.mainstay.sql.txn.PointInTime;
import org.jspecify.annotations.Nullable;

/// The procedures that undo a mistake, within the session's transaction. Both take table names in
/// SQL syntax, separated by commas.
public interface TableUndo {

    /// Gives tables the rows that they had at a point.
    void rewind(String tables, PointInTime point);

    /// Brings dropped tables back as their DROP found them.
    ///
    /// @param point when the tables had these names; null for the last tables that had them
    /// @param skipsErrors whether to warn of a part that cannot come back, and go on without it
    void undrop(String tables, @Nullable PointInTime point, boolean skipsErrors);
}
