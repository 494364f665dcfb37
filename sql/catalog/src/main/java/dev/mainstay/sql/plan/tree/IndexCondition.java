package dev.mainstay.sql.plan.tree;

import dev.mainstay.sql.query.Expr;
import java.util.List;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// A condition on an index column, which a scan turns into a range of keys. Its values use only
/// parameters and constants, and are computed when the scan starts. PostgreSQL's `ScanKey`.
public sealed interface IndexCondition {
    /// The btree comparisons, in the order of PostgreSQL's strategy numbers.
    enum Strategy {
        LESS("<"),
        LESS_OR_EQUAL("<="),
        EQUAL("="),
        GREATER_OR_EQUAL(">="),
        GREATER(">");

        public final String symbol;

        Strategy(String symbol) {
            this.symbol = symbol;
        }

        public static Strategy of(int number) {
            return values()[number - 1];
        }

        public boolean isLowerBound() {
            return compareTo(EQUAL) >= 0;
        }

        public boolean isUpperBound() {
            return compareTo(EQUAL) <= 0;
        }

        public boolean isInclusive() {
            return this != LESS && this != GREATER;
        }
    }

    /// A value that is compared with a column. The two types are base types of one operator family.
    ///
    /// @param type the type of the value or, if the value is the array of ANY, of its elements
    record Operand(Expr value, int type, int columnType) {
        Operand map(UnaryOperator<Expr> by) {
            return new Operand(by.apply(value), type, columnType);
        }
    }

    /// `column < value` or, with `isAny`, `column < ANY (value)`.
    record Comparison(Strategy strategy, Operand operand, boolean isAny)
            implements IndexCondition {}

    /// `(a, b) > (1, 2)` on adjacent columns that have the same direction.
    record RowComparison(Strategy strategy, List<Operand> operands) implements IndexCondition {}

    record NullTest(boolean isNot) implements IndexCondition {}

    /// Stands for each value that a column has, so that conditions on later columns can bound the
    /// scan.
    ///
    /// @param values the estimated number of values
    record Skip(long values) implements IndexCondition {}

    /// The column begins with the fixed prefix of a pattern.
    ///
    /// @param isPadded whether the column is a `char(n)`, whose keys lack trailing blanks
    record Prefix(PatternSyntax syntax, Expr pattern, boolean isPadded) implements IndexCondition {}

    /// `column operator value` for any column of an index that is no btree. A scan has all such
    /// conditions as its keys.
    ///
    /// @param operand null for IS NULL
    record Search(int position, String operator, @Nullable Operand operand, boolean isAny)
            implements IndexCondition {}

    /// `ORDER BY column operator value`. It is the only key of a scan of an `hnsw` or `ivfflat`
    /// index.
    ///
    /// @param count how many rows the scan is expected to return, or NULL for all
    /// @param distance computes the distance from the scan's row, and from a second row that has
    ///   only the value
    /// @param reportsWork whether EXPLAIN and the table's counters may show how many rows the scan
    ///   has tried. Under a policy the number tells how many hidden rows are near the value
    record Nearest(
            String operator,
            Expr value,
            Expr count,
            Expr distance,
            List<DistanceBound> bounds,
            boolean reportsWork)
            implements IndexCondition {}

    /// A part of a scan's filter that, once it fails for a distance from `value`, fails for all
    /// greater ones.
    ///
    /// @param condition reads a row that has only the distance
    record DistanceBound(Expr value, Expr condition) {
        DistanceBound map(UnaryOperator<Expr> by) {
            return new DistanceBound(by.apply(value), by.apply(condition));
        }
    }

    enum PatternSyntax {
        LIKE,
        ILIKE,
        REGEX,
        CASELESS_REGEX,
        STARTS_WITH,
        /// LIKE on `bytea`.
        BINARY_LIKE
    }

    /// Returns the expressions that the scan evaluates.
    default List<Expr> expressions() {
        return switch (this) {
            case Comparison c -> List.of(c.operand().value());
            case RowComparison c -> c.operands().stream().map(Operand::value).toList();
            case NullTest _, Skip _ -> List.of();
            case Search c -> c.operand() == null ? List.of() : List.of(c.operand().value());
            // The filter has the expressions of the bounds too.
            case Nearest c -> List.of(c.value(), c.count());
            case Prefix c -> List.of(c.pattern());
        };
    }

    default IndexCondition map(UnaryOperator<Expr> by) {
        return switch (this) {
            case Comparison c -> new Comparison(c.strategy(), c.operand().map(by), c.isAny());
            case RowComparison c ->
                    new RowComparison(
                            c.strategy(), c.operands().stream().map(one -> one.map(by)).toList());
            case NullTest _, Skip _ -> this;
            case Search c ->
                    c.operand() == null
                            ? c
                            : new Search(
                                    c.position(), c.operator(), c.operand().map(by), c.isAny());
            case Nearest c ->
                    new Nearest(
                            c.operator(),
                            by.apply(c.value()),
                            by.apply(c.count()),
                            c.distance(),
                            c.bounds().stream().map(bound -> bound.map(by)).toList(),
                            c.reportsWork());
            case Prefix c -> new Prefix(c.syntax(), by.apply(c.pattern()), c.isPadded());
        };
    }
}
