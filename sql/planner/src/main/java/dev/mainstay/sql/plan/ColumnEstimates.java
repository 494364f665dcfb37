package dev.mainstay.sql.plan;

import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.plan.tree.TidLookup;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.ExprTree;
import dev.mainstay.sql.query.RangeEntry;
import dev.mainstay.sql.type.Collator;
import dev.mainstay.sql.type.Numeric;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.Zone;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Estimates the values in a level's columns, from [Statistics] where there are any. PostgreSQL's
/// counterpart is `selfuncs.c`.
final class ColumnEstimates {

    static final double DEFAULT_ROWS = 1000;
    private static final Set<Integer> TIMES = Set.of(Oids.DATE, Oids.TIMESTAMP, Oids.TIMESTAMPTZ);
    private static final double DEFAULT_DISTINCT = 200;

    /// A column is skewed if its most common value is this many times as frequent as the average.
    private static final double SKEW = 10;

    private static final int SIGNIFICANT_CHARACTERS = 7;

    private final QueryLevel level;
    final SampledSelectivity sampled;
    final TokenSelectivity tokens;
    final CombinationEstimates combinations;

    /// The number of distinct values that is assumed for each expression of an index.
    private final Map<Expr, Double> indexed = new HashMap<>();

    ColumnEstimates(QueryLevel level) {
        this.level = level;
        sampled = new SampledSelectivity(level.planning.context, this::column);
        tokens = new TokenSelectivity(level.planning.context);
        combinations = new CombinationEstimates(level);
    }

    List<GroupEstimates.Keyed> statisticsObjects() {
        return level.statisticsObjects;
    }

    private @Nullable Relation relation(Expr.Var column) {
        return level.placeholder(column.entry()) == null
                        && column.entry() > 0
                        && column.entry() <= level.entries()
                        && level.member(column.entry()).entry() instanceof RangeEntry.Table table
                ? level.planning.relation(table)
                : null;
    }

    static double rows(PlanContext context, Relation relation) {
        var known = context.statistics(relation);
        if (known != null) {
            return Math.max(1, known.rows());
        }
        return SystemTableEstimates.isComputed(relation)
                ? SystemTableEstimates.rows(context, relation)
                : DEFAULT_ROWS;
    }

    private double rows(Relation relation) {
        return rows(level.planning.context, relation);
    }

    private Statistics.@Nullable Column column(Expr expression) {
        if (!(inner(expression) instanceof Expr.Var column)) {
            return level.expressionStatistics.isEmpty()
                    ? null
                    : level.expressionStatistics.get(inner(expression));
        }
        var relation = relation(column);
        var known = level.childStatistics.get(column.entry());
        if (known == null && relation != null) {
            known = level.planning.context.statistics(relation);
        }
        return known == null ? null : known.column(column.attribute());
    }

    /// Returns whether a condition may be estimated from the values in statistics, which come from
    /// hidden rows too. PostgreSQL's counterpart is `statistic_proc_security_check`.
    boolean mayUseValues(Expr condition) {
        return level.policies.maySeeHiddenRows(condition);
    }

    boolean hasStatistics(Expr expression) {
        return column(expression) != null;
    }

    private static Expr inner(Expr expression) {
        return Simplifier.withoutRelabel(expression);
    }

    /// Learns the statistics of an index's expressions. An expression without any is assumed to
    /// have as many values as the columns that it is computed from.
    void noteIndex(IndexExpressions index) {
        tokens.noteIndex(index);
        for (int i = 0; i < index.expressions().size(); i++) {
            var key = inner(index.expressions().get(i));
            if (key instanceof Expr.Var) {

                continue;
            }
            double rows = rows(index.relation());
            var table = level.planning.context.statistics(index.relation());
            var known =
                    table == null
                            ? null
                            : table.expressions()
                                    .get(new Statistics.IndexPart(index.index().oid(), i));
            if (known != null) {
                level.expressionStatistics.put(key, known);
            }
            if (known != null && known.distinct() != 0) {
                indexed.put(key, distinct(known, rows));
            } else if (key.type() != Oids.BOOL) {
                boolean isUnique = index.index().isUnique() && index.expressions().size() == 1;
                indexed.merge(key, isUnique ? rows : mostDistinct(key), Math::max);
            }
        }
    }

    static double distinct(Statistics.Column known, double rows) {
        return Math.max(1, known.distinct() > 0 ? known.distinct() : -known.distinct() * rows);
    }

    private double mostDistinct(Expr expression) {
        if (expression instanceof Expr.Var) {
            return distinct(expression);
        }
        double[] most = {DEFAULT_DISTINCT};
        ExprTree.each(expression, child -> most[0] = Math.max(most[0], mostDistinct(child)));
        return most[0];
    }

    /// Returns whether the expression has one value for all rows.
    boolean isFixed(Expr expression) {
        return level.bits(expression) == 0;
    }

    boolean areOfOneRow(Expr one, Expr other) {
        return level.bits(one) == level.bits(other);
    }

    /// Records that the column is compared with a value that the planner does not know.
    void noteUnknownValue(Expr expression) {
        var known = column(expression);
        if (known != null
                && !known.frequencies().isEmpty()
                && known.frequencies().getFirst() * distinct(expression) > SKEW) {
            level.planning.context.noteSkewedColumn();
        }
    }

    /// Returns the present value of an expression in the type of the column that it is compared
    /// with, or null if the value is unknown.
    Expr.@Nullable Const value(Expr expression, Expr column) {
        var known =
                expression instanceof Expr.Const constant
                        ? constant
                        : column(column) == null
                                ? null
                                : level.planning.context.estimate(expression);
        var value = known == null ? null : known.value();
        if (known == null
                || value == null
                || !TIMES.contains(known.type())
                || !TIMES.contains(column.type())) {
            return known;
        }
        var nearest = IndexBoundValues.nearest(value, known.type(), column.type(), true, Zone.UTC);
        return new Expr.Const(column.type(), -1, nearest.value(), 0);
    }

    /// Returns the fraction of NULLs, or 0 without statistics.
    double knownNulls(Expr expression) {
        var known = column(expression);
        return known == null ? 0 : known.nullFraction();
    }

    double nulls(Expr expression) {
        var known = column(expression);
        return known == null ? Selectivity.DEFAULT_EQUAL : known.nullFraction();
    }

    /// Estimates the number of distinct values.
    double distinct(Expr expression) {
        if (!(inner(expression) instanceof Expr.Var column)) {
            return expression instanceof Expr.Const
                    ? 1
                    : indexed.getOrDefault(
                            inner(expression),
                            level.distinctValues.getOrDefault(expression, DEFAULT_DISTINCT));
        }
        var relation = relation(column);
        if (relation == null) {
            return level.distinctValues.getOrDefault(column, DEFAULT_DISTINCT);
        }
        var children = level.childStatistics.get(column.entry());
        double rows = children == null ? rows(relation) : Math.max(1, children.rows());
        var known = column(column);
        if (known != null && known.distinct() != 0) {
            return distinct(known, rows);
        }
        if (column.attribute() == TidLookup.CTID || isUnique(relation, column.attribute())) {
            return rows;
        }
        return column.type() == Oids.BOOL ? 2 : Math.min(rows, DEFAULT_DISTINCT);
    }

    /// Estimates the number of distinct values in each column of a plan.
    double[] distinct(PlanDraft step) {
        double rows = Math.max(1, step.plan().cost().rows());
        return step.layout().columns().stream()
                .mapToDouble(column -> Math.min(rows, distinct(column)))
                .toArray();
    }

    private static boolean isUnique(Relation relation, int attribute) {
        for (var index : relation.indexes()) {
            if (index.isUnique()
                    && index.isValid()
                    && index.predicate() == null
                    && index.parts().size() == 1
                    && index.parts().getFirst().column() == attribute) {
                return true;
            }
        }
        return SystemTableEstimates.isKey(relation, attribute);
    }

    /// Estimates the fraction of rows that have this value.
    double equal(Expr expression, Expr.Const value) {
        if (value.value() == null) {
            return 0;
        }
        var known = column(expression);
        if (known == null || known.common().isEmpty()) {
            return (1 - (known == null ? 0 : known.nullFraction())) / distinct(expression);
        }
        double common = 0;
        for (int i = 0; i < known.common().size(); i++) {
            // A deterministic collator has the equality of "C", which is faster.
            var collator = known.collator().isDeterministic() ? Collator.C : known.collator();
            if (compare(value, known.common().get(i), collator) == 0) {
                return known.frequencies().get(i);
            }
            common += known.frequencies().get(i);
        }
        double others = Math.max(1, distinct(expression) - known.common().size());
        return Math.max(0, 1 - common - known.nullFraction()) / others;
    }

    /// Estimates the fraction of rows below or above a value, or returns null without statistics.
    @Nullable Double range(
            Expr expression, Expr.Const value, boolean isBelow, boolean isInclusive) {
        var known = column(expression);
        if (known == null || value.value() == null) {
            return null;
        }
        if (known.histogram().size() < 2 && known.common().isEmpty()) {
            return null;
        }
        double matching = 0;
        double common = 0;
        for (int i = 0; i < known.common().size(); i++) {
            int order = compare(value, known.common().get(i), known.collator());
            common += known.frequencies().get(i);
            matching +=
                    (order == 0 ? isInclusive : (order > 0) == isBelow)
                            ? known.frequencies().get(i)
                            : 0;
        }
        double rest = Math.max(0, 1 - common - known.nullFraction());
        double position = position(known, value);
        return matching + rest * (isBelow ? position : 1 - position);
    }

    /// Returns the value's position in the histogram, from 0 to 1.
    private double position(Statistics.Column known, Expr.Const value) {
        var bounds = known.histogram();
        if (bounds.size() < 2) {
            return 0.5;
        }
        int low = 0;
        int high = bounds.size();
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (compare(value, bounds.get(middle), known.collator()) > 0) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        if (low == 0 || low == bounds.size()) {
            return low == 0 ? 0 : 1;
        }
        return (low - 1 + within(bounds.get(low - 1), bounds.get(low), value.value()))
                / (bounds.size() - 1);
    }

    /// Returns the value's position between two bounds of a histogram, from 0 to 1.
    private static double within(Object from, Object to, @Nullable Object value) {
        int shared =
                from instanceof String a && to instanceof String b
                        ? Math.max(0, Arrays.mismatch(a.toCharArray(), b.toCharArray()))
                        : 0;
        double low = scalar(from, shared);
        double part = (scalar(value, shared) - low) / (scalar(to, shared) - low);
        return Double.isFinite(part) ? Math.clamp(part, 0, 1) : 0.5;
    }

    /// Maps a value to a number in the same order, like PostgreSQL's `convert_to_scalar`. Returns
    /// NaN for other types than numbers and texts.
    ///
    /// @param skipped how many leading characters of a text do not count
    private static double scalar(@Nullable Object value, int skipped) {
        return switch (value) {
            case Number number -> number.doubleValue();
            case Numeric number when number.isFinite() -> number.toBigDecimal().doubleValue();
            case String text -> {
                double sum = 0;
                for (int i = Math.min(text.length(), skipped + SIGNIFICANT_CHARACTERS) - 1;
                        i >= skipped;
                        i--) {
                    sum = (sum + Math.min(text.charAt(i), 127)) / 128;
                }
                yield sum;
            }
            case null, default -> Double.NaN;
        };
    }

    /// Values of different Java classes (an int4 beside an int8) are compared as numbers.
    private int compare(Expr.Const value, Object other, Collator collator) {
        var own = value.value();
        if (own == null) {
            return -1;
        }
        if (own.getClass() != other.getClass()) {
            return own instanceof Number a && other instanceof Number b
                    ? Double.compare(a.doubleValue(), b.doubleValue())
                    : -1;
        }
        var type = level.planning.context.catalog().type(value.type());
        if (type != null) {
            return type.codec().compare(own, other, collator);
        }
        return own.equals(other) ? 0 : -1;
    }
}
