package dev.mainstay.sql.plan;

import dev.mainstay.sql.catalog.ExtendedStatistics;
import dev.mainstay.sql.catalog.TableStatistics;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.type.Collator;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// What is known of the tables' contents, from ANALYZE or otherwise. Wrong numbers cause slow
/// plans, never wrong results.
public interface Statistics {

    Statistics NONE = _ -> null;

    /// Returns a table's statistics, or null if nothing is known.
    @Nullable Table table(int relation);

    /// @param columns indexed by attribute number − 1; null where nothing is known
    /// @param expressions the statistics of indexed expressions
    /// @param objects the statistics that CREATE STATISTICS has asked for
    record Table(
            double rows,
            List<@Nullable Column> columns,
            Map<IndexPart, Column> expressions,
            List<Extended> objects) {
        public Table(
                double rows, List<@Nullable Column> columns, Map<IndexPart, Column> expressions) {
            this(rows, columns, expressions, List.of());
        }

        public Table(double rows, List<@Nullable Column> columns) {
            this(rows, columns, Map.of());
        }

        public @Nullable Column column(int attribute) {
            return attribute > 0 && attribute <= columns.size() ? columns.get(attribute - 1) : null;
        }
    }

    /// The decoded [TableStatistics.OfObject].
    ///
    /// @param expressions the statistics of each of the definition's expressions
    record Extended(
            ExtendedStatistics definition,
            List<Integer> types,
            List<Column> expressions,
            List<TableStatistics.Group> groups,
            List<Combination> common) {}

    /// The decoded [TableStatistics.Combination].
    record Combination(List<Expr.Const> values, double frequency, double baseFrequency) {}

    /// @param position counts from 0
    record IndexPart(int index, int position) {
        /// Returns the key of the statistics of an index's tokens. Their last frequency is the sum
        /// for all tokens that are not common.
        static IndexPart tokens(int index) {
            return new IndexPart(index, -1);
        }
    }

    /// The statistics of a column, as in `pg_statistic`.
    ///
    /// @param distinct the number of distinct values; if negative, as a fraction of the rows; 0 if
    ///   unknown
    /// @param common the most common values, with their `frequencies` among all rows
    /// @param histogram ascending bounds that divide the other values into equally large buckets
    /// @param collator the order of the values
    record Column(
            double nullFraction,
            double distinct,
            List<Object> common,
            List<Double> frequencies,
            List<Object> histogram,
            Collator collator) {}
}
