package dev.mainstay.sql;

import dev.mainstay.sql.access.AccessControl;
import dev.mainstay.sql.catalog.BuiltInObjects;
import dev.mainstay.sql.catalog.CatalogKeys;
import dev.mainstay.sql.function.Env;
import dev.mainstay.sql.plan.tree.Plan;
import dev.mainstay.sql.plan.tree.PlanTree;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.ExprTree;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/// Finds the users' functions and aggregates that a plan calls. As in PostgreSQL, the statement
/// needs EXECUTE on them when it starts, even if no row reaches the call.
final class CalledRoutines {

    private final Set<Integer> found = new LinkedHashSet<>();

    private CalledRoutines() {}

    static List<Integer> of(Plan.Statement plan) {
        var calls = new CalledRoutines();
        calls.add(plan.root());
        plan.subPlans().forEach(calls::add);
        return List.copyOf(calls.found);
    }

    private void add(Plan step) {
        PlanTree.expressions(step, this::add);
        if (step instanceof Plan.Modify modify) {
            modify.rules().views().forEach(check -> add(check.condition()));
        }
        PlanTree.inputs(step).forEach(this::add);
    }

    private void add(Expr expression) {
        int function =
                switch (expression) {
                    case Expr.AggregateCall call -> call.function();
                    case Expr.WindowCall call -> call.function();
                    default -> ExprTree.function(expression);
                };
        if (CatalogKeys.isUserDefined(function)) {
            found.add(function);
        }
        ExprTree.each(expression, this::add);
    }

    /// Throws 42501 unless the current user may execute all these routines.
    static void check(Collection<Integer> routines, Env env) {
        var catalog = env.catalog();
        for (int oid : routines) {
            var routine = catalog.routine(oid);
            // Without an ACL, PUBLIC may execute a routine.
            if (routine != null && catalog.grants(BuiltInObjects.CLASS_PROCEDURE, oid, 0) != null) {
                AccessControl.checkExecute(
                        catalog, env.session().identity().currentRole(), routine);
            }
        }
    }
}
