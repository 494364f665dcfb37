package dev.mainstay.sql.analyze;

import dev.mainstay.sql.analyze.CoercionPath.Context;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.Expr.Form;

/// How to apply a cast: which casts are allowed, how the cast is deparsed, and where it was
/// written.
record CoercionMode(Context context, Form form, int location) {

    static final CoercionMode IMPLICIT = new CoercionMode(Context.IMPLICIT, Form.IMPLICIT_CAST, 0);

    static CoercionMode assignment(int location) {
        return new CoercionMode(Context.ASSIGNMENT, Form.IMPLICIT_CAST, location);
    }

    static CoercionMode explicit(int location) {
        return new CoercionMode(Context.EXPLICIT, Form.EXPLICIT_CAST, location);
    }

    /// Returns the mode for an inner step of this cast, which is deparsed as implicit.
    CoercionMode asImplicit() {
        return new CoercionMode(context, Form.IMPLICIT_CAST, location);
    }

    /// Returns the position for an error about converting `expression`.
    int errorPosition(Expr expression) {
        return location > 0 ? location : ExprLocations.of(expression);
    }
}
