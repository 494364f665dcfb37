package dev.mainstay.sql.deparse;

import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.Expr.Form;
import org.jspecify.annotations.Nullable;

/// A uniform view of all nodes that are casts: by a function, a relabeling, or text.
///
/// @param typmod the typmod of the result, or -1
record CastNode(Expr argument, int type, int typmod, boolean isImplicit) {

    /// Returns the expression as a cast, or null if it is none.
    static @Nullable CastNode of(Expr expression) {
        return switch (expression) {
            case Expr.FunctionCall e
                    when e.form() == Form.EXPLICIT_CAST || e.form() == Form.IMPLICIT_CAST ->
                    of(e.arguments().getFirst(), e, e.form());
            case Expr.Relabel e -> of(e.argument(), e, e.form());
            case Expr.CoerceViaText e -> of(e.argument(), e, e.form());
            case Expr.CoerceArray e -> of(e.argument(), e, e.form());
            case Expr.CoerceToDomain e -> of(e.argument(), e, e.form());
            default -> null;
        };
    }

    private static CastNode of(Expr argument, Expr cast, Form form) {
        return new CastNode(argument, cast.type(), cast.typmod(), form == Form.IMPLICIT_CAST);
    }

    static Expr withoutImplicit(Expr expression) {
        var at = expression;
        for (var cast = of(at); cast != null && cast.isImplicit; cast = of(at)) {
            at = cast.argument;
        }
        return at;
    }

    /// Returns whether the implicit casts at the top of an expression, or of its fields, may fail
    /// with "value too long".
    static boolean mayRejectLength(Expr expression) {
        if (expression instanceof Expr.Row row) {
            return row.fields().stream().anyMatch(CastNode::mayRejectLength);
        }
        var cast = of(expression);
        if (cast == null || !cast.isImplicit) {
            return false;
        }
        return (expression instanceof Expr.FunctionCall call && cast.checksLength(call))
                || (expression instanceof Expr.CoerceArray array
                        && mayRejectLength(array.element()))
                || mayRejectLength(cast.argument);
    }

    private boolean checksLength(Expr.FunctionCall call) {
        // The third argument of a length cast says whether the cast is explicit.
        if (call.arguments().size() < 3
                || !(call.arguments().getLast() instanceof Expr.Const isExplicit)
                || Boolean.TRUE.equals(isExplicit.value())) {
            return false;
        }
        return !(argument instanceof Expr.Const known
                && (known.value() == null
                        || (known.value() instanceof String text
                                && text.length() <= typmod - Integer.BYTES)));
    }
}
