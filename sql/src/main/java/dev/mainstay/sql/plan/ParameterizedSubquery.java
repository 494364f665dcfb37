package dev.mainstay.sql.plan;

import dev.mainstay.sql.plan.tree.Plan;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.ExprTree;
import dev.mainstay.sql.query.RangeEntry;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Plans a subquery once more, with join conditions pushed into it, so that a nested loop reads
/// only the matching rows of a UNION or of groups. PostgreSQL has such paths for UNION ALL, in
/// `add_paths_to_append_rel`.
final class ParameterizedSubquery {
    /// A path that costs more than this share of the whole subquery has found no index, and would
    /// be ruinous if there are more outer rows than estimated.
    private static final double COST_SHARE_MAX = 0.1;

    private final BaseTable table;
    private final Map<Expr, Expr> parameters = new HashMap<>();
    private final List<Plan.Assign> assigns = new ArrayList<>();

    private ParameterizedSubquery(BaseTable table) {
        this.table = table;
    }

    /// Returns whether the subquery may run several times, each time for a part of its rows.
    static boolean isPossible(BaseTable table) {
        var level = table.level;
        var member = level.member(table.entry);
        return member.entry() instanceof RangeEntry.Subquery source
                && !level.planning.isParameterizing
                && !level.planning.locksRows
                && table.lateralParameters.isEmpty()
                && source.query().limit == null
                && source.query().offset == null
                && !TableReferences.of(source.query(), member.scope()).isVolatile();
    }

    /// Returns the path, or null if the join conditions do not make the subquery much cheaper.
    ///
    /// @param filters all conditions on the subquery alone
    static @Nullable Path path(
            BaseTable table, List<Clause> filters, List<Clause> joinClauses, long requiredOuter) {
        var given = joinClauses.stream().filter(clause -> canPush(table.level, clause)).toList();
        long used = 0;
        for (var clause : given) {
            used |= clause.referenced & ~table.bit;
        }
        return used == requiredOuter && used != 0
                ? new ParameterizedSubquery(table).path(filters, given, requiredOuter)
                : null;
    }

    private static boolean canPush(QueryLevel level, Clause clause) {
        return PushedCondition.canPush(clause.expression)
                && !ExprTree.contains(
                        clause.expression,
                        part ->
                                part instanceof Expr.Var column
                                        && level.placeholder(column.entry()) != null);
    }

    private @Nullable Path path(List<Clause> filters, List<Clause> given, long requiredOuter) {
        var level = table.level;
        var all = new ArrayList<>(filters);
        for (var clause : given) {
            all.add(new Clause(level, parameterized(clause.expression), table.bit, 0, 0, null));
        }
        level.planning.isParameterizing = true;
        var planned = new ScanPlanner(level).table(table.entry, table.columns, all);
        level.planning.isParameterizing = false;
        var cost = Objects.requireNonNull(planned.subPlan).plan().cost();
        if (cost.total()
                > COST_SHARE_MAX * Objects.requireNonNull(table.subPlan).plan().cost().total()) {
            return null;
        }
        planned.lateralParameters.addAll(assigns);
        return new Path.Scan(planned, null, given, requiredOuter, cost, List.of());
    }

    /// Replaces the columns of other tables by parameters.
    private Expr parameterized(Expr expression) {
        if (!(expression instanceof Expr.Var column) || column.entry() == table.entry) {
            return ExprTree.map(expression, this::parameterized);
        }
        return parameters.computeIfAbsent(
                column,
                _ -> {
                    int number = table.level.planning.newParameter();
                    assigns.add(new Plan.Assign(number, column));
                    return new Expr.Param(number, true, column.type(), column.typmod(), 0);
                });
    }
}
