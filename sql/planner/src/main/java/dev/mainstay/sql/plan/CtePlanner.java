package dev.mainstay.sql.plan;

import dev.mainstay.sql.plan.tree.Plan;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.Query;
import dev.mainstay.sql.query.RangeEntry;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Plans the common table expressions of one query, like PostgreSQL's `SS_process_ctes`. A CTE that
/// is read once, or is NOT MATERIALIZED, is inlined as a subquery. The others are computed once.
final class CtePlanner {

    private final NameScope scope;

    CtePlanner(NameScope scope) {
        this.scope = scope;
    }

    void plan() {
        if (scope.query.ctes.isEmpty()) {
            return;
        }
        var counts = uses();
        for (var cte : scope.query.ctes) {
            int uses = counts.getOrDefault(cte.name(), 0);
            boolean isSelect = cte.query().command == Query.Command.SELECT;
            if (isSelect && uses == 0) {
                continue;
            }
            if (isSelect && canInline(cte, uses)) {
                scope.inlined.put(cte.name(), cte.query());
            } else {
                scope.ctePlans.put(cte.name(), plan(cte));
            }
        }
    }

    /// Returns the query of an inlined CTE, or null if the CTE has a plan of its own.
    static @Nullable Query inlined(NameScope defining, String name) {
        return defining.inlined.get(name);
    }

    static RangeEntry.Subquery asSubquery(RangeEntry.CteReference reference, Query query) {
        return new RangeEntry.Subquery(
                query,
                0,
                false,
                reference.alias(),
                reference.columns(),
                reference.types(),
                reference.typmods());
    }

    /// Counts the references to each CTE, by name.
    private Map<String, Integer> uses() {
        var uses = new HashMap<String, Integer>();
        QueryWalk.all(
                scope.query,
                new QueryWalk.Visitor() {
                    @Override
                    public void expression(Expr node, int depth) {}

                    @Override
                    public void entry(RangeEntry entry, int depth) {
                        if (entry instanceof RangeEntry.CteReference reference
                                && !reference.isSelf()
                                && reference.levelsUp() == depth) {
                            uses.merge(reference.name(), 1, Integer::sum);
                        }
                    }
                });
        return uses;
    }

    private static boolean canInline(Query.Cte cte, int uses) {
        boolean isWanted =
                cte.isMaterialized() == null
                        ? uses == 1
                        : !Boolean.TRUE.equals(cte.isMaterialized());
        if (!isWanted || cte.isRecursive() || RowLockPlanner.hasLockingClause(cte.query())) {
            return false;
        }
        boolean[] isVolatile = {false};
        QueryWalk.all(
                cte.query(), (node, _) -> isVolatile[0] |= VolatilityCheck.isVolatileItself(node));
        return !isVolatile[0];
    }

    private int plan(Query.Cte cte) {
        var level = scope.level;
        var inner = new QueryLevel(level.planning, level, cte.query(), scope);
        var plan =
                cte.isRecursive()
                                && cte.query().setOperation instanceof Query.SetOperation.Node node
                        ? recursive(inner, cte.name(), node)
                        : Planner.plan(inner).plan();
        level.isVolatile |= inner.isVolatile;
        return level.planning.add(plan);
    }

    private Plan recursive(QueryLevel inner, String name, Query.SetOperation.Node node) {
        var operations = new SetOperationPlanner(inner);
        int union = inner.planning.newUnion();
        new CtePlanner(inner.scope).plan();
        var first = operations.plan(node.left(), node);
        scope.workTables.put(name, union);
        var next = operations.plan(node.right(), node);
        double rows = first.cost().rows() * 10;
        var cost =
                new Plan.Cost(
                        first.cost().startup(),
                        first.cost().total() + 10 * next.cost().total() + rows * Costs.TUPLE,
                        rows,
                        first.cost().width());
        return new Plan.RecursiveUnion(
                union, first, next, node.isAll(), SetOperationPlanner.equalities(node), cost);
    }
}
