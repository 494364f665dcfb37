package dev.mainstay.sql.plan;

import dev.mainstay.sql.plan.tree.Plan;
import dev.mainstay.sql.query.CanonicalExpressions;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.ExprTree;
import dev.mainstay.sql.query.Query;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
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
    private final SortPlanner sorts;
    private final Map<Integer, Expr> grouped = new HashMap<>();
    private @Nullable Expr limit;
    private @Nullable Expr offset;

    QueryPlanner(QueryLevel level) {
        this.level = level;
        this.query = level.scope.query;
        this.costs = level.planning.costs;
        this.sorts = new SortPlanner(level, level.orders);
    }

    /// Plans the query's result, without junk columns. Returns the [Candidates].
    List<PlanDraft> plan() {
        new CtePlanner(level.scope).plan();
        List<PlanDraft> steps;
        List<Expr> targets;
        if (query.setOperation != null) {
            targets = targets(new ExpressionPreprocessor(level, level.scope));
            var wanted = level.orders.bySlots(wantedOrders(targets), targets);
            prepareLimit(targets);
            steps = new SetOperationPlanner(level).plan(query.setOperation, targets, wanted);
            steps = sorts.sorted(steps, keys(query.orderBy), top());
        } else {
            var source = new FromPlanner(level);
            targets = targets(source.preparer.forOutput());
            prepareLimit(targets);
            steps = above(source, targets);
        }
        return Candidates.map(steps, step -> result(step, targets));
    }

    private PlanDraft result(PlanDraft step, List<Expr> targets) {
        if (query.isWithTies) {
            var order = anyKeys(query.orderBy);
            var columns = new LinkedHashSet<>(targets);
            order.stream().map(Expr.SortKey::expression).forEach(columns::add);
            step = limited(step.project(List.copyOf(columns), costs), order);
            return step.project(results(targets), costs);
        }
        return limited(step.project(results(targets), costs), List.of());
    }

    private void prepareLimit(List<Expr> targets) {
        var preprocessor = new ExpressionPreprocessor(level, level.scope);
        limit = preprocessor.optional(query.limit);
        offset = preprocessor.optional(query.offset);
        var sum = limit == null ? null : SortPlanner.sum(limit, offset);
        level.leadingRows = NearestPaths.leadingRows(level, sum, results(targets));
    }

    /// Plans the query for EXISTS, which needs no columns.
    PlanDraft planExistence() {
        if (!SemiJoinConversion.existsByWhere(query)) {
            return Candidates.fastest(plan());
        }
        new CtePlanner(level.scope).plan();
        var steps = new FromPlanner(level).candidates(List.of(), UsefulOrders.Wanted.NONE);
        return Candidates.fastest(steps).project(List.of(), costs);
    }

    private List<Expr> targets(ExpressionPreprocessor preprocessor) {
        var keys = groupingKeys(preprocessor);
        var targets = new ArrayList<Expr>(query.targets.size());
        int position = 0;
        for (var target : query.targets) {
            boolean isWanted = target.isJunk() || isWanted(target, position);
            position += target.isJunk() ? 0 : 1;
            var written = target.expression();
            var expression = keys.get(target.group());
            if (expression == null) {
                expression =
                        isWanted
                                ? preprocessor.apply(written)
                                : new Expr.Const(written.type(), written.typmod(), null, 0);
            }
            targets.add(expression);
            if (target.group() != 0) {
                grouped.put(target.group(), expression);
            }
        }
        return targets;
    }

    /// Preprocesses the keys of GROUP BY, by group number. They go first, so that their volatile
    /// calls are recognized in the other targets and not computed again.
    private Map<Integer, Expr> groupingKeys(ExpressionPreprocessor preprocessor) {
        var groups = new HashSet<Integer>();
        query.groupBy.forEach(clause -> groups.add(clause.group()));
        var keys = new LinkedHashMap<Integer, Expr>();
        for (var target : query.targets) {
            if (groups.contains(target.group())) {
                keys.put(target.group(), preprocessor.apply(target.expression()));
            }
        }
        keys.values().forEach(this::noteVolatileCalls);
        return keys;
    }

    private void noteVolatileCalls(Expr key) {
        if (VolatilityCheck.isVolatileItself(key)) {
            level.volatileKeys.putIfAbsent(CanonicalExpressions.at(0, key), key);
        }
        ExprTree.each(key, this::noteVolatileCalls);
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

    private List<PlanDraft> above(FromPlanner source, List<Expr> targets) {
        var pushdown = new Pushdown(query, targets, results(targets));
        pushdown.take(level);
        pushdown.having.addAll(
                Simplifier.conjuncts(source.preparer.forOutput().optional(query.having)));
        pushdown.moveDown();
        source.restrict(pushdown.where);
        var having = pushdown.having.isEmpty() ? null : Simplifier.conjunction(pushdown.having);
        var needed = new ArrayList<>(targets);
        needed.addAll(Simplifier.conjuncts(having));
        var locks = new RowLockPlanner(level);
        source.lock(locks.entries());
        var steps =
                GroupingPlanner.isNeeded(query)
                        ? groups(source, targets, needed, having)
                        : source.candidates(
                                needed,
                                new UsefulOrders.Wanted(
                                        wantedOrders(targets),
                                        query.isDistinctOn ? List.of() : keys(query.distinct)));
        if (query.hasWindows) {
            steps =
                    new WindowPlanner(level, query, source.preparer, this)
                            .plan(steps, targets, results(targets));
        }
        if (!query.distinct.isEmpty()) {
            steps = distinct(steps, targets);
        }
        steps = sorts.sorted(steps, keys(query.orderBy), top(), beforeSort(targets));
        if (locks.entries().isEmpty()) {
            return steps;
        }
        var best = Candidates.least(steps, cost -> costs.limited(cost, offset, limit).total());
        // The newest version of a row may belong elsewhere in the order.
        return List.of(best.unordered(locks.plan(best, source).plan()));
    }

    /// Returns the results to compute before ORDER BY's sort. As in PostgreSQL, a cheap stable
    /// expression then has the settings of the first FETCH in all rows. Outside DECLARE, a LIMIT
    /// saves more by computing it last.
    private List<Expr> beforeSort(List<Expr> targets) {
        if (query.orderBy.isEmpty()
                || !query.rowMarks.isEmpty()
                || (limit != null && !query.isCursor)) {
            return List.of();
        }
        return results(targets).stream()
                .filter(result ->
                        ExprTree.contains(result, VolatilityCheck::isStableItself)
                                && !ExprTree.contains(result, Costs::isExpensive)
                                && !VolatilityCheck.isVolatile(result)
                                && !PlanDraft.hasSet(result))
                .toList();
    }

    /// Returns the orders in which the steps above the joins, or the enclosing level, want rows.
    private List<List<Expr.SortKey>> wantedOrders(List<Expr> targets) {
        var orders = new ArrayList<List<Expr.SortKey>>();
        query.windows.forEach(window -> orders.add(keys(WindowPlanner.order(window))));
        orders.add(query.isDistinctOn ? distinctOnOrder() : keys(query.orderBy));
        if (query.orderBy.isEmpty()) {
            var results = results(targets);
            level.wantedOrders.forEach(order -> orders.add(SortOrders.byColumns(order, results)));
        }
        return orders;
    }

    private List<PlanDraft> groups(
            FromPlanner source, List<Expr> targets, List<Expr> needed, @Nullable Expr having) {
        if (GroupingPlanner.isDegenerate(query)) {
            return List.of(oneRow(having));
        }
        var grouping = new GroupingPlanner(level, query, grouped);
        var keys = keys(query.groupBy);
        var rollup = keys(grouping.rollup());
        var wanted =
                query.groupingSets.size() > 1 || query.groupBy.isEmpty()
                        ? new UsefulOrders.Wanted(List.of(rollup), List.of())
                        : new UsefulOrders.Wanted(wantedOrders(targets), keys);
        var inputs = source.candidates(needed, wanted);
        var extremes =
                new MinMaxByIndex(level, source.preparer)
                        .plan(Candidates.cheapest(inputs).plan().cost());
        var step = extremes == null ? null : known(targets, having, extremes);
        return step == null ? grouping.plan(inputs, keys, rollup, targets, having) : List.of(step);
    }

    private static PlanDraft oneRow(@Nullable Expr condition) {
        var cost = new Plan.Cost(0, Costs.TUPLE, 1, 0);
        return new PlanDraft(
                new Plan.Result(List.of(), condition, cost), RowLayout.EMPTY, List.of());
    }

    /// Plans a single row in which `values` replace the aggregates. Returns null if an aggregate is
    /// left, such as one that is written inside a subquery.
    private @Nullable PlanDraft known(
            List<Expr> targets, @Nullable Expr having, Map<Expr, Expr> values) {
        var all = new ArrayList<>(targets);
        all.addAll(Simplifier.conjuncts(having));
        if (PlanDraft.any(
                all,
                e -> ExprTree.contains(known(e, values), Expr.AggregateCall.class::isInstance))) {
            return null;
        }
        targets.replaceAll(target -> known(target, values));
        grouped.replaceAll((_, target) -> known(target, values));
        return oneRow(having == null ? null : known(having, values));
    }

    private static Expr known(Expr expression, Map<Expr, Expr> values) {
        var value = values.get(expression);
        return value != null ? value : ExprTree.map(expression, child -> known(child, values));
    }

    /// Returns the sort keys of a clause, without constant and repeated ones.
    List<Expr.SortKey> keys(List<Query.GroupClause> clauses) {
        var keys = new ArrayList<Expr.SortKey>(clauses.size());
        var seen = new HashSet<Object>();
        for (var clause : clauses) {
            var key = key(clause);
            var expression = key.expression();
            // Constants and parameters are the same in all rows.
            boolean isKnown = expression instanceof Expr.Const || expression instanceof Expr.Param;
            if (!isKnown && SortOrders.isUnseen(expression, key.equality(), seen)) {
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
        return List.of(key.withExpression(new Expr.Coalesce(known.type(), List.of(known), 0)));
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

    private List<PlanDraft> distinct(List<PlanDraft> inputs, List<Expr> targets) {
        var keys = level.orders.significant(keys(query.distinct));
        var columns = query.isDistinctOn ? targets : results(targets);
        var steps = Candidates.map(inputs, input -> input.project(columns, costs));
        var planner = new DistinctPlanner(sorts, costs);
        return query.isDistinctOn
                ? planner.firstBy(steps, keys, distinctOnOrder())
                : planner.any(steps, keys);
    }

    private List<Expr.SortKey> distinctOnOrder() {
        var clauses = new ArrayList<>(query.orderBy);
        clauses.addAll(query.distinct);
        return keys(clauses);
    }

    /// Returns how many leading rows of a sort are needed, or null for all.
    private @Nullable Expr top() {
        if (limit == null
                || query.isWithTies
                || query.hasSetReturning
                || !query.rowMarks.isEmpty()) {
            return null;
        }
        var top = SortPlanner.sum(limit, offset);
        return VolatilityCheck.isVolatile(top) ? null : top;
    }

    private PlanDraft limited(PlanDraft step, List<Expr.SortKey> order) {
        if (limit == null && offset == null) {
            return step;
        }
        var ties = SortPlanner.resolved(step, order);
        var cost =
                costs.limited(
                        step.plan().cost(), offset, limit, IndexPaths.savedBySkipping(step.plan()));
        var top = top();
        var input = top == null ? step.plan() : SortPlanner.bounded(step.plan(), top);
        return step.with(new Plan.Limit(input, offset, limit, ties, cost));
    }
}
