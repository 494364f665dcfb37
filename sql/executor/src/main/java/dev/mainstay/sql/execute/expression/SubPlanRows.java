package dev.mainstay.sql.execute.expression;

import dev.mainstay.sql.execute.Evaluator;
import dev.mainstay.sql.execute.Execution;
import dev.mainstay.sql.execute.PlanDependencies;
import dev.mainstay.sql.execute.Rows;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.type.ValueIdentity;
import org.jspecify.annotations.Nullable;

/// The rows of a subquery in an expression, which runs again whenever what it depends on changes.
final class SubPlanRows {

    private final Expr.SubPlan subPlan;
    private final Execution execution;
    private final Evaluator[] arguments;
    private @Nullable Rows rows;
    private @Nullable PlanDependencies dependencies;
    private long clock;
    private int stateVersion;

    SubPlanRows(Expr.SubPlan subPlan, ExpressionCompiler compiler) {
        this.subPlan = subPlan;
        this.execution = compiler.execution;
        this.arguments = compiler.compile(subPlan.arguments());
    }

    /// Sets the subquery's parameters, and returns whether its last result is stale.
    boolean isStale(@Nullable Object[] left, @Nullable Object[] right) {
        // Equal arguments give an equal result only under the same role and settings.
        int lastVersion = stateVersion;
        stateVersion = execution.env().stateVersion();
        for (int i = 0; i < arguments.length; i++) {
            int parameter = subPlan.parameters().get(i);
            var value = arguments[i].value(left, right);
            // A volatile subquery always gets its parameters set, or a step inside would reuse
            // cached rows, such as a random order.
            if (subPlan.isVolatile()
                    || stateVersion != lastVersion
                    || !ValueIdentity.isSame(value, execution.parameter(parameter))) {
                execution.setParameter(parameter, value);
            }
        }
        if (rows == null) {
            return true;
        }
        if (dependencies == null) {
            dependencies = new PlanDependencies(execution.subPlan(subPlan.plan()), execution);
        }
        // A subquery without parameters runs once, even if it is volatile.
        return (arguments.length > 0 || !dependencies.isEmpty())
                && (subPlan.isVolatile() || dependencies.haveChangedSince(clock));
    }

    /// Opens or rewinds the subquery.
    Rows begin() {
        clock = execution.clock();
        if (rows == null) {
            var opened = execution.open(execution.subPlan(subPlan.plan()));
            execution.onClose(opened::close);
            rows = opened;
        } else {
            rows.rewind();
        }
        return rows;
    }
}
