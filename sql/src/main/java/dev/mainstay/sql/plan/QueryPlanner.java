package dev.mainstay.sql.plan;

import dev.mainstay.sql.plan.tree.Plan;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.ExprTree;
import dev.mainstay.sql.query.Query;
import dev.mainstay.sql.type.Oids;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Plans one SELECT in the order that SQL defines: FROM and WHERE, groups, windows, DISTINCT, ORDER
/// BY and LIMIT. PostgreSQL's counterpart is `grouping_planner`.
final class QueryPlanner {

    private final QueryLevel level;
    private final Query query;
    private final Costs costs;
    private final Map<Integer, Expr> grouped = new HashMap<>();
    private @Nullable Expr limit;
    private @Nullable Expr offset;

    QueryPlanner(QueryLevel level) {
        this.level = level;
        this.query = level.scope.query;
        this.costs = level.planning.costs;
    }

    /// Plans the query's result, without junk columns.
    PlanDraft plan() {
        new CtePlanner(level.scope).plan();
        PlanDraft step;
        List<Expr> targets;
        if (query.setOperation != null) {
            targets = targets(new ExpressionPreprocessor(level, level.scope));
            step = new SetOperationPlanner(level).plan(query.setOperation, targets, query);
            prepareLimit();
            step = sorted(step, keys(query.orderBy));
        } else {
            var source = new FromPlanner(level);
            targets = targets(source.preparer);
            prepareLimit();
            step = above(source, targets);
        }
        if (query.isWithTies) {
            var order = anyKeys(query.orderBy);
            var columns = new LinkedHashSet<>(targets);
            order.stream().map(Expr.SortKey::expression).forEach(columns::add);
            step = limited(step.project(List.copyOf(columns), costs), order);
            return step.project(results(targets), costs);
        }
        return limited(step.project(results(targets), costs), List.of());
    }

    private void prepareLimit() {
        var preprocessor = new ExpressionPreprocessor(level, level.scope);
        limit = preprocessor.optional(query.limit);
        offset = preprocessor.optional(query.offset);
    }

    /// Plans the query for EXISTS, which needs no columns.
    PlanDraft planExistence() {
        boolean dependsOnAll =
                query.setOperation != null
                        || query.hasAggregates
                        || query.having != null
                        || query.hasSetReturning
                        || query.offset != null
                        || query.limit != null
                        || !query.rowMarks.isEmpty()
                        || !query.groupingSets.isEmpty();
        if (dependsOnAll) {
            return plan();
        }
        new CtePlanner(level.scope).plan();
        return new FromPlanner(level).plan(List.of(), List.of(), null).project(List.of(), costs);
    }

    private List<Expr> targets(ExpressionPreprocessor preprocessor) {
        var targets = new ArrayList<Expr>(query.targets.size());
        int position = 0;
        for (var target : query.targets) {
            boolean isWanted = target.isJunk() || isWanted(target, position);
            position += target.isJunk() ? 0 : 1;
            var written = target.expression();
            var expression =
                    isWanted
                            ? preprocessor.apply(written)
                            : new Expr.Const(written.type(), written.typmod(), null, 0);
            targets.add(expression);
            if (target.group() != 0) {
                grouped.put(target.group(), expression);
            }
        }
        return targets;
    }

    /// Returns whether the column is used, or whether skipping it would change the result.
    private boolean isWanted(Query.Target target, int position) {
        if (level.wanted == null
                || level.wanted.contains(position)
                || target.group() != 0
                || !query.distinct.isEmpty()) {
            return true;
        }
        boolean[] isNeeded = {false};
        QueryWalk.expression(
                target.expression(),
                (node, _) ->
                        isNeeded[0] |=
                                VolatilityCheck.isVolatileItself(node)
                                        || (node instanceof Expr.FunctionCall call
                                                && call.returnsSet()));
        return isNeeded[0];
    }

    private List<Expr> results(List<Expr> targets) {
        var results = new ArrayList<Expr>(targets.size());
        for (int i = 0; i < targets.size(); i++) {
            if (!query.targets.get(i).isJunk()) {
                results.add(targets.get(i));
            }
        }
        return results;
    }

    private PlanDraft above(FromPlanner source, List<Expr> targets) {
        var pushdown = new Pushdown(query, targets, results(targets));
        pushdown.take(level.pushed);
        pushdown.having.addAll(Simplifier.conjuncts(source.preparer.optional(query.having)));
        Pushdown.moveDown(query, pushdown.having, pushdown.where);
        source.restrict(pushdown.where);
        var having = pushdown.having.isEmpty() ? null : Simplifier.conjunction(pushdown.having);
        var needed = new ArrayList<>(targets);
        needed.addAll(Simplifier.conjuncts(having));
        var locks = new RowLockPlanner(level);
        source.lock(locks.entries());
        var wanted = keys(query.orderBy);
        PlanDraft step;
        if (GroupingPlanner.isNeeded(query) && GroupingPlanner.isDegenerate(query)) {
            var cost = new Plan.Cost(0, Costs.TUPLE, 1, 0);
            step =
                    new PlanDraft(
                            new Plan.Result(List.of(), having, cost), RowLayout.EMPTY, List.of());
        } else if (GroupingPlanner.isNeeded(query)) {
            var grouping = new GroupingPlanner(level, query, grouped);
            step = source.plan(needed, grouping.order(), null);
            var extremes = new MinMaxByIndex(level, source.preparer).plan(step.plan().cost());
            step =
                    extremes == null
                            ? grouping.plan(step, targets, having)
                            : known(targets, extremes);
            // Grouping has rewritten the sort expressions.
            wanted = keys(query.orderBy);
        } else {
            boolean isFirst = query.hasWindows || !query.distinct.isEmpty();
            step = source.plan(needed, isFirst ? List.of() : wanted, isFirst ? null : top());
        }
        if (query.hasWindows) {
            step = new WindowPlanner(level, query, source.preparer, this).plan(step, targets);
        }
        if (!query.distinct.isEmpty()) {
            step = distinct(step, targets);
        }
        return locks.plan(sorted(step, wanted), source);
    }

    /// Plans a single row in which `values` replace the aggregates.
    private PlanDraft known(List<Expr> targets, Map<Expr, Expr> values) {
        targets.replaceAll(target -> known(target, values));
        grouped.replaceAll((_, target) -> known(target, values));
        var cost = new Plan.Cost(0, Costs.TUPLE, 1, 0);
        return new PlanDraft(new Plan.Result(List.of(), null, cost), RowLayout.EMPTY, List.of());
    }

    private static Expr known(Expr expression, Map<Expr, Expr> values) {
        var value = values.get(expression);
        return value != null ? value : ExprTree.map(expression, child -> known(child, values));
    }

    /// Returns the sort keys of a clause, without constant and repeated ones.
    List<Expr.SortKey> keys(List<Query.GroupClause> clauses) {
        var keys = new ArrayList<Expr.SortKey>(clauses.size());
        var seen = new HashSet<Expr>();
        for (var clause : clauses) {
            var key = key(clause);
            var expression = key.expression();
            // Constants and parameters are the same in all rows.
            boolean isKnown = expression instanceof Expr.Const || expression instanceof Expr.Param;
            if (!isKnown && seen.add(expression)) {
                keys.add(key);
            }
        }
        return keys;
    }

    /// Like [#keys], but keeps one key as a column if all keys are constant.
    List<Expr.SortKey> anyKeys(List<Query.GroupClause> clauses) {
        var keys = keys(clauses);
        if (!keys.isEmpty() || clauses.isEmpty()) {
            return keys;
        }
        var key = key(clauses.getFirst());
        var known = key.expression();
        return List.of(
                new Expr.SortKey(
                        new Expr.Coalesce(known.type(), List.of(known), 0),
                        key.operator(),
                        key.equality(),
                        key.isDescending(),
                        key.areNullsFirst()));
    }

    private Expr.SortKey key(Query.GroupClause clause) {
        var expression = grouped.get(clause.group());
        if (expression == null) {
            throw new IllegalStateException("no target for group " + clause.group());
        }
        return new Expr.SortKey(
                expression,
                clause.operator(),
                clause.equality(),
                clause.isDescending(),
                clause.areNullsFirst());
    }

    private PlanDraft distinct(PlanDraft input, List<Expr> targets) {
        var keys = keys(query.distinct);
        if (!query.isDistinctOn) {
            var step = input.project(results(targets), costs);
            return keys.isEmpty() ? first(step) : unique(step, keys);
        }
        var order = new ArrayList<>(keys(query.orderBy));
        var seen = new HashSet<Expr>();
        order.forEach(key -> seen.add(key.expression()));
        for (var key : keys) {
            if (seen.add(key.expression())) {
                order.add(key);
            }
        }
        var step = sorted(input.project(targets, costs), order);
        return keys.isEmpty() ? first(step) : without(step, keys);
    }

    /// Keeps only the first row, for a DISTINCT whose keys are all constant.
    private PlanDraft first(PlanDraft step) {
        var one = new Expr.Const(Oids.INT8, -1, 1L, 0);
        var cost = costs.limited(step.plan().cost(), null, one);
        return step.with(new Plan.Limit(step.plan(), null, one, List.of(), cost));
    }

    private PlanDraft unique(PlanDraft step, List<Expr.SortKey> keys) {
        if (step.isOrderedBy(keys)) {
            return without(step, keys);
        }
        var places = new ArrayList<Integer>();
        var equalities = new ArrayList<Integer>();
        var slots = new ArrayList<Expr>();
        var byKey = new HashMap<Expr, Integer>();
        keys.forEach(key -> byKey.put(key.expression(), key.equality()));
        for (var column : step.layout().columns()) {
            int equality = byKey.getOrDefault(column, 0);
            places.add(places.size());
            equalities.add(equality);
            slots.add(new Expr.Slot(0, slots.size(), column.type(), column.typmod()));
        }
        var cost = costs.grouped(step.plan().cost(), slots.size(), 0, false);
        return step.unordered(
                new Plan.Aggregate(
                        step.plan(), slots, equalities, List.of(places), List.of(), false, cost));
    }

    private PlanDraft without(PlanDraft step, List<Expr.SortKey> keys) {
        int[] columns = new int[keys.size()];
        var equalities = new ArrayList<Integer>();
        for (int i = 0; i < columns.length; i++) {
            columns[i] = step.layout().indexOf(keys.get(i).expression());
            equalities.add(keys.get(i).equality());
        }
        var cost = costs.unique(step.plan().cost(), columns.length);
        return step.with(new Plan.Unique(step.plan(), columns, equalities, cost));
    }

    private PlanDraft sorted(PlanDraft step, List<Expr.SortKey> keys) {
        return SortPlanner.sort(step, keys, top(), costs);
    }

    /// Returns how many leading rows of a sort are needed, or null for all.
    private @Nullable Expr top() {
        boolean canChange =
                query.isWithTies
                        || query.hasSetReturning
                        || query.isDistinctOn
                        || !query.rowMarks.isEmpty();
        return limit == null || canChange ? null : SortPlanner.sum(limit, offset);
    }

    private PlanDraft limited(PlanDraft step, List<Expr.SortKey> order) {
        if (limit == null && offset == null) {
            return step;
        }
        var ties = SortPlanner.resolved(step, order);
        var cost = costs.limited(step.plan().cost(), offset, limit);
        return step.with(new Plan.Limit(step.plan(), offset, limit, ties, cost));
    }
}
