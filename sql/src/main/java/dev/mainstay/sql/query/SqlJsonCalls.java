package dev.mainstay.sql.query;

import dev.mainstay.sql.kind.JsonOptions;
import dev.mainstay.sql.kind.JsonOptions.Flag;
import dev.mainstay.sql.kind.SqlJsonForm;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Recognizes the calls that stand for the forms of SQL/JSON.
public final class SqlJsonCalls {

    private SqlJsonCalls() {}

    /// Returns the form that an expression is, or null.
    public static @Nullable SqlJsonForm form(Expr expression) {
        return expression instanceof Expr.FunctionCall call
                ? SqlJsonForm.of(call.function())
                : null;
    }

    /// Returns true for a form whose result depends only on its operands. The functions behind the
    /// forms are all declared stable, so that no plan keeps what a time zone has decided.
    public static boolean isImmutable(Expr expression) {
        return form(expression) != null
                && options((Expr.FunctionCall) expression).has(Flag.IMMUTABLE);
    }

    static JsonOptions options(Expr.FunctionCall call) {
        return new JsonOptions((long) constant(call, 0));
    }

    /// Returns the value of an argument that is always a constant.
    static Object constant(Expr.FunctionCall call, int index) {
        return Objects.requireNonNull(((Expr.Const) call.arguments().get(index)).value());
    }
}
