package dev.mainstay.sql.plan;

import dev.mainstay.sql.catalog.TableStatistics;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.OperatorForm;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.DoubleSupplier;
import org.jspecify.annotations.Nullable;

/// Estimates columns that depend on each other, from what ANALYZE has computed for CREATE
/// STATISTICS.
final class GroupEstimates {
    private GroupEstimates() {}

    /// Those columns of one table that a query uses, each with the estimate for that column alone.
    private record Used(Statistics.Table table, Map<Integer, Double> alone) {
        boolean covers(TableStatistics.Group group) {
            return alone.keySet().containsAll(group.columns());
        }
    }

    /// Estimates the number of combinations of the keys' values.
    static double distinct(List<Expr> keys, ColumnEstimates estimates) {
        double count = 1;
        var tables = new HashMap<Integer, Used>();
        for (var key : keys) {
            double alone = estimates.distinct(key);
            count *= alone;
            if (keys.size() > 1) {
                add(tables, key, estimates, () -> alone);
            }
        }
        for (var used : tables.values()) {
            for (var group : widestFirst(used.table)) {
                if (group.distinct() != 0 && used.covers(group)) {
                    count *=
                            group.distinct() > 0
                                    ? group.distinct()
                                    : -group.distinct() * used.table.rows();
                    for (int column : group.columns()) {
                        count /= used.alone.getOrDefault(column, 1.0);
                        used.alone.remove(column);
                    }
                }
            }
        }
        return count;
    }

    /// Returns the factor by which more rows pass the equalities among the conditions than would if
    /// their columns were independent.
    static double correction(
            List<Expr> conditions, ColumnEstimates estimates, Selectivity selectivity) {
        var tables = new HashMap<Integer, Used>();
        for (var condition : conditions) {
            var column = equated(condition, estimates);
            if (column != null) {
                add(tables, column, estimates, () -> selectivity.of(condition));
            }
        }
        double factor = 1;
        for (var used : tables.values()) {
            for (var next = strongest(used); next != null; next = strongest(used)) {
                double own = used.alone.getOrDefault(next.column, 1.0);
                used.alone.remove(next.column);
                double others = 1;
                for (int column : next.group.columns()) {
                    others = Math.min(others, used.alone.getOrDefault(column, 1.0));
                }
                // The conditions together cannot keep more rows than any one of them.
                factor *= own == 0 ? 1 : next.degree / Math.max(own, others) + 1 - next.degree;
            }
        }
        return factor;
    }

    /// The other columns of `group` determine `column` in this share of the rows.
    private record Dependency(TableStatistics.Group group, int column, double degree) {}

    private static @Nullable Dependency strongest(Used used) {
        Dependency best = null;
        for (var group : used.table.groups()) {
            for (int i = 0; i < group.dependencies().size() && used.covers(group); i++) {
                double degree = group.dependencies().get(i);
                if (degree > (best == null ? 0 : best.degree)) {
                    best = new Dependency(group, group.columns().get(i), degree);
                }
            }
        }
        return best;
    }

    private static List<TableStatistics.Group> widestFirst(Statistics.Table table) {
        var groups = new ArrayList<>(table.groups());
        groups.sort((a, b) -> b.columns().size() - a.columns().size());
        return groups;
    }

    private static void add(
            Map<Integer, Used> tables, Expr key, ColumnEstimates estimates, DoubleSupplier alone) {
        if (Simplifier.withoutRelabel(key) instanceof Expr.Var column) {
            var table = estimates.grouped(column);
            if (table != null) {
                tables.computeIfAbsent(column.entry(), _ -> new Used(table, new HashMap<>()))
                        .alone
                        .put(column.attribute(), alone.getAsDouble());
            }
        }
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
