package dev.mainstay.sql.analyze;

import dev.mainstay.sql.ast.Expression;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.ExprTree;
import dev.mainstay.sql.type.Oids;
import org.jspecify.annotations.Nullable;

/// Analyzes LIMIT and OFFSET, which must not refer to columns of their own query.
final class LimitAnalyzer {

    private LimitAnalyzer() {}

    static @Nullable Expr analyze(
            QueryScope scope,
            @Nullable Expression written,
            ExpressionKind kind,
            boolean isWithTies) {
        if (written == null) {
            return null;
        }
        var number =
                scope.analysis.coercions.toSpecific(
                        ExpressionAnalyzer.analyze(scope, written, kind), Oids.INT8, kind.title);
        checkNoColumns(number, kind.title);
        if (isWithTies && written instanceof Expression.AConst constant && constant.isNull()) {
            throw new SqlException(
                    SqlState.INVALID_ROW_COUNT_IN_LIMIT_CLAUSE,
                    "row count cannot be null in FETCH FIRST ... WITH TIES clause");
        }
        return number;
    }

    static void checkNoColumns(Expr expression, String construct) {
        ExprTree.contains(
                expression,
                e -> {
                    if (e instanceof Expr.Var variable && variable.levelsUp() == 0) {
                        throw SqlErrors.invalidColumnReference(
                                        "argument of " + construct + " must not contain variables")
                                .at(variable.location());
                    }
                    return false;
                });
    }
}
