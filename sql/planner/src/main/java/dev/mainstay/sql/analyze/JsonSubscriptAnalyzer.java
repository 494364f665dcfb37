package dev.mainstay.sql.analyze;

import dev.mainstay.sql.analyze.CoercionPath.Context;
import dev.mainstay.sql.ast.Expression.Indirection.AIndices;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.type.Oids;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Analyzes subscripts of jsonb: text for object keys, integers for array indexes.
final class JsonSubscriptAnalyzer {

    private JsonSubscriptAnalyzer() {}

    static Expr of(
            QueryScope scope,
            Expr container,
            List<AIndices> indices,
            boolean isSlice,
            @Nullable Expr value) {
        var keys = new ArrayList<@Nullable Expr>();
        for (var index : indices) {
            var written = index.uidx() == null ? index.lidx() : index.uidx();
            if (isSlice || written == null) {
                var bound = written == null ? null : ExpressionAnalyzer.analyze(scope, written);
                throw SqlErrors.typeMismatch("jsonb subscript does not support slices")
                        .at(ExprLocations.of(bound));
            }
            keys.add(key(scope, ExpressionAnalyzer.analyze(scope, written)));
        }
        return new Expr.Subscript(
                container,
                keys,
                List.of(),
                false,
                value,
                Oids.JSONB,
                -1,
                ExprLocations.of(container));
    }

    private static Expr key(QueryScope scope, Expr key) {
        var coercions = scope.analysis.coercions;
        int target = Oids.TEXT;
        if (key.type() != Oids.UNKNOWN) {
            boolean isInteger = coercions.canCoerce(key.type(), Oids.INT4, Context.IMPLICIT);
            boolean isText = coercions.canCoerce(key.type(), Oids.TEXT, Context.IMPLICIT);
            if (isInteger == isText) {
                throw SqlErrors.typeMismatch(
                                "subscript type "
                                        + scope.analysis.types.name(key.type())
                                        + " is not supported")
                        .withHint(
                                "jsonb subscript must be coercible to "
                                        + (isText ? "only one type" : "either")
                                        + (isText ? ", integer or text." : " integer or text."))
                        .at(ExprLocations.of(key));
            }
            target = isInteger ? Oids.INT4 : Oids.TEXT;
        }
        return coercions.toType(key, target, -1, CoercionMode.IMPLICIT);
    }
}
