package dev.mainstay.sql.plan;

import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.ExprTree;
import java.util.List;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// Replaces the query's columns by slots of the input rows, and reuses expressions that a lower
/// step has computed. PostgreSQL's counterpart is `setrefs.c`.
final class SlotResolver implements UnaryOperator<Expr> {

    private final RowLayout left;
    private final @Nullable RowLayout right;
    private final @Nullable UnaryOperator<Expr> missing;

    /// @param missing resolves a column that is in neither row; null if that cannot happen
    SlotResolver(RowLayout left, @Nullable RowLayout right, @Nullable UnaryOperator<Expr> missing) {
        this.left = left;
        this.right = right;
        this.missing = missing;
    }

    @Override
    public Expr apply(Expr expression) {
        if (expression instanceof Expr.Const || expression instanceof Expr.Param) {
            return expression;
        }
        int position = left.indexOf(expression);
        if (position >= 0) {
            return new Expr.Slot(0, position, expression.type(), expression.typmod());
        }
        if (right != null) {
            position = right.indexOf(expression);
            if (position >= 0) {
                return new Expr.Slot(1, position, expression.type(), expression.typmod());
            }
        }
        if (!(expression instanceof Expr.Var)) {
            return ExprTree.map(expression, this);
        }
        if (missing == null) {
            throw new IllegalStateException("a column is not there: " + expression);
        }
        return missing.apply(expression);
    }

    List<Expr> all(List<Expr> expressions) {
        return ExprTree.map(expressions, this);
    }

    @Nullable Expr optional(@Nullable Expr expression) {
        return expression == null ? null : apply(expression);
    }
}
