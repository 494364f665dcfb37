package dev.mainstay.sql.execute.expression;

import dev.mainstay.sql.execute.Evaluator;
import dev.mainstay.sql.query.Expr;
import org.jspecify.annotations.Nullable;

/// `x operator ANY (select …)`, ALL, and the comparison with a row from a subquery.
final class ComparedSubPlan implements Evaluator {

    private final Expr.SubLinkKind kind;
    private final SubPlanRows rows;
    private final PlaceholderEvaluator row = new PlaceholderEvaluator();
    private final Evaluator test;

    ComparedSubPlan(Expr.SubPlan subPlan, ExpressionCompiler compiler) {
        var comparison = subPlan.test();
        if (comparison == null) {
            throw new AssertionError("nothing to compare: " + subPlan);
        }
        kind = subPlan.kind();
        rows = new SubPlanRows(subPlan, compiler);
        test = compiler.compileTest(row, comparison);
    }

    @Override
    public @Nullable Object value(@Nullable Object[] left, @Nullable Object[] right) {
        rows.isStale(left, right);
        return kind == Expr.SubLinkKind.ROW_COMPARE
                ? single(left, right)
                : any(left, right, kind == Expr.SubLinkKind.ALL);
    }

    private @Nullable Object single(@Nullable Object[] left, @Nullable Object[] right) {
        var found = rows.begin();
        row.content = found.next();
        if (row.content == null) {
            return null;
        }
        var result = test.value(left, right);
        if (found.next() != null) {
            throw SubPlanEvaluators.tooMany();
        }
        return result;
    }

    private @Nullable Object any(@Nullable Object[] left, @Nullable Object[] right, boolean isAll) {
        var found = rows.begin();
        boolean isUnknown = false;
        for (var next = found.next(); next != null; next = found.next()) {
            row.content = next;
            var result = test.value(left, right);
            if (result == null) {
                isUnknown = true;
            } else if ((Boolean) result != isAll) {
                return !isAll;
            }
        }
        return isUnknown ? null : isAll;
    }
}
