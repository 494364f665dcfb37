package dev.mainstay.sql.analyze;

import dev.mainstay.sql.analyze.CoercionPath.Context;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.type.Oids;
import java.util.ArrayList;
import java.util.List;

/// Chooses the common type of the inputs of CASE, UNION, VALUES, ARRAY and similar constructs.
/// PostgreSQL: `select_common_type`.
final class CommonType {

    private final TypeCatalog types;
    private final Coercions coercions;

    CommonType(AnalysisState analysis) {
        this.types = analysis.types;
        this.coercions = analysis.coercions;
    }

    /// Returns the common type. Throws 42804 if there is none, naming `construct`, such as `CASE`.
    int of(List<Expr> expressions, String construct) {
        int first = expressions.getFirst().type();
        if (first != Oids.UNKNOWN && expressions.stream().allMatch(e -> e.type() == first)) {
            return first;
        }
        int found = types.base(first);
        for (int i = 1; i < expressions.size(); i++) {
            int next = types.base(expressions.get(i).type());
            if (!areOfOneCategory(found, next)) {
                throw SqlErrors.typeMismatch(
                                "%s types %s and %s cannot be matched"
                                        .formatted(construct, types.name(found), types.name(next)))
                        .at(ExprLocations.of(expressions.get(i)));
            }
            found = better(found, next);
        }
        return found == Oids.UNKNOWN ? Oids.TEXT : found;
    }

    /// Returns the common type of a list of types, or 0.
    int ofTypes(List<Integer> list) {
        int first = list.getFirst();
        if (first != Oids.UNKNOWN && list.stream().allMatch(type -> type == first)) {
            return first;
        }
        int found = types.base(first);
        for (int i = 1; i < list.size(); i++) {
            int next = types.base(list.get(i));
            if (!areOfOneCategory(found, next)) {
                return 0;
            }
            found = better(found, next);
        }
        return found == Oids.UNKNOWN ? Oids.TEXT : found;
    }

    private boolean areOfOneCategory(int a, int b) {
        return a == b
                || a == Oids.UNKNOWN
                || b == Oids.UNKNOWN
                || types.category(a) == types.category(b);
    }

    /// Prefers `next` if `found` is not a preferred type and converts implicitly to `next`, but not
    /// back.
    private int better(int found, int next) {
        if (next == Oids.UNKNOWN || next == found) {
            return found;
        }
        if (found == Oids.UNKNOWN) {
            return next;
        }
        return !types.type(found).isPreferred()
                        && coercions.canCoerce(found, next, Context.IMPLICIT)
                        && !coercions.canCoerce(next, found, Context.IMPLICIT)
                ? next
                : found;
    }

    /// Coerces an expression to the type that [#of] has chosen.
    Expr coerce(Expr expression, int type, String construct) {
        if (expression.type() == type) {
            return expression;
        }
        if (!coercions.canCoerce(expression.type(), type, Context.IMPLICIT)) {
            throw new SqlException(
                            SqlState.CANNOT_COERCE,
                            "%s could not convert type %s to %s"
                                    .formatted(
                                            construct,
                                            types.name(expression.type()),
                                            types.name(type)))
                    .at(ExprLocations.of(expression));
        }
        return coercions.toType(expression, type, -1, CoercionMode.IMPLICIT);
    }

    List<Expr> coerce(List<Expr> expressions, int type, String construct) {
        var coerced = new ArrayList<Expr>(expressions.size());
        for (var expression : expressions) {
            coerced.add(coerce(expression, type, construct));
        }
        return coerced;
    }
}
