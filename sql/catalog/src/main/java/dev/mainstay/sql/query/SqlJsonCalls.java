package dev.mainstay.sql.query;

import dev.mainstay.sql.kind.JsonOptions;
import dev.mainstay.sql.kind.JsonOptions.Flag;
import dev.mainstay.sql.kind.SqlJsonForm;
import dev.mainstay.sql.type.Oids;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Recognizes the calls that stand for the forms of SQL/JSON.
public final class SqlJsonCalls {

    private static final Set<Integer> FIXED_TEXT =
            Set.of(
                    Oids.BOOL,
                    Oids.INT2,
                    Oids.INT4,
                    Oids.INT8,
                    Oids.NUMERIC,
                    Oids.TEXT,
                    Oids.VARCHAR,
                    Oids.BPCHAR,
                    Oids.UNKNOWN,
                    Oids.UUID,
                    Oids.JSON,
                    Oids.JSONB,
                    Oids.JSONPATH);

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

    /// Returns true for a form that reads or writes a type whose text may depend on a setting, as
    /// `JSON_VALUE(… RETURNING timestamptz)` does. PostgreSQL lets an index store such a value.
    public static boolean dependsOnSettings(Expr expression) {
        if (form(expression) == null) {
            return false;
        }
        int result = expression.type();
        boolean isFloat = result == Oids.FLOAT4 || result == Oids.FLOAT8;
        return !(isFloat || FIXED_TEXT.contains(result))
                || ((Expr.FunctionCall) expression)
                        .arguments().stream()
                                .anyMatch(argument ->
                                        !(argument instanceof Expr.Const known
                                                        && known.value() == null)
                                                && !FIXED_TEXT.contains(argument.type()));
    }

    static JsonOptions options(Expr.FunctionCall call) {
        return new JsonOptions((long) constant(call, 0));
    }

    /// Returns the value of an argument that is always a constant.
    static Object constant(Expr.FunctionCall call, int index) {
        return Objects.requireNonNull(((Expr.Const) call.arguments().get(index)).value());
    }
}
