package dev.mainstay.sql.execute.expression;

import dev.mainstay.sql.execute.Evaluator;
import dev.mainstay.sql.execute.Rows;
import dev.mainstay.sql.query.Expr;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// A value computed from the rows of a subquery, and cached until it is stale.
final class SubPlanResult implements Evaluator {

    private final SubPlanRows rows;
    private final Function<Rows, @Nullable Object> summary;
    private @Nullable Object result;

    SubPlanResult(
            Expr.SubPlan subPlan,
            ExpressionCompiler compiler,
            Function<Rows, @Nullable Object> summary) {
        this.rows = new SubPlanRows(subPlan, compiler);
        this.summary = summary;
    }

    @Override
    public @Nullable Object value(@Nullable Object[] left, @Nullable Object[] right) {
        if (rows.isStale(left, right)) {
            result = summary.apply(rows.begin());
        }
        return result;
    }
}
