package dev.mainstay.sql.plan;

import dev.mainstay.sql.plan.tree.Plan;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.ExprTree;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.function.Predicate;

/// A plan under construction, with the query's expressions that its columns hold and that its rows
/// are sorted by. PostgreSQL keeps these in a path's `PathTarget` and `pathkeys`.
record PlanDraft(Plan plan, RowLayout layout, List<Path.Order> order) {

    SlotResolver resolver() {
        return new SlotResolver(layout, null, null);
    }

    PlanDraft with(Plan next) {
        return new PlanDraft(next, layout, order);
    }

    PlanDraft unordered(Plan next) {
        return new PlanDraft(next, layout, List.of());
    }

    PlanDraft filtered(Expr condition, Costs costs) {
        var cost = costs.filtered(plan.cost(), condition);
        return with(new Plan.Filter(plan, resolver().apply(condition), cost));
    }

    /// Returns a plan that produces exactly these expressions.
    PlanDraft project(List<Expr> expressions, Costs costs) {
        if (expressions.equals(layout.columns())) {
            return this;
        }
        var ready = withSets(expressions, costs);
        if (ready.plan instanceof Plan.ProjectSet && expressions.equals(ready.layout.columns())) {
            return ready;
        }
        var computed = ready.resolver().all(expressions);
        return new PlanDraft(
                new Plan.Project(ready.plan, computed, costs.project(ready.plan.cost(), computed)),
                new RowLayout(expressions),
                ready.order);
    }

    /// Adds a column for each of these expressions that is not constant and not yet a column.
    PlanDraft withColumns(List<Expr> expressions, Costs costs) {
        var all = new ArrayList<>(layout.columns());
        var present = new HashSet<>(all);
        for (var expression : expressions) {
            if (!(expression instanceof Expr.Const) && present.add(expression)) {
                all.add(expression);
            }
        }
        return all.size() == layout.size() ? this : project(all, costs);
    }

    /// Adds steps that run the set-returning functions in these expressions, inner calls first.
    /// Calls at the same depth run side by side.
    private PlanDraft withSets(List<Expr> expressions, Costs costs) {
        var step = this;
        while (true) {
            var calls = new ArrayList<Expr>();
            for (var expression : expressions) {
                step.collectSets(expression, calls);
            }
            if (calls.isEmpty()) {
                return step;
            }
            boolean isLast = expressions.stream().allMatch(e -> calls.contains(e) || !hasSet(e));
            var columns = isLast ? expressions : step.layout.with(calls).columns();
            var computed = step.resolver().all(columns);
            step =
                    new PlanDraft(
                            new Plan.ProjectSet(
                                    step.plan,
                                    computed,
                                    costs.projectSet(step.plan.cost(), computed)),
                            new RowLayout(columns),
                            step.order);
            if (isLast) {
                return step;
            }
        }
    }

    /// Collects the set-returning calls that have not run and whose arguments are available.
    private void collectSets(Expr expression, List<Expr> calls) {
        if (layout.indexOf(expression) >= 0 || !hasSet(expression)) {
            return;
        }
        int before = calls.size();
        ExprTree.each(expression, child -> collectSets(child, calls));
        if (calls.size() == before && isSet(expression) && !calls.contains(expression)) {
            boolean isReady = true;
            for (var argument : ((Expr.FunctionCall) expression).arguments()) {
                isReady &= !hasSet(argument) || layout.indexOf(argument) >= 0;
            }
            if (isReady) {
                calls.add(expression);
            }
        }
    }

    static boolean hasSet(Expr expression) {
        return ExprTree.contains(expression, PlanDraft::isSet);
    }

    private static boolean isSet(Expr expression) {
        return expression instanceof Expr.FunctionCall call && call.returnsSet();
    }

    static boolean any(List<Expr> expressions, Predicate<Expr> test) {
        for (var expression : expressions) {
            if (test.test(expression)) {
                return true;
            }
        }
        return false;
    }
}
