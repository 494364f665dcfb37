package dev.mainstay.sql.deparse;

import dev.mainstay.sql.function.BuiltInOperators;
import dev.mainstay.sql.kind.SqlJsonForm;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.Expr.BoolKind;
import dev.mainstay.sql.query.Expr.Form;
import dev.mainstay.sql.query.OperatorForm;
import dev.mainstay.sql.query.SqlJsonCalls;
import org.jspecify.annotations.Nullable;

/// Decides which operands need no parentheses in the pretty style. PostgreSQL: `isSimpleNode`.
final class Parenthesization {

    private Parenthesization() {}

    static boolean isSimple(Expr expression, Expr parent) {
        return switch (expression) {
            case Expr.Var _, Expr.Const _, Expr.Param _, Expr.Default _, Expr.CaseValue _ -> true;
            case Expr.Subscript _, Expr.ArrayOf _, Expr.Row _, Expr.Coalesce _ -> true;
            case Expr.MinMax _, Expr.SqlValue _, Expr.NextValue _, Expr.Case _ -> true;
            case Expr.AggregateCall _, Expr.Grouping _, Expr.WindowCall _ -> true;
            case Expr.FunctionCall e ->
                    SqlJsonCalls.form(e) != SqlJsonForm.IS_JSON
                            || parent instanceof Expr.Bool
                            || isEnclosing(parent);
            case Expr.Field _ -> !(parent instanceof Expr.Field);
            case Expr.Relabel e -> isSimple(e.argument(), e);
            case Expr.CoerceViaText e -> isSimple(e.argument(), e);
            case Expr.CoerceArray e -> isSimple(e.argument(), e);
            case Expr.CoerceToDomain e -> isSimple(e.argument(), e);
            case Expr.OperatorCall e when e.kind() == OperatorForm.NULLIF -> true;
            case Expr.OperatorCall e when e.kind() == OperatorForm.PLAIN && isPlain(parent) ->
                    bindsTighter(e, (Expr.OperatorCall) parent);
            case Expr.OperatorCall _, Expr.SubLink _, Expr.NullTest _, Expr.BooleanTest _ ->
                    parent instanceof Expr.Bool || isEnclosing(parent);
            case Expr.Bool e ->
                    parent instanceof Expr.Bool around
                            ? around.kind() == BoolKind.OR
                                    || (around.kind() == BoolKind.AND && e.kind() != BoolKind.OR)
                            : isEnclosing(parent);
            default -> false;
        };
    }

    private static boolean isPlain(Expr expression) {
        return expression instanceof Expr.OperatorCall call && call.kind() == OperatorForm.PLAIN;
    }

    /// Returns true if the parent delimits its operands by commas, keywords or parentheses.
    private static boolean isEnclosing(Expr parent) {
        return switch (parent) {
            case Expr.FunctionCall e -> e.form() == Form.CALL;
            case Expr.Subscript _, Expr.ArrayOf _, Expr.Row _, Expr.Coalesce _ -> true;
            case Expr.MinMax _, Expr.Case _ -> true;
            case Expr.AggregateCall _, Expr.Grouping _, Expr.WindowCall _ -> true;
            case Expr.OperatorCall e -> e.kind() == OperatorForm.NULLIF;
            default -> false;
        };
    }

    /// Returns true if `inner` needs no parentheses under `outer`. Only the precedence of `+ - * /
    /// %` is considered.
    private static boolean bindsTighter(Expr.OperatorCall inner, Expr.OperatorCall outer) {
        var name = sign(inner);
        var outerName = sign(outer);
        if (name == null || outerName == null) {
            return false;
        }
        boolean isProduct = "*/%".contains(name);
        boolean isOuterProduct = "*/%".contains(outerName);
        if (isProduct != isOuterProduct) {
            return isProduct;
        }
        return isSame(inner, outer.arguments().getFirst());
    }

    @SuppressWarnings("ReferenceEquality") // Which of the two operands it is.
    private static boolean isSame(Expr a, Expr b) {
        return a == b;
    }

    private static @Nullable String sign(Expr.OperatorCall call) {
        var operator = BuiltInOperators.get(call.operator());
        // OPERATOR(…) has another precedence than the sign in it.
        var name = operator.isCore() ? operator.name() : "";
        return call.arguments().size() == 2 && name.length() == 1 && "+-*/%".contains(name)
                ? name
                : null;
    }
}
