package dev.mainstay.sql.catalog;

import dev.mainstay.statemachine.mvcc.CatalogPrefix;
import dev.mainstay.statemachine.mvcc.Key;
import java.util.List;

/// What ANALYZE found out about the contents of a table. Values are kept as text.
///
/// @param analyzed when, in microseconds since 2000-01-01 UTC
public record TableStatistics(int relation, long rows, long analyzed, List<Column> columns)
        implements CatalogObject {

    /// As `pg_statistic` has it.
    ///
    /// @param attribute the column's number
    /// @param distinct the number of values; negative: divided by the number of rows
    /// @param common the most common values, with their `frequencies` among all rows
    /// @param histogram bounds of ranges with equally many of the other values
    public record Column(
            int attribute,
            double nullFraction,
            int width,
            double distinct,
            double correlation,
            List<String> common,
            List<Double> frequencies,
            List<String> histogram) {}

    @Override
    public Key key() {
        return CatalogKeys.object(CatalogPrefix.STATISTICS, relation);
    }
}
