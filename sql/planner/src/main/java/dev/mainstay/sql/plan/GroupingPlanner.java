package dev.mainstay.sql.plan;

import dev.mainstay.sql.plan.tree.Plan;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.ExprTree;
import dev.mainstay.sql.query.Query;
import dev.mainstay.sql.type.Oids;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Plans GROUP BY, aggregates and HAVING. PostgreSQL's counterpart is `create_grouping_paths`.
final class GroupingPlanner {

    /// The column that says which keys a row's grouping set leaves out.
    private static final Expr.Var SET = new Expr.Var(0, 0, Oids.INT8, -1, 0, 0);

    private final QueryLevel level;
    private final Query query;
    private final Map<Integer, Expr> grouped;
    private final List<Expr> keys = new ArrayList<>();

    /// The index of each key's first occurrence in `keys`.
    private final Map<Expr, Integer> keyPositions = new HashMap<>();

    private final List<Integer> equalities = new ArrayList<>();
    private final Set<Expr.AggregateCall> calls = new LinkedHashSet<>();

    /// The output column of each key. With several grouping sets a key is NULL where its set leaves
    /// it out, so it differs from its expression and each GROUP BY item gets a column of its own.
    private final List<Expr> columns = new ArrayList<>();

    private final Map<Integer, Integer> groupPositions = new HashMap<>();
    private final boolean hasSets;

    /// @param grouped the targets that clauses refer to, by their group number
    GroupingPlanner(QueryLevel level, Query query, Map<Integer, Expr> grouped) {
        this.level = level;
        this.query = query;
        this.grouped = grouped;
        this.hasSets = query.groupingSets.size() > 1;
        for (var clause : query.groupBy) {
            var key = key(clause.group());
            int position = hasSets ? -1 : keyPositions.getOrDefault(key, -1);
            if (position < 0 || equalities.get(position) != clause.equality()) {
                position = keys.size();
                keys.add(key);
                keyPositions.putIfAbsent(key, position);
                equalities.add(clause.equality());
                columns.add(
                        hasSets
                                ? new Expr.Var(0, position + 1, key.type(), key.typmod(), 0, 0)
                                : key);
            }
            groupPositions.put(clause.group(), position);
        }
    }

    /// Returns whether there is at most one group whatever FROM produces, so that FROM need not
    /// run.
    static boolean isDegenerate(Query query) {
        return !query.hasAggregates && query.groupBy.isEmpty() && query.groupingSets.size() <= 1;
    }

    static boolean isNeeded(Query query) {
        return query.hasAggregates
                || query.having != null
                || !query.groupBy.isEmpty()
                || !query.groupingSets.isEmpty();
    }

    /// Returns the order in which the grouping sets can be computed in one pass, because each set
    /// contains the smaller ones as in a ROLLUP. Empty if there is no such order, or only one set.
    List<Query.GroupClause> rollup() {
        if (!hasSets || query.groupBy.stream().anyMatch(clause -> clause.operator() == 0)) {
            return List.of();
        }
        var groups = new LinkedHashSet<Integer>();
        for (var set :
                query.groupingSets.stream().sorted(Comparator.comparingInt(List::size)).toList()) {
            if (!set.containsAll(groups)) {
                return List.of();
            }
            groups.addAll(set);
        }
        return groups.stream()
                .flatMap(group ->
                        query.groupBy.stream().filter(clause -> clause.group() == group).limit(1))
                .toList();
    }

    /// Returns the order of a sorted rollup's rows. A subtotal follows its rows, so its NULLs are
    /// last.
    private List<Path.Order> rollupOrder() {
        var order = new ArrayList<Expr.SortKey>();
        for (var clause : rollup()) {
            if (clause.areNullsFirst()) {
                break;
            }
            var column = columns.get(Objects.requireNonNull(groupPositions.get(clause.group())));
            order.add(
                    new Expr.SortKey(
                            column,
                            clause.operator(),
                            clause.equality(),
                            clause.isDescending(),
                            false));
        }
        return level.orders.of(order);
    }

    private Expr key(int group) {
        var key = grouped.get(group);
        if (key == null) {
            throw new IllegalStateException("no target for group " + group);
        }
        return key;
    }

    /// Adds the grouping step, and rewrites `targets` in terms of its output.
    ///
    /// @param order the keys of GROUP BY
    /// @param rollup the keys of [#rollup]
    List<PlanDraft> plan(
            List<PlanDraft> inputs,
            List<Expr.SortKey> order,
            List<Expr.SortKey> rollup,
            List<Expr> targets,
            @Nullable Expr having) {
        for (int i = 0; i < targets.size(); i++) {
            targets.set(i, overGroups(targets.get(i), query.targets.get(i).group()));
        }
        grouped.replaceAll((group, target) -> overGroups(target, group));
        var condition = having == null ? null : overGroups(having, 0);
        targets.forEach(this::collect);
        if (condition != null) {
            collect(condition);
        }
        var ready =
                PlanDraft.any(keys, PlanDraft::hasSet)
                        ? Candidates.map(inputs, input -> input.withColumns(keys, costs()))
                        : inputs;
        var sorts = new SortPlanner(level, level.orders);
        var cheapest = Candidates.cheapest(ready);
        double groups = sorts.groups(order, cheapest.plan().cost());
        var steps = new ArrayList<PlanDraft>();
        if (!hasSets && !query.groupBy.isEmpty()) {
            var sorted = level.orders.expressions(order);
            for (var input : sorts.grouped(ready, order)) {
                var step = aggregate(input, groups, true);
                steps.add(
                        new PlanDraft(
                                step.plan(),
                                step.layout(),
                                SortOrders.leading(input.order(), sorted::contains)));
            }
        }
        var presorted =
                ready.stream()
                        .filter(input ->
                                SortOrders.shared(input.order(), level.orders.of(rollup)) > 0
                                        || !costs().isEnabled("enable_hashagg"))
                        .toList();
        if (!rollup.isEmpty() && !presorted.isEmpty()) {
            for (var input : sorts.sorted(presorted, rollup, null)) {
                var step = aggregate(input, groups, true);
                steps.add(new PlanDraft(step.plan(), step.layout(), rollupOrder()));
            }
        }
        steps.add(aggregate(cheapest, groups, false));
        return Candidates.map(
                steps, step -> condition == null ? step : step.filtered(condition, costs()));
    }

    private PlanDraft aggregate(PlanDraft ready, double groups, boolean isSorted) {
        var resolver = ready.resolver();
        var aggregates = new ArrayList<Expr.AggregateCall>(calls.size());
        for (var call : calls) {
            aggregates.add((Expr.AggregateCall) ExprTree.map(call, resolver));
        }
        var all = new ArrayList<>(columns);
        all.addAll(calls);
        if (hasSets) {
            all.add(SET);
        }
        var cost =
                costs().grouped(
                                ready.plan().cost(),
                                keys.size() + calls.size(),
                                groups,
                                isSorted || keys.isEmpty());
        var plan =
                new Plan.Aggregate(
                        ready.plan(),
                        resolver.all(keys),
                        equalities,
                        sets(),
                        aggregates,
                        isSorted,
                        cost);
        return new PlanDraft(plan, new RowLayout(all), List.of());
    }

    private Costs costs() {
        return level.planning.costs;
    }

    /// Returns the grouping sets. Columns that only depend on the keys belong to every set.
    private List<List<Integer>> sets() {
        var sets = new ArrayList<List<Integer>>();
        for (var groups : query.groupingSets) {
            var set = new TreeSet<Integer>();
            for (int group : groups) {
                set.add(groupPositions.getOrDefault(group, 0));
            }
            sets.add(new ArrayList<>(set));
        }
        if (sets.size() <= 1) {
            sets.clear();
            sets.add(new ArrayList<>(new TreeSet<>(groupPositions.values())));
        }
        for (int i = 0; i < keys.size(); i++) {
            if (equalities.get(i) == 0) {
                for (var set : sets) {
                    set.add(i);
                }
            }
        }
        return sets;
    }

    /// Rewrites an expression over the grouping step's columns, where these differ from the
    /// input's.
    ///
    /// @param group the group number if the target is itself a key, or 0
    private Expr overGroups(Expr expression, int group) {
        if (!hasSets) {
            return ExprTree.contains(expression, part -> part instanceof Expr.Grouping)
                    ? single(expression)
                    : expression;
        }
        var own = groupPositions.get(group);
        if (own != null) {
            return columns.get(own);
        }
        // A constant that only happens to equal a key keeps its value.
        int position =
                expression instanceof Expr.Const ? -1 : keyPositions.getOrDefault(expression, -1);
        if (position >= 0) {
            return columns.get(position);
        }
        return switch (expression) {
            case Expr.AggregateCall call -> call;
            case Expr.Grouping call -> {
                var arguments = new ArrayList<Expr>();
                arguments.add(SET);
                for (var argument : call.arguments()) {
                    arguments.add(
                            new Expr.Const(
                                    Oids.INT4, -1, keyPositions.getOrDefault(argument, -1), 0));
                }
                yield new Expr.Grouping(arguments, 0, 0);
            }
            default -> ExprTree.map(expression, child -> overGroups(child, 0));
        };
    }

    /// Replaces GROUPING(…) by 0, since a single grouping set leaves no key out.
    private static Expr single(Expr expression) {
        return expression instanceof Expr.Grouping
                ? new Expr.Const(Oids.INT4, -1, 0, 0)
                : ExprTree.map(expression, GroupingPlanner::single);
    }

    /// Collects the aggregates, and the ungrouped columns, which depend functionally on the keys.
    private void collect(Expr expression) {
        if (hasSets ? columns.contains(expression) : keyPositions.containsKey(expression)) {
            return;
        }
        switch (expression) {
            case Expr.AggregateCall call -> {
                calls.add(call);
            }
            case Expr.Var column -> {
                if (!column.equals(SET)) {
                    keyPositions.putIfAbsent(column, keys.size());
                    keys.add(column);
                    columns.add(column);
                    equalities.add(0);
                }
            }
            default -> ExprTree.each(expression, this::collect);
        }
    }
}
