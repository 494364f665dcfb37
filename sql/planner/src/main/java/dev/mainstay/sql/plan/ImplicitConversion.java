package dev.mainstay.sql.plan;

import dev.mainstay.sql.function.BuiltInCasts;
import dev.mainstay.sql.kind.CastMethod;
import dev.mainstay.sql.query.Expr;
import java.util.List;

/// Converts a value to another type where the analyzer left that to the planner, as for the
/// operands of a set operation. In PostgreSQL `generate_setop_tlist` does this.
public final class ImplicitConversion {

    private ImplicitConversion() {}

    public static Expr convert(Expr value, int type, int typmod) {
        if (value.type() == type) {
            return value;
        }
        if (value instanceof Expr.Const known && known.value() == null) {
            return new Expr.Const(type, typmod, null, 0);
        }
        var cast = BuiltInCasts.of(value.type(), type);
        if (cast != null && cast.method() == CastMethod.FUNCTION) {
            return new Expr.FunctionCall(
                    cast.function(), type, typmod, Expr.Form.IMPLICIT_CAST, List.of(value), 0);
        }
        return cast != null && cast.method() == CastMethod.INOUT
                ? new Expr.CoerceViaText(value, type, typmod, Expr.Form.IMPLICIT_CAST, 0)
                : new Expr.Relabel(value, type, typmod, Expr.Form.IMPLICIT_CAST, 0);
    }
}
