package dev.mainstay.sql.plan;

import dev.mainstay.sql.plan.tree.Plan;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.ExprTree;
import dev.mainstay.sql.query.OperatorForm;
import java.util.ArrayList;
import org.jspecify.annotations.Nullable;

/// Plans subqueries inside expressions, like PostgreSQL's `make_subplan`. Such a subquery runs
/// whenever its value is needed, unless its parameters are unchanged since the last run.
final class SubPlanPlanner {

    /// An EXISTS that costs less for each outer row is not worth a hash table.
    private static final double HASHED_EXISTS_COST_MIN = 2;

    /// The hash table of an EXISTS cannot spill, so it is only for so many estimated rows.
    private static final double HASHED_EXISTS_ROWS_MAX = 200_000;

    private final QueryLevel level;
    private final NameScope scope;

    SubPlanPlanner(QueryLevel level, NameScope scope) {
        this.level = level;
        this.scope = scope;
    }

    Expr plan(Expr.SubLink link, ExpressionPreprocessor preprocessor) {
        var planned = subPlan(link, preprocessor);
        var hashed =
                link.kind() == Expr.SubLinkKind.EXISTS ? hashed(link, planned, preprocessor) : null;
        return hashed == null ? planned : new Expr.BooleanTest(hashed, true, false, 0);
    }

    /// Plans a correlated EXISTS as a hashed IN, if no index makes its runs much cheaper than that.
    private Expr.@Nullable SubPlan hashed(
            Expr.SubLink link, Expr.SubPlan correlated, ExpressionPreprocessor preprocessor) {
        double each = cost(correlated).total();
        var in =
                correlated.isVolatile() || each < HASHED_EXISTS_COST_MIN
                        ? null
                        : ExistsAsIn.of(link.query());
        var planned = in == null ? null : subPlan(in, preprocessor);
        return planned != null
                        && planned.isHashed()
                        && cost(planned).total() < 2 * each
                        && cost(planned).rows() <= HASHED_EXISTS_ROWS_MAX
                ? planned
                : null;
    }

    private Plan.Cost cost(Expr.SubPlan subPlan) {
        return level.planning.subPlans.get(subPlan.plan()).cost();
    }

    private Expr.SubPlan subPlan(Expr.SubLink link, ExpressionPreprocessor preprocessor) {
        var test = preprocessor.optional(link.test());
        boolean isNested =
                link.kind() == Expr.SubLinkKind.ARRAY
                        && link.query().targets.getFirst().expression().type() == link.type();
        var inner = new QueryLevel(level.planning, level, link.query(), scope);
        var step =
                link.kind() == Expr.SubLinkKind.EXISTS
                        ? new QueryPlanner(inner).planExistence()
                        : Planner.plan(inner);
        var arguments = inner.arguments();
        level.isVolatile |= inner.isVolatile;
        boolean isHashed =
                inner.isUncorrelated() && link.kind() == Expr.SubLinkKind.ANY && canHash(test);
        boolean isReadAgain = test != null && !isHashed;
        return new Expr.SubPlan(
                isNested ? Expr.SubLinkKind.NESTED_ARRAY : link.kind(),
                test,
                level.planning.add(
                        isReadAgain ? RowLockPlanner.runOnce(inner, step.plan()) : step.plan()),
                new ArrayList<>(arguments.keySet()),
                new ArrayList<>(arguments.values()),
                isHashed,
                inner.isVolatile,
                link.type(),
                link.typmod());
    }

    /// Returns whether the test only equates the subquery's columns with values that do not depend
    /// on them.
    private static boolean canHash(@Nullable Expr test) {
        for (var part : Simplifier.conjuncts(test)) {
            if (!(part instanceof Expr.OperatorCall call)
                    || call.kind() != OperatorForm.PLAIN
                    || OperatorFamilies.equalityFamily(call.operator()) == 0
                    || !isCastColumn(call.arguments().getLast())
                    || ExprTree.contains(call.arguments().getFirst(), SubPlanPlanner::isColumn)) {
                return false;
            }
        }
        return test != null;
    }

    private static boolean isColumn(Expr expression) {
        return expression instanceof Expr.Param p && p.isExecution() && p.number() < 0;
    }

    private static boolean isCastColumn(Expr expression) {
        var inner = Simplifier.withoutRelabel(expression);
        if (inner instanceof Expr.FunctionCall call && !call.isVolatile()) {
            return call.arguments().size() == 1 && isCastColumn(call.arguments().getFirst());
        }
        return isColumn(inner);
    }
}
