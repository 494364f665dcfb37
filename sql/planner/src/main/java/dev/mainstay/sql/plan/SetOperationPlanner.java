package dev.mainstay.sql.plan;

import dev.mainstay.sql.plan.tree.Plan;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.Query;
import dev.mainstay.sql.query.RangeEntry;
import dev.mainstay.sql.query.SetOperator;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

/// Plans UNION, INTERSECT and EXCEPT. PostgreSQL's counterpart is `prepunion.c`.
final class SetOperationPlanner {

    private final QueryLevel level;
    private final Costs costs;

    /// Conditions that are pushed down into each operand.
    private List<PushedCondition> pushed = List.of();

    SetOperationPlanner(QueryLevel level) {
        this.level = level;
        this.costs = level.planning.costs;
    }

    /// The [Candidates] of an operand, and the orders of the level in whose terms they are.
    private record Operand(
            List<PlanDraft> steps, SortOrders orders, SortPlanner sorts, double[] distinctValues) {
        List<Expr> columns() {
            return steps.getFirst().layout().columns();
        }

        Operand map(UnaryOperator<PlanDraft> next) {
            return new Operand(Candidates.map(steps, next), orders, sorts, distinctValues);
        }

        List<PlanDraft> sorted(List<Expr.SortKey> slots) {
            return sorts.sorted(steps, SortOrders.byColumns(slots, columns()), null);
        }

        /// Returns whether a plan has at least the first key of the order without sorting.
        boolean isPresorted(List<Expr.SortKey> slots) {
            var wanted = orders.of(SortOrders.byColumns(slots, columns()));
            return steps.stream().anyMatch(step -> SortOrders.shared(step.order(), wanted) > 0);
        }
    }

    /// @param targets the expressions by which later steps refer to the result's columns
    /// @param wanted useful orders, as in [QueryLevel#wantedOrders]
    List<PlanDraft> plan(
            Query.SetOperation operation, List<Expr> targets, List<List<Expr.SortKey>> wanted) {
        var query = level.scope.query;
        if (query.limit == null && query.offset == null) {
            pushed =
                    level.pushed.stream()
                            .filter(condition -> takes(operation, condition.over(targets), targets))
                            .toList();
            pushed.forEach(condition -> condition.isTaken = true);
        }
        var result = plan(operation, wanted);
        for (int i = 0; i < result.distinctValues().length; i++) {
            level.distinctValues.put(targets.get(i), result.distinctValues()[i]);
        }
        return Candidates.map(
                result.steps(), step -> level.orders.adopt(step, result.orders(), targets));
    }

    /// Returns whether a condition keeps duplicates together, and the tree has no EXCEPT, into
    /// which PostgreSQL pushes no conditions either.
    private static boolean takes(Query.SetOperation operation, Expr condition, List<Expr> columns) {
        return !(operation instanceof Query.SetOperation.Node node)
                || (node.kind() != SetOperator.EXCEPT
                        && IntStream.range(0, node.groups().size())
                                .noneMatch(i ->
                                        Pushdown.splitsGroups(
                                                condition,
                                                columns.get(i),
                                                node.groups().get(i).equality()))
                        && takes(node.left(), condition, columns)
                        && takes(node.right(), condition, columns));
    }

    /// Returns the cheapest plan for all rows of an operand.
    Plan plan(Query.SetOperation operand, Query.SetOperation.Node above) {
        return Candidates.cheapest(converted(operand, above, List.of()).steps()).plan();
    }

    /// Plans an operand, and converts its columns to the types of the operation above.
    private Operand converted(
            Query.SetOperation operation,
            Query.SetOperation.Node above,
            List<List<Expr.SortKey>> wanted) {
        var operand = plan(operation, wanted);
        var columns = new ArrayList<Expr>();
        for (var column : operand.columns()) {
            int i = columns.size();
            columns.add(
                    ImplicitConversion.convert(
                            column, above.types().get(i), above.typmods().get(i)));
        }
        return operand.map(step -> step.project(columns, costs));
    }

    private Operand plan(Query.SetOperation operation, List<List<Expr.SortKey>> wanted) {
        return switch (operation) {
            case Query.SetOperation.Leaf leaf -> leaf(leaf.entry(), wanted);
            case Query.SetOperation.Node node ->
                    node.kind() == SetOperator.UNION ? union(node, wanted) : difference(node);
        };
    }

    private Operand leaf(int entry, List<List<Expr.SortKey>> wanted) {
        var member = level.member(entry);
        var query = ((RangeEntry.Subquery) member.entry()).query();
        var inner = new QueryLevel(level.planning, level, query, member.scope());
        var columns = new ArrayList<Expr>();
        for (int i = 1; i <= member.entry().types().size(); i++) {
            int type = member.entry().types().get(i - 1);
            columns.add(new Expr.Var(entry, i, type, member.entry().typmods().get(i - 1), 0, 0));
        }
        var offered = new ArrayList<PushedCondition>();
        pushed.forEach(condition -> offered.add(condition.to(entry, columns)));
        inner.pushed = offered;
        inner.leadingRows = level.leadingRows;
        inner.wantedOrders = wanted;
        var steps = new QueryPlanner(inner).plan();
        level.isVolatile |= inner.isVolatile;
        var operand =
                new Operand(
                        steps,
                        inner.orders,
                        new SortPlanner(inner, inner.orders),
                        new ColumnEstimates(inner).distinct(steps.getFirst()));
        for (var condition : offered) {
            if (!condition.isTaken) {
                var filter = condition.over(operand.columns());
                operand = operand.map(step -> step.filtered(filter, costs));
            }
        }
        return operand;
    }

    private Operand union(Query.SetOperation.Node node, List<List<Expr.SortKey>> wanted) {
        var inputs = new ArrayList<Operand>();
        collect(node.left(), node, wanted, inputs);
        collect(node.right(), node, wanted, inputs);
        var layout = layout(node);
        var orders = new SortOrders();
        var steps = new ArrayList<PlanDraft>();
        for (var plans : choices(inputs.stream().map(Operand::steps).toList())) {
            steps.add(
                    new PlanDraft(
                            new Plan.Append(plans, layout.size(), costs.appended(plans)),
                            layout,
                            List.of()));
        }
        for (var order : wanted) {
            if (inputs.stream().anyMatch(input -> input.isPresorted(order))
                    && hasTypes(order, node)) {
                var keys = SortOrders.byColumns(order, layout.columns());
                var sorted = inputs.stream().map(input -> input.sorted(order)).toList();
                for (var plans : choices(sorted)) {
                    steps.add(
                            new PlanDraft(
                                    new Plan.MergeAppend(
                                            plans, keys, layout.size(), costs.merged(plans)),
                                    layout,
                                    orders.of(keys)));
                }
            }
        }
        double[] distinct = new double[layout.size()];
        Arrays.setAll(
                distinct,
                i -> inputs.stream().mapToDouble(input -> input.distinctValues()[i]).sum());
        for (int i = 0; i < distinct.length; i++) {
            level.distinctValues.put(layout.columns().get(i), distinct[i]);
        }
        var sorts = new SortPlanner(level, orders);
        return new Operand(
                node.isAll()
                        ? Candidates.pruned(steps)
                        : new DistinctPlanner(sorts, costs).any(steps, keys(node, layout)),
                orders,
                sorts,
                distinct);
    }

    /// Returns whether the order is meant for the operation's own types, and not for those to which
    /// an operation above converts them.
    private static boolean hasTypes(List<Expr.SortKey> order, Query.SetOperation.Node node) {
        return order.stream()
                .allMatch(key ->
                        key.expression() instanceof Expr.Slot slot
                                && slot.type() == node.types().get(slot.column()));
    }

    /// Chooses one plan for each operand in two ways: for all rows, and for the first row.
    private static List<List<Plan>> choices(List<List<PlanDraft>> operands) {
        return List.of(
                operands.stream().map(steps -> Candidates.cheapest(steps).plan()).toList(),
                operands.stream().map(steps -> Candidates.fastest(steps).plan()).toList());
    }

    private static RowLayout layout(Query.SetOperation.Node node) {
        var columns = new ArrayList<Expr>();
        for (int i = 0; i < node.types().size(); i++) {
            columns.add(new Expr.Slot(0, i, node.types().get(i), node.typmods().get(i)));
        }
        return new RowLayout(columns);
    }

    private static List<Expr.SortKey> keys(Query.SetOperation.Node node, RowLayout layout) {
        var keys = new ArrayList<Expr.SortKey>();
        for (var group : node.groups()) {
            keys.add(
                    new Expr.SortKey(
                            layout.columns().get(keys.size()),
                            group.operator(),
                            group.equality(),
                            false,
                            false));
        }
        return keys;
    }

    /// Flattens nested UNIONs into one list of inputs. A UNION ALL absorbs only other UNION ALLs.
    private void collect(
            Query.SetOperation part,
            Query.SetOperation.Node top,
            List<List<Expr.SortKey>> wanted,
            List<Operand> inputs) {
        if (part instanceof Query.SetOperation.Node node
                && node.kind() == SetOperator.UNION
                && (node.isAll() || !top.isAll())
                && (node.isAll() || equalities(node).equals(equalities(top)))
                && node.types().equals(top.types())) {
            collect(node.left(), top, wanted, inputs);
            collect(node.right(), top, wanted, inputs);
        } else {
            inputs.add(converted(part, top, wanted));
        }
    }

    private Operand difference(Query.SetOperation.Node node) {
        var first = converted(node.left(), node, List.of());
        var left = Candidates.cheapest(first.steps()).plan();
        var right = plan(node.right(), node);
        var plan =
                new Plan.SetOp(
                        node.kind(),
                        node.isAll(),
                        left,
                        right,
                        equalities(node),
                        costs.differing(left.cost(), right.cost()));
        var orders = new SortOrders();
        return new Operand(
                List.of(new PlanDraft(plan, layout(node), List.of())),
                orders,
                new SortPlanner(level, orders),
                first.distinctValues());
    }

    static List<Integer> equalities(Query.SetOperation.Node node) {
        var equalities = new ArrayList<Integer>();
        for (var group : node.groups()) {
            equalities.add(group.equality());
        }
        return equalities;
    }
}
