package dev.mainstay.sql.analyze;

import dev.mainstay.sql.analyze.CoercionPath.Context;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.Expr.Form;

/// On whose wish an expression is converted, how that is shown, and where it was written.
record CoercionMode(Context context, Form form, int location) {

    static final CoercionMode IMPLICIT = new CoercionMode(Context.IMPLICIT, Form.IMPLICIT_CAST, 0);

    static CoercionMode assignment(int location) {
        return new CoercionMode(Context.ASSIGNMENT, Form.IMPLICIT_CAST, location);
    }

    static CoercionMode explicit(int location) {
        return new CoercionMode(Context.EXPLICIT, Form.EXPLICIT_CAST, location);
    }

    /// The same as an inner step.
    CoercionMode hidden() {
        return new CoercionMode(context, Form.IMPLICIT_CAST, location);
    }

    /// Where an error about converting `expression` points.
    int place(Expr expression) {
        return location > 0 ? location : ExprLocations.of(expression);
    }
}
