package dev.mainstay.sql.plan;

import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.catalog.TableStatistics;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.OperatorForm;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Estimates columns and expressions that depend on each other, from the distinct counts and
/// dependencies that ANALYZE has computed for CREATE STATISTICS.
final class GroupEstimates {

    private GroupEstimates() {}

    /// A statistics object, with its keys as expressions of the query.
    ///
    /// @param rows the number of the table's rows
    record Keyed(Statistics.Extended statistics, List<Expr> keys, double rows) {

        List<Expr> keysOf(TableStatistics.Group group) {
            return group.keys().stream().map(keys::get).toList();
        }
    }

    /// Tells a table's query level about the table's statistics objects.
    static void note(BaseTable table, Relation relation) {
        var level = table.level;
        var known = level.planning.context.statistics(relation);
        if (known == null || level.childStatistics.containsKey(table.entry)) {
            return;
        }
        for (var object : known.objects()) {
            var keys = new ArrayList<Expr>();
            object.definition()
                    .columns()
                    .forEach(column -> keys.add(IndexExpressions.column(table, relation, column)));
            object.definition()
                    .expressions()
                    .forEach(sql -> keys.add(IndexExpressions.read(table, relation, sql, 0)));
            // A column may have changed its type since ANALYZE.
            if (!keys.stream().map(Expr::type).toList().equals(object.types())) {
                continue;
            }
            keys.replaceAll(Simplifier::withoutRelabel);
            int position = object.definition().columns().size();
            for (var column : object.expressions()) {
                var key = keys.get(position++);
                level.expressionStatistics.put(key, column);
                if (column.distinct() != 0) {
                    level.distinctValues.put(key, ColumnEstimates.distinct(column, known.rows()));
                }
            }
            level.statisticsObjects.add(new Keyed(object, keys, known.rows()));
        }
    }

    /// Estimates the number of combinations of the keys' values.
    static double distinct(List<Expr> keys, ColumnEstimates estimates) {
        double count = 1;
        var alone = new HashMap<Expr, Double>();
        for (var key : keys) {
            double own = estimates.distinct(key);
            count *= own;
            if (!estimates.statisticsObjects().isEmpty()) {
                alone.put(Simplifier.withoutRelabel(key), own);
            }
        }
        for (int size = alone.size(); size > 1; size--) {
            for (var object : estimates.statisticsObjects()) {
                for (var group : object.statistics.groups()) {
                    if (group.keys().size() == size
                            && group.distinct() != 0
                            && alone.keySet().containsAll(object.keysOf(group))) {
                        count *=
                                group.distinct() > 0
                                        ? group.distinct()
                                        : -group.distinct() * object.rows;
                        for (var key : object.keysOf(group)) {
                            count /= alone.getOrDefault(key, 1.0);
                            alone.remove(key);
                        }
                    }
                }
            }
        }
        return count;
    }

    /// Returns the factor by which more rows pass the equalities among the conditions than would if
    /// their operands were independent.
    static double correction(
            List<Expr> conditions, ColumnEstimates estimates, Selectivity selectivity) {
        var alone = new HashMap<Expr, Double>();
        for (var condition : conditions) {
            var key = equated(condition, estimates);
            if (key != null) {
                alone.put(Simplifier.withoutRelabel(key), selectivity.of(condition));
            }
        }
        double factor = 1;
        for (var next = strongest(estimates, alone.keySet());
                next != null;
                next = strongest(estimates, alone.keySet())) {
            double own = alone.getOrDefault(next.key, 1.0);
            alone.remove(next.key);
            double others = 1;
            for (var key : next.group) {
                others = Math.min(others, alone.getOrDefault(key, 1.0));
            }
            // The conditions together cannot keep more rows than any one of them.
            factor *= own == 0 ? 1 : next.degree / Math.max(own, others) + 1 - next.degree;
        }
        return factor;
    }

    /// The other keys of `group` determine `key` in this share of the rows.
    private record Dependency(List<Expr> group, Expr key, double degree) {}

    private static @Nullable Dependency strongest(ColumnEstimates estimates, Set<Expr> equated) {
        Dependency best = null;
        for (var object : equated.size() < 2 ? List.<Keyed>of() : estimates.statisticsObjects()) {
            for (var group : object.statistics.groups()) {
                var keys = object.keysOf(group);
                for (int i = 0; i < group.dependencies().size() && equated.containsAll(keys); i++) {
                    double degree = group.dependencies().get(i);
                    if (degree > (best == null ? 0 : best.degree)) {
                        best = new Dependency(keys, keys.get(i), degree);
                    }
                }
            }
        }
        return best;
    }

    /// Returns the operand that `=` or IN compares with fixed values, or null.
    private static @Nullable Expr equated(Expr condition, ColumnEstimates estimates) {
        return switch (condition) {
            case Expr.OperatorCall call
                    when call.kind() == OperatorForm.PLAIN
                            && OperatorFamilies.isEquality(call.operator()) -> {
                var left = call.arguments().getFirst();
                var right = call.arguments().getLast();
                yield estimates.isFixed(right) ? left : estimates.isFixed(left) ? right : null;
            }
            case Expr.ScalarArrayCall call
                    when !call.isAll()
                            && OperatorFamilies.isEquality(call.operator())
                            && estimates.isFixed(call.array()) ->
                    call.scalar();
            default -> null;
        };
    }
}
