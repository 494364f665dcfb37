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
}
