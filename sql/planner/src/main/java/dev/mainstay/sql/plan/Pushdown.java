package dev.mainstay.sql.plan;

import dev.mainstay.sql.access.SecurityBarriers;
import dev.mainstay.sql.function.CollatedOperators;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.ExprTree;
import dev.mainstay.sql.query.OperatorForm;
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

    /// Accepts what it can of the conditions that are offered to a level.
    void take(QueryLevel level) {
        if (query.limit != null || query.offset != null || query.groupingSets.size() > 1) {

            return;
        }
        for (var condition : level.pushed) {
            if (canTake(condition)
                    && condition.growth(results) <= Expansion.GROWTH_MAX
                    && !mayLeak(condition, level)) {
                condition.isTaken = true;
                (GroupingPlanner.isNeeded(query) ? having : where).add(condition.over(results));
            }
        }
    }

    /// A condition on a computed column would compute that column for rows that the view hides.
    private boolean mayLeak(PushedCondition condition, QueryLevel level) {
        return level.isBehindBarrier
                && !SecurityBarriers.isLeakproof(
                        level.expanded(condition.over(results)), level.planning.context.catalog());
    }

    private boolean splitsGroups(Expr condition, List<Query.GroupClause> keys) {
        for (var key : keys) {
            for (int i = 0;
                    !CollatedOperators.isDeterministic(key.equality()) && i < targets.size();
                    i++) {
                if (query.targets.get(i).group() == key.group()
                        && splitsGroups(condition, targets.get(i), key.equality())) {
                    return true;
                }
            }
        }
        return false;
    }

    /// Returns whether a condition could tell values of a key apart that a nondeterministic
    /// collation finds equal. Only a comparison under that collation is known not to.
    static boolean splitsGroups(Expr condition, Expr key, int equality) {
        if (CollatedOperators.isDeterministic(equality)) {
            return false;
        }
        var bare = Simplifier.withoutRelabel(key);
        int operator =
                switch (condition) {
                    case Expr.OperatorCall call when call.kind() == OperatorForm.PLAIN ->
                            call.operator();
                    case Expr.ScalarArrayCall call -> call.operator();
                    default -> 0;
                };
        boolean agrees =
                OperatorFamilies.of(equality).stream()
                        .anyMatch(member ->
                                OperatorFamilies.strategy(operator, member.family()) != 0);
        boolean[] splits = {condition.equals(bare)};
        ExprTree.each(
                condition,
                child ->
                        splits[0] |=
                                !(agrees && Simplifier.withoutRelabel(child).equals(bare))
                                        && splitsGroups(child, key, equality));
        return splits[0];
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
        var own = condition.over(results);
        if (splitsGroups(own, query.distinct)
                || (query.isDistinctOn && !isOver(condition, query.distinct))) {
            return false;
        }
        for (var window : query.windows) {
            if (!isOver(condition, window.partitionBy())
                    || splitsGroups(own, window.partitionBy())) {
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
    void moveDown() {
        if (query.groupBy.isEmpty() || query.groupingSets.size() > 1) {
            return;
        }
        having.removeIf(condition -> {
            boolean canMove =
                    !splitsGroups(condition, query.groupBy)
                            && !ExprTree.contains(
                                    condition,
                                    part ->
                                            part instanceof Expr.AggregateCall
                                                    || part instanceof Expr.Grouping
                                                    || (part instanceof Expr.SubPlan subquery
                                                            && !PushedCondition.isInitPlan(
                                                                    subquery))
                                                    || VolatilityCheck.isVolatileItself(part));
            if (canMove) {
                where.add(condition);
            }
            return canMove;
        });
    }
}
