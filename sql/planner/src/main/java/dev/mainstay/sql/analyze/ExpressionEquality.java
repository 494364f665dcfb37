package dev.mainstay.sql.analyze;

import dev.mainstay.sql.error.Interrupts;
import dev.mainstay.sql.query.CanonicalExpressions;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.ExprTree;
import dev.mainstay.sql.type.ValueIdentity;
import java.util.List;
import java.util.Objects;

/// Compares analyzed expressions regardless of where and in which form they were written, for
/// example to match ORDER BY or GROUP BY with the select list.
final class ExpressionEquality {

    private ExpressionEquality() {}

    /// Returns true if the expressions are equal apart from locations and the form of casts.
    static boolean areEqual(Expr a, Expr b) {
        if (a instanceof Expr.Var x && b instanceof Expr.Var y) {
            return x.entry() == y.entry()
                    && x.attribute() == y.attribute()
                    && x.levelsUp() == y.levelsUp();
        }
        return mayBeEqual(a, b)
                && CanonicalExpressions.strip(a)
                        .equals(
                                CanonicalExpressions.strip(
                                        QueryEquality.withSharedSubqueries(b, a)));
    }

    /// Returns a hash code that is consistent with [#areEqual].
    static int hash(Expr expression) {
        int[] hash = {
            switch (expression) {
                case Expr.Const e -> Objects.hashCode(e.value());
                case Expr.Var e -> e.entry() * 2053 + e.attribute();
                case Expr.OperatorCall e -> e.operator();
                case Expr.FunctionCall e -> e.function();
                default -> 0;
            }
        };
        ExprTree.each(expression, child -> hash[0] = 31 * hash[0] + hash(child));
        return hash[0];
    }

    /// Rules out most unequal expressions without copying them.
    private static boolean mayBeEqual(Expr a, Expr b) {
        if (a instanceof Expr.Const x && b instanceof Expr.Const y) {
            return x.type() == y.type() && ValueIdentity.isSame(x.value(), y.value());
        }
        if (a instanceof Expr.Var x && b instanceof Expr.Var y) {
            return areEqual(x, y);
        }
        if (a instanceof Expr.OperatorCall x && b instanceof Expr.OperatorCall y) {
            return x.operator() == y.operator() && mayBeEqual(x.arguments(), y.arguments());
        }
        if (a instanceof Expr.FunctionCall x && b instanceof Expr.FunctionCall y) {
            return x.function() == y.function() && mayBeEqual(x.arguments(), y.arguments());
        }
        return a.getClass() == b.getClass();
    }

    private static boolean mayBeEqual(List<Expr> a, List<Expr> b) {
        if (a.size() != b.size()) {
            return false;
        }
        Interrupts.check();
        for (int i = 0; i < a.size(); i++) {
            if (!mayBeEqual(a.get(i), b.get(i))) {
                return false;
            }
        }
        return true;
    }

    /// Removes implicit casts from the top of an expression.
    static Expr withoutImplicitCasts(Expr expression) {
        return switch (expression) {
            case Expr.FunctionCall e when e.form() == Expr.Form.IMPLICIT_CAST ->
                    withoutImplicitCasts(e.arguments().getFirst());
            case Expr.Relabel e when e.form() == Expr.Form.IMPLICIT_CAST ->
                    withoutImplicitCasts(e.argument());
            case Expr.CoerceViaText e when e.form() == Expr.Form.IMPLICIT_CAST ->
                    withoutImplicitCasts(e.argument());
            case Expr.CoerceArray e when e.form() == Expr.Form.IMPLICIT_CAST ->
                    withoutImplicitCasts(e.argument());
            case Expr.CoerceToDomain e when e.form() == Expr.Form.IMPLICIT_CAST ->
                    withoutImplicitCasts(e.argument());
            default -> expression;
        };
    }
}
