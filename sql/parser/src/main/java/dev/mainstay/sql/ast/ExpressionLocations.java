package dev.mainstay.sql.ast;

import dev.mainstay.sql.ast.Expression.AExpr;
import dev.mainstay.sql.ast.Expression.BoolExpr;
import dev.mainstay.sql.ast.Expression.BooleanTest;
import dev.mainstay.sql.ast.Expression.CollateClause;
import dev.mainstay.sql.ast.Expression.ExprList;
import dev.mainstay.sql.ast.Expression.FuncCall;
import dev.mainstay.sql.ast.Expression.NullTest;
import dev.mainstay.sql.ast.Expression.SubLink;
import dev.mainstay.sql.ast.Expression.TypeCast;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Finds where a parsed expression begins in the statement's text.
public final class ExpressionLocations {

    private ExpressionLocations() {}

    /// Returns the leftmost known position in the expression, or -1, like PostgreSQL's
    /// `exprLocation`.
    public static int start(@Nullable Expression expression) {
        var left = -1;
        for (var at = expression; at != null; at = leftOperand(at)) {
            left = leftmost(left, at.location());
            if (at instanceof TypeCast cast) {
                left = leftmost(left, cast.typeName().location());
            }
        }
        return left;
    }

    private static @Nullable Expression leftOperand(Expression expression) {
        return switch (expression) {
            case AExpr e -> e.lexpr();
            case BoolExpr e -> first(e.args());
            case FuncCall e -> first(e.args());
            case ExprList e -> first(e.items());
            case TypeCast e -> e.arg();
            case CollateClause e -> e.arg();
            case NullTest e -> e.arg();
            case BooleanTest e -> e.arg();
            case SubLink e -> e.testexpr();
            default -> null;
        };
    }

    private static @Nullable Expression first(List<Expression> list) {
        return list.isEmpty() ? null : list.getFirst();
    }

    private static int leftmost(int a, int b) {
        return a < 0 ? b : b < 0 ? a : Math.min(a, b);
    }
}
