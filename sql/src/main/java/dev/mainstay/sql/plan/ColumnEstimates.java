package dev.mainstay.sql.plan;

import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.RangeEntry;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.Types;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Estimates the values in a level's columns, from [Statistics] where there are any. PostgreSQL's
/// counterpart is `selfuncs.c`.
final class ColumnEstimates {

    static final double DEFAULT_ROWS = 1000;
    private static final double DEFAULT_DISTINCT = 200;

    private final QueryLevel level;

    ColumnEstimates(QueryLevel level) {
        this.level = level;
    }

    private @Nullable Relation relation(Expr.Var column) {
        return level.placeholder(column.entry()) == null
                        && column.entry() > 0
                        && column.entry() <= level.entries()
                        && level.member(column.entry()).entry() instanceof RangeEntry.Table table
                ? level.planning.relation(table.relation())
                : null;
    }

    static double rows(PlanContext context, Relation relation) {
        var known = context.statistics().table(relation.oid());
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
            return null;
        }
        var relation = relation(column);
        var known =
                relation == null ? null : level.planning.context.statistics().table(relation.oid());
        return known == null ? null : known.column(column.attribute());
    }

    private static Expr inner(Expr expression) {
        return expression instanceof Expr.Relabel label ? inner(label.argument()) : expression;
    }

    boolean isKnown(Expr condition) {
        return condition instanceof Expr.OperatorCall call
                && (column(call.arguments().getFirst()) != null
                        || column(call.arguments().getLast()) != null);
    }

    double nulls(Expr expression) {
        var known = column(expression);
        return known == null ? Selectivity.DEFAULT_EQUAL : known.nullFraction();
    }

    /// Estimates the number of distinct values.
    double distinct(Expr expression) {
        if (!(inner(expression) instanceof Expr.Var column)) {
            return expression instanceof Expr.Const ? 1 : DEFAULT_DISTINCT;
        }
        var relation = relation(column);
        if (relation == null) {
            return DEFAULT_DISTINCT;
        }
        double rows = rows(relation);
        var known = column(column);
        if (known != null && known.distinct() != 0) {
            return Math.max(1, known.distinct() > 0 ? known.distinct() : -known.distinct() * rows);
        }
        if (isUnique(relation, column.attribute())) {
            return rows;
        }
        return column.type() == Oids.BOOL ? 2 : Math.min(rows, DEFAULT_DISTINCT);
    }

    private static boolean isUnique(Relation relation, int attribute) {
        for (var index : relation.indexes()) {
            if (index.isUnique()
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
            if (compare(value, known.common().get(i)) == 0) {
                return known.frequencies().get(i);
            }
            common += known.frequencies().get(i);
        }
        double others = Math.max(1, distinct(expression) - known.common().size());
        return Math.max(0, 1 - common - known.nullFraction()) / others;
    }

    /// Estimates the fraction of rows with a smaller value, or returns null without statistics.
    @Nullable Double below(Expr expression, Expr.Const value) {
        var known = column(expression);
        if (known == null || value.value() == null) {
            return null;
        }
        if (known.histogram().size() < 2 && known.common().isEmpty()) {
            return null;
        }
        double below = 0;
        double common = 0;
        for (int i = 0; i < known.common().size(); i++) {
            common += known.frequencies().get(i);
            below += compare(value, known.common().get(i)) > 0 ? known.frequencies().get(i) : 0;
        }
        double rest = Math.max(0, 1 - common - known.nullFraction());
        return below + rest * position(known.histogram(), value);
    }

    /// Returns the value's position in the histogram, from 0 to 1.
    private static double position(List<Object> bounds, Expr.Const value) {
        if (bounds.size() < 2) {
            return 0.5;
        }
        int low = 0;
        int high = bounds.size();
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (compare(value, bounds.get(middle)) > 0) {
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

    private static double within(Object from, Object to, @Nullable Object value) {
        if (from instanceof Number a && to instanceof Number b && value instanceof Number v) {
            double width = b.doubleValue() - a.doubleValue();
            return width <= 0 ? 0.5 : Math.clamp((v.doubleValue() - a.doubleValue()) / width, 0, 1);
        }
        return 0.5;
    }

    /// Values of different Java classes (an int4 beside an int8) are compared as numbers.
    private static int compare(Expr.Const value, Object other) {
        var own = value.value();
        if (own == null) {
            return -1;
        }
        if (own.getClass() != other.getClass()) {
            return own instanceof Number a && other instanceof Number b
                    ? Double.compare(a.doubleValue(), b.doubleValue())
                    : -1;
        }
        var type = Types.of(value.type());
        if (type != null) {
            return type.codec().compare(own, other);
        }
        return own.equals(other) ? 0 : -1;
    }
}
