package dev.mainstay.sql.catalog;

import dev.mainstay.statemachine.mvcc.CatalogPrefix;
import dev.mainstay.statemachine.mvcc.Key;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The statistics that ANALYZE computed for a table. Values are stored as text.
///
/// @param analyzed when, in microseconds since 2000-01-01 UTC
/// @param storage the storage number of the analyzed rows; 0 if it was not recorded
/// @param autoAnalyzed when an automatic ANALYZE ran last, like `analyzed`; 0 if none did
/// @param autoCount how many automatic runs there were
public record TableStatistics(
        int relation,
        long rows,
        long analyzed,
        List<Column> columns,
        int storage,
        long autoAnalyzed,
        long autoCount,
        List<OfIndex> indexes,
        List<Group> groups)
        implements CatalogObject {

    public TableStatistics(int relation, long rows, long analyzed, List<Column> columns) {
        this(relation, rows, analyzed, columns, 0, 0, 0, List.of(), List.of());
    }

    /// Returns these statistics as the successor of `before`, for the rows under a storage number.
    public TableStatistics after(
            @Nullable TableStatistics before, int number, boolean isAutomatic) {
        long last = before == null ? 0 : before.autoAnalyzed;
        long count = before == null ? 0 : before.autoCount;
        return new TableStatistics(
                relation,
                rows,
                analyzed,
                columns,
                number,
                isAutomatic ? analyzed : last,
                isAutomatic ? count + 1 : count,
                indexes,
                groups);
    }

    /// Returns these statistics without those of columns and expressions. A catalog in memory has
    /// only this part, and [StoredStatistics] reads the rest.
    public TableStatistics summary() {
        return new TableStatistics(
                relation,
                rows,
                analyzed,
                List.of(),
                storage,
                autoAnalyzed,
                autoCount,
                List.of(),
                List.of());
    }

    /// Returns the statistics of an index's expressions, possibly none.
    public List<Column> expressions(int index) {
        return indexes.stream()
                .filter(one -> one.index() == index)
                .findFirst()
                .map(OfIndex::expressions)
                .orElse(List.of());
    }

    public TableStatistics with(List<OfIndex> others) {
        return new TableStatistics(
                relation,
                rows,
                analyzed,
                columns,
                storage,
                autoAnalyzed,
                autoCount,
                others,
                groups);
    }

    /// The statistics of two or more columns of an [ExtendedStatistics], taken together.
    ///
    /// @param statistics the oid of the statistics object
    /// @param distinct the number of combinations of values; if negative, as a fraction of the
    ///   rows; 0 if it was not asked for
    /// @param dependencies for each column, the share of the rows in which the other columns
    ///   determine its value; empty if they were not asked for
    public record Group(
            int statistics, List<Integer> columns, double distinct, List<Double> dependencies) {}

    /// The statistics of an index's expressions, whose `attribute` is their position in the index,
    /// from 1.
    public record OfIndex(int index, List<Column> expressions) {
        /// The `attribute` of the statistics of an index's tokens, as values of type `bytea`. Their
        /// `frequencies` count entries, and a last one counts the entries of all other tokens.
        public static final int TOKENS = Short.MAX_VALUE;
    }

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
