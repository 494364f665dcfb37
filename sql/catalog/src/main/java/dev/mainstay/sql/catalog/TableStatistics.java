package dev.mainstay.sql.catalog;

import dev.mainstay.sql.kind.Copyable;
import dev.mainstay.statemachine.mvcc.CatalogPrefix;
import dev.mainstay.statemachine.mvcc.Key;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The statistics that ANALYZE computed for a table. Values are stored as text.
///
/// @param rows -1 if it is unknown
/// @param analyzed when, in microseconds since 2000-01-01 UTC
/// @param storage the storage number of the analyzed rows; 0 if it was not recorded, and -1 if the
///   statistics were restored and no ANALYZE has run
/// @param autoAnalyzed when an automatic ANALYZE ran last, like `analyzed`; 0 if none did
/// @param autoCount how many automatic runs there were
@Copyable
public record TableStatistics(
        int relation,
        long rows,
        long analyzed,
        List<Column> columns,
        int storage,
        long autoAnalyzed,
        long autoCount,
        List<OfIndex> indexes,
        List<OfObject> objects)
        implements CatalogObject, TableStatisticsBuilder.With {

    public TableStatistics(int relation, long rows, long analyzed, List<Column> columns) {
        this(relation, rows, analyzed, columns, 0, 0, 0, List.of(), List.of());
    }

    /// Returns these statistics as the successor of `before`, for the rows under a storage number.
    public TableStatistics after(
            @Nullable TableStatistics before, int number, boolean isAutomatic) {
        long last = before == null ? 0 : before.autoAnalyzed;
        long count = before == null ? 0 : before.autoCount;
        return with().storage(number)
                .autoAnalyzed(isAutomatic ? analyzed : last)
                .autoCount(isAutomatic ? count + 1 : count)
                .build();
    }

    /// Returns these statistics without those of columns and expressions. A catalog in memory has
    /// only this part, and [StoredStatistics] reads the rest.
    public TableStatistics summary() {
        return with().columns(List.of()).indexes(List.of()).objects(List.of()).build();
    }

    /// Returns the statistics of an index's expressions, possibly none.
    public List<Column> expressions(int index) {
        return indexes.stream()
                .filter(one -> one.index() == index)
                .findFirst()
                .map(OfIndex::expressions)
                .orElse(List.of());
    }

    /// The statistics of an [ExtendedStatistics], whose keys are its columns and then its
    /// expressions.
    ///
    /// @param statistics the oid of the statistics object
    /// @param types the type of each key
    /// @param expressions their `attribute` is the position among the keys, from 1
    /// @param common the most common combinations of the keys' values, most frequent first
    public record OfObject(
            int statistics,
            List<Integer> types,
            List<Column> expressions,
            List<Group> groups,
            List<Combination> common) {}

    /// @param values the value of each key; empty for NULL
    /// @param baseFrequency what the frequency would be if the keys were independent
    public record Combination(
            List<Optional<String>> values, double frequency, double baseFrequency) {}

    /// The statistics of two or more keys of an [ExtendedStatistics], taken together.
    ///
    /// @param keys ascending positions among the keys, from 0
    /// @param distinct the number of combinations of values; if negative, as a fraction of the
    ///   rows; 0 if it was not asked for
    /// @param dependencies for each key, the share of the rows in which the other keys determine
    ///   its value; empty if they were not asked for
    public record Group(List<Integer> keys, double distinct, List<Double> dependencies) {}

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
            List<String> histogram) {

        /// The correlation of restored statistics that have none. The planner takes it as 0.
        public static final double NO_CORRELATION = -0.0;

        public boolean hasCorrelation() {
            return Double.compare(correlation, NO_CORRELATION) != 0
                    && (correlation != 0 || !common.isEmpty() || !histogram.isEmpty());
        }
    }

    @Override
    public Key key() {
        return CatalogKeys.object(CatalogPrefix.STATISTICS, relation);
    }
}
