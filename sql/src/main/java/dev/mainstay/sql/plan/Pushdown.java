package dev.mainstay.sql.plan;

import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.ExprTree;
import dev.mainstay.sql.query.Query;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// Decides which conditions from outside a subquery can ask itself without changing its result, and
/// whether before or after its groups are made.
final class Pushdown {

    private final Query query;
    private final List<Expr> results;
    private final List<Expr> targets;

    /// Conditions on single rows, and on groups.
    final List<Expr> where = new ArrayList<>();

    final List<Expr> having = new ArrayList<>();

    /// @param targets all of the query's, prepared; `results` those that are no junk
    Pushdown(Query query, List<Expr> targets, List<Expr> results) {
        this.query = query;
        this.targets = targets;
        this.results = results;
    }

    void take(List<PushedCondition> conditions) {
        if (query.limit != null || query.offset != null || query.groupingSets.size() > 1) {

            return;
        }
        for (var condition : conditions) {
            if (canTake(condition) && condition.growth(results) <= Expansion.GROWTH_MAX) {
                condition.isTaken = true;
                (GroupingPlanner.isNeeded(query) ? having : where).add(condition.over(results));
            }
        }
    }

    /// A condition must drop whole partitions and whole sets of duplicates, or none of them.
    private boolean canTake(PushedCondition condition) {
        if (condition.references(
                results,
                column ->
                        PlanDraft.hasSet(column)
                                || VolatilityCheck.isVolatile(column)
                                || ExprTree.contains(column, p -> p instanceof Expr.WindowCall)
                                || ExprTree.contains(column, p -> p instanceof Expr.SubPlan))) {
            return false;
        }
        if (query.isDistinctOn && !isOver(condition, query.distinct)) {
            return false;
        }
        for (var window : query.windows) {
            if (!isOver(condition, window.partitionBy())) {
                return false;
            }
        }
        return true;
    }

    private boolean isOver(PushedCondition condition, List<Query.GroupClause> clauses) {
        Set<Expr> keys = new HashSet<>();
        for (var clause : clauses) {
            for (int i = 0; i < targets.size(); i++) {
                if (query.targets.get(i).group() == clause.group()) {
                    keys.add(targets.get(i));
                }
            }
        }
        return !condition.references(results, column -> !keys.contains(column));
    }

    /// Moves conditions on groups before the grouping where they speak of the keys alone.
    static void moveDown(Query query, List<Expr> having, List<Expr> where) {
        if (query.groupBy.isEmpty() || query.groupingSets.size() > 1) {
            return;
        }
        having.removeIf(condition -> {
            boolean canMove =
                    !ExprTree.contains(
                            condition,
                            part ->
                                    part instanceof Expr.AggregateCall
                                            || part instanceof Expr.Grouping
                                            || part instanceof Expr.SubPlan
                                            || VolatilityCheck.isVolatileItself(part));
            if (canMove) {
                where.add(condition);
            }
            return canMove;
        });
    }
}
