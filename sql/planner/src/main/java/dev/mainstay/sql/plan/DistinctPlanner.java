package dev.mainstay.sql.plan;

import dev.mainstay.sql.plan.tree.Plan;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.type.Oids;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;

/// Plans the removal of duplicates for DISTINCT, DISTINCT ON and UNION: by hashing, or by comparing
/// adjacent rows of a sorted input. PostgreSQL's counterpart is `create_distinct_paths`.
final class DistinctPlanner {
    private final SortPlanner sorts;
    private final Costs costs;

    DistinctPlanner(SortPlanner sorts, Costs costs) {
        this.sorts = sorts;
        this.costs = costs;
    }

    /// Keeps one row for each value of the keys, which must be columns of the inputs.
    List<PlanDraft> any(List<PlanDraft> inputs, List<Expr.SortKey> keys) {
        if (keys.isEmpty()) {
            return Candidates.map(inputs, this::first);
        }
        var steps = new ArrayList<PlanDraft>();
        sorts.grouped(inputs, keys).forEach(input -> steps.add(unique(input, keys)));
        steps.add(hashed(Candidates.cheapest(inputs), keys));
        return Candidates.pruned(steps);
    }

    /// Keeps the first row in `order` for each value of the keys, as DISTINCT ON does.
    List<PlanDraft> firstBy(
            List<PlanDraft> inputs, List<Expr.SortKey> keys, List<Expr.SortKey> order) {
        return Candidates.map(
                sorts.sorted(inputs, order, null),
                step -> keys.isEmpty() ? first(step) : unique(step, keys));
    }

    /// Keeps only the first row, for keys that are all constant.
    private PlanDraft first(PlanDraft step) {
        var one = new Expr.Const(Oids.INT8, -1, 1L, 0);
        var cost = costs.limited(step.plan().cost(), null, one);
        return step.with(new Plan.Limit(step.plan(), null, one, List.of(), cost));
    }

    private PlanDraft hashed(PlanDraft step, List<Expr.SortKey> keys) {
        var places = new ArrayList<Integer>();
        var equalities = new ArrayList<Integer>();
        var slots = new ArrayList<Expr>();
        var byKey = new HashMap<Expr, Integer>();
        // Of two equalities on one expression the plain one, whose number is positive, is the
        // finer.
        keys.forEach(key -> byKey.merge(key.expression(), key.equality(), Math::max));
        for (var column : step.layout().columns()) {
            places.add(places.size());
            equalities.add(byKey.getOrDefault(column, 0));
            slots.add(new Expr.Slot(0, slots.size(), column.type(), column.typmod()));
        }
        var input = step.plan().cost();
        var cost = costs.grouped(input, slots.size(), sorts.groups(keys, input), false);
        return step.unordered(
                new Plan.Aggregate(
                        step.plan(), slots, equalities, List.of(places), List.of(), false, cost));
    }

    private PlanDraft unique(PlanDraft step, List<Expr.SortKey> keys) {
        int[] columns =
                keys.stream().mapToInt(key -> step.layout().indexOf(key.expression())).toArray();
        var equalities = keys.stream().map(Expr.SortKey::equality).toList();
        var input = step.plan().cost();
        var cost = costs.unique(input, columns.length, sorts.groups(keys, input));
        return step.with(new Plan.Unique(step.plan(), columns, equalities, cost));
    }

    /// Removes the duplicates of a semi-join's side by grouping on the compared columns. The other
    /// columns come from any row of the group.
    static PlanDraft deduplicate(Path.Deduplicated path, PathBuilder builder) {
        var input = builder.build(path.input());
        var keys = new ArrayList<Expr>();
        var equalities = new ArrayList<Integer>();
        var places = new ArrayList<Integer>();
        for (var clause : path.equalities()) {
            boolean isFirst = TableSets.contains(path.tables(), clause.left);
            var operator = ((Expr.OperatorCall) clause.expression).operator();
            keys.add(clause.operand(isFirst ? 0 : 1));
            equalities.add(OperatorFamilies.sameType(operator, isFirst));
        }
        for (var column : input.layout().columns()) {
            if (!keys.contains(column)) {
                keys.add(column);
                equalities.add(0);
            }
        }
        for (int i = 0; i < keys.size(); i++) {
            places.add(i);
        }
        var plan =
                new Plan.Aggregate(
                        input.plan(),
                        builder.resolver(input.layout(), null).all(keys),
                        equalities,
                        List.of(places),
                        List.of(),
                        false,
                        path.cost());
        return new PlanDraft(plan, new RowLayout(keys), List.of());
    }
}
