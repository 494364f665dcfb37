package dev.mainstay.sql.plan;

import dev.mainstay.sql.function.CollatedOperators;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.ExprTree;
import dev.mainstay.sql.query.Query;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// Decides which outer conditions a subquery can evaluate itself without changing the result, and
/// whether as WHERE or as HAVING. PostgreSQL's counterpart is `qual_is_pushdown_safe`.
final class Pushdown {

    private final Query query;
    private final List<Expr> results;
    private final List<Expr> targets;

    /// The accepted conditions on single rows, and below on groups.
    final List<Expr> where = new ArrayList<>();

    final List<Expr> having = new ArrayList<>();

    /// @param targets all of the query's targets, preprocessed; `results` leaves out the junk
    ///   columns
    Pushdown(Query query, List<Expr> targets, List<Expr> results) {
        this.query = query;
        this.targets = targets;
        this.results = results;
    }

    void take(List<PushedCondition> conditions) {
        if (query.limit != null
                || query.offset != null
                || query.groupingSets.size() > 1
                || mergesUnequalTexts(query)) {

            return;
        }
        for (var condition : conditions) {
            if (canTake(condition) && condition.growth(results) <= Expansion.GROWTH_MAX) {
                condition.isTaken = true;
                (GroupingPlanner.isNeeded(query) ? having : where).add(condition.over(results));
            }
        }
    }

    private static boolean mergesUnequalTexts(Query query) {
        return mergesUnequalTexts(query.groupBy)
                || mergesUnequalTexts(query.distinct)
                || query.windows.stream()
                        .anyMatch(window -> mergesUnequalTexts(window.partitionBy()));
    }

    /// Returns whether a key has a nondeterministic collation, so that a condition on the key could
    /// split a group.
    static boolean mergesUnequalTexts(List<Query.GroupClause> keys) {
        return keys.stream().anyMatch(key -> !CollatedOperators.isDeterministic(key.equality()));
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

    /// Moves HAVING conditions that reference only group keys to WHERE.
    static void moveDown(Query query, List<Expr> having, List<Expr> where) {
        if (query.groupBy.isEmpty()
                || query.groupingSets.size() > 1
                || mergesUnequalTexts(query.groupBy)) {
            return;
        }
        having.removeIf(condition -> {
            boolean canMove =
                    !ExprTree.contains(
                            condition,
                            part ->
                                    part instanceof Expr.AggregateCall
                                            || part instanceof Expr.Grouping
                                            || (part instanceof Expr.SubPlan subquery
                                                    && !PushedCondition.isInitPlan(subquery))
                                            || VolatilityCheck.isVolatileItself(part));
            if (canMove) {
                where.add(condition);
            }
            return canMove;
        });
    }
}
