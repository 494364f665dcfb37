package dev.mainstay.sql.plan;

import dev.mainstay.sql.plan.tree.Plan;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.Query;
import dev.mainstay.sql.query.RangeEntry;
import dev.mainstay.sql.query.SetOperator;
import java.util.ArrayList;
import java.util.List;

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

    /// @param targets the expressions by which later steps refer to the result's columns
    PlanDraft plan(Query.SetOperation operation, List<Expr> targets, Query query) {
        if (query.limit == null && query.offset == null && isUnion(operation)) {
            pushed = level.pushed;
            pushed.forEach(condition -> condition.isTaken = true);
        }
        return new PlanDraft(plan(operation), new RowLayout(targets), List.of());
    }

    /// Returns whether the tree has only UNIONs. Conditions are pushed into no other operation.
    private static boolean isUnion(Query.SetOperation operation) {
        return !(operation instanceof Query.SetOperation.Node node)
                || (node.kind() == SetOperator.UNION
                        && isUnion(node.left())
                        && isUnion(node.right()));
    }

    /// Plans an operand, and converts its columns to the types of the operation above.
    Plan plan(Query.SetOperation operand, Query.SetOperation.Node above) {
        var types =
                switch (operand) {
                    case Query.SetOperation.Leaf leaf -> level.member(leaf.entry()).entry().types();
                    case Query.SetOperation.Node node -> node.types();
                };
        var plan = plan(operand);
        if (types.equals(above.types())) {
            return plan;
        }
        var columns = new ArrayList<Expr>(types.size());
        for (int i = 0; i < types.size(); i++) {
            var column = new Expr.Slot(0, i, types.get(i), -1);
            columns.add(
                    ImplicitConversion.convert(
                            column, above.types().get(i), above.typmods().get(i)));
        }
        return new Plan.Project(plan, columns, costs.project(plan.cost(), columns));
    }

    private Plan plan(Query.SetOperation operation) {
        return switch (operation) {
            case Query.SetOperation.Leaf leaf -> leaf(leaf.entry());
            case Query.SetOperation.Node node ->
                    node.kind() == SetOperator.UNION ? union(node) : difference(node);
        };
    }

    private Plan leaf(int entry) {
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
        var step = new PlanDraft(Planner.plan(inner).plan(), new RowLayout(columns), List.of());
        level.isVolatile |= inner.isVolatile;
        for (var condition : offered) {
            step = condition.isTaken ? step : filtered(step, condition.condition);
        }
        return step.plan();
    }

    private PlanDraft filtered(PlanDraft step, Expr condition) {
        var cost = costs.filtered(step.plan().cost(), condition);
        return step.with(new Plan.Filter(step.plan(), step.resolver().apply(condition), cost));
    }

    private Plan union(Query.SetOperation.Node node) {
        var inputs = new ArrayList<Plan>();
        collect(node.left(), node, inputs);
        collect(node.right(), node, inputs);
        var append = new Plan.Append(inputs, node.types().size(), costs.appended(inputs));
        if (node.isAll()) {
            return append;
        }
        var keys = new ArrayList<Expr>();
        var places = new ArrayList<Integer>();
        for (int i = 0; i < node.types().size(); i++) {
            keys.add(new Expr.Slot(0, i, node.types().get(i), node.typmods().get(i)));
            places.add(i);
        }
        return new Plan.Aggregate(
                append,
                keys,
                equalities(node),
                List.of(places),
                List.of(),
                false,
                costs.grouped(append.cost(), keys.size(), 0, false));
    }

    /// Flattens nested UNIONs into one list of inputs. A UNION ALL absorbs only other UNION ALLs.
    private void collect(Query.SetOperation part, Query.SetOperation.Node top, List<Plan> inputs) {
        if (part instanceof Query.SetOperation.Node node
                && node.kind() == SetOperator.UNION
                && (node.isAll() || !top.isAll())
                && node.types().equals(top.types())) {
            collect(node.left(), top, inputs);
            collect(node.right(), top, inputs);
        } else {
            inputs.add(plan(part, top));
        }
    }

    private Plan difference(Query.SetOperation.Node node) {
        var left = plan(node.left(), node);
        var right = plan(node.right(), node);
        return new Plan.SetOp(
                node.kind(),
                node.isAll(),
                left,
                right,
                equalities(node),
                costs.differing(left.cost(), right.cost()));
    }

    static List<Integer> equalities(Query.SetOperation.Node node) {
        var equalities = new ArrayList<Integer>();
        for (var group : node.groups()) {
            equalities.add(group.equality());
        }
        return equalities;
    }
}
