package dev.mainstay.sql.analyze;

import dev.mainstay.sql.ast.TableRef.RangeVar;
import dev.mainstay.sql.catalog.PastTable;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.query.Expr;
import org.jspecify.annotations.Nullable;

/// Finds the table that FOR SYSTEM_TIME AS OF names.
@FunctionalInterface
public interface PastTables {

    /// For SQL that is stored as analyzed, where no point could be evaluated once and for all.
    PastTables REFUSED =
            (_, _) -> {
                throw SqlException.unsupported("FOR SYSTEM_TIME in a stored definition");
            };

    /// For checking a function's body, which is analyzed again when it runs.
    PastTables AS_PRESENT = (_, _) -> null;

    /// Returns the table as it was at a point. Returns null if the point is not known yet, and the
    /// present table stands in for describing the statement.
    ///
    /// @param point of type `timestamptz`, `pg_lsn` or `text`, without columns and subqueries
    @Nullable PastTable find(RangeVar name, Expr point);
}
