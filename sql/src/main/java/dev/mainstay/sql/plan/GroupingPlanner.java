package dev.mainstay.sql.plan;

import dev.mainstay.sql.plan.tree.Plan;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.ExprTree;
import dev.mainstay.sql.query.Query;
import dev.mainstay.sql.type.Oids;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// GROUP BY, aggregates and HAVING.
final class GroupingPlanner {

    /// The column that says which keys a row's grouping set leaves out.
    private static final Expr.Var SET = new Expr.Var(0, 0, Oids.INT8, -1, 0, 0);

    private final QueryLevel level;
    private final Query query;
    private final Map<Integer, Expr> grouped;
    private final List<Expr> keys = new ArrayList<>();

    /// The first place of each key.
    private final Map<Expr, Integer> keyPositions = new HashMap<>();

    private final List<Integer> equalities = new ArrayList<>();
    private final Set<Expr.AggregateCall> calls = new LinkedHashSet<>();

    /// With several sets a key is null where its set leaves it out, so that it is no longer the
    /// expression that it was made of: a column of its own for each clause of GROUP BY.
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
            if (position < 0) {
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

    /// Whether there is one group at most, whatever FROM gives: then nobody has to look.
    static boolean isDegenerate(Query query) {
        return !query.hasAggregates && query.groupBy.isEmpty() && query.groupingSets.size() <= 1;
    }

    static boolean isNeeded(Query query) {
        return query.hasAggregates
                || query.having != null
                || !query.groupBy.isEmpty()
                || !query.groupingSets.isEmpty();
    }

    /// The order of the input that would spare the hash table.
    List<Expr.SortKey> order() {
        return List.of();
    }

    private Expr key(int group) {
        var key = grouped.get(group);
        if (key == null) {
            throw new IllegalStateException("no target for group " + group);
        }
        return key;
    }

    /// Changes `targets` so that they speak of the groups.
    PlanDraft plan(PlanDraft input, List<Expr> targets, @Nullable Expr having) {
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
                PlanDraft.any(keys, PlanDraft::hasSet) ? input.withColumns(keys, costs()) : input;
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
        boolean isSorted = false;
        var cost = costs().grouped(ready.plan().cost(), keys.size(), calls.size(), isSorted);
        var plan =
                new Plan.Aggregate(
                        ready.plan(),
                        resolver.all(keys),
                        equalities,
                        sets(),
                        aggregates,
                        isSorted,
                        cost);
        var step = new PlanDraft(plan, new RowLayout(all), List.of());
        return condition == null ? step : filtered(step, condition);
    }

    private PlanDraft filtered(PlanDraft step, Expr condition) {
        var cost = costs().filtered(step.plan().cost(), condition);
        return step.with(new Plan.Filter(step.plan(), step.resolver().apply(condition), cost));
    }

    private Costs costs() {
        return level.planning.costs;
    }

    /// Columns that depend on the keys, behind the clauses' own, belong to every set.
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

    /// The expression over the groups' columns, as far as these differ from what they are made of.
    ///
    /// @param group of a target that is a key itself, or 0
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
        int position = keyPositions.getOrDefault(expression, -1);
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

    /// GROUPING(…) with one set: no key is left out.
    private static Expr single(Expr expression) {
        return expression instanceof Expr.Grouping
                ? new Expr.Const(Oids.INT4, -1, 0, 0)
                : ExprTree.map(expression, GroupingPlanner::single);
    }

    /// Aggregates; and columns outside of them that are no keys: they depend on the keys.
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
