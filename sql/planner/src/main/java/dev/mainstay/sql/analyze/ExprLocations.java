package dev.mainstay.sql.analyze;

import dev.mainstay.sql.query.Expr;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Finds where an analyzed expression begins in the statement's text, for errors. Positions count
/// from 1; 0 means unknown.
final class ExprLocations {

    private ExprLocations() {}

    static int of(@Nullable Expr expression) {
        if (expression == null) {
            return 0;
        }
        int own = expression.location();
        return switch (expression) {
            case Expr.FunctionCall e -> leftmost(own, of(e.arguments()));
            case Expr.OperatorCall e -> leftmost(own, of(e.arguments()));
            case Expr.ScalarArrayCall e -> leftmost(own, of(e.scalar()));
            case Expr.Bool e -> leftmost(own, of(e.arguments()));
            case Expr.SubLink e -> leftmost(own, of(e.test()));
            case Expr.Subscript e -> of(e.container());
            case Expr.Field e -> of(e.row());
            case Expr.FieldStore e -> of(e.row());
            case Expr.RowCompare e -> of(e.left());
            case Expr.NullTest e -> leftmost(own, of(e.argument()));
            case Expr.BooleanTest e -> leftmost(own, of(e.argument()));
            case Expr.Relabel e -> leftmost(own, of(e.argument()));
            case Expr.Collate e -> leftmost(own, of(e.argument()));
            case Expr.CoerceViaText e -> leftmost(own, of(e.argument()));
            case Expr.CoerceArray e -> leftmost(own, of(e.argument()));
            case Expr.CoerceToDomain e -> leftmost(own, of(e.argument()));
            default -> own;
        };
    }

    /// Returns the position of the first expression that has one.
    static int of(List<Expr> expressions) {
        for (var expression : expressions) {
            int place = of(expression);
            if (place > 0) {
                return place;
            }
        }
        return 0;
    }

    private static int leftmost(int a, int b) {
        return a == 0 ? b : b == 0 ? a : Math.min(a, b);
    }
}
