package dev.mainstay.sql.catalog;

import dev.mainstay.statemachine.mvcc.CatalogPrefix;
import dev.mainstay.statemachine.mvcc.Key;
import java.util.List;

/// The statistics that ANALYZE computed for a table. Values are stored as text.
///
/// @param analyzed when, in microseconds since 2000-01-01 UTC
public record TableStatistics(int relation, long rows, long analyzed, List<Column> columns)
        implements CatalogObject {

    /// The statistics of a column, as in `pg_statistic`.
    ///
    /// @param distinct the number of distinct values; if negative, as a fraction of the rows
    /// @param common the most common values, with their `frequencies` among all rows
    /// @param histogram bounds that divide the other values into equally large buckets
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
