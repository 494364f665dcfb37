package dev.mainstay.sql.analyze;

import dev.mainstay.sql.ast.Expression.Indirection.AIndices;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.type.Oids;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Analyzes the subscript of an `hstore`, which is one key.
final class HstoreSubscriptAnalyzer {

    private HstoreSubscriptAnalyzer() {}

    static Expr of(QueryScope scope, Expr container, List<AIndices> indices, @Nullable Expr value) {
        var written = indices.getFirst().uidx();
        if (indices.size() > 1 || indices.getFirst().isSlice() || written == null) {
            throw SqlErrors.notSupported("hstore allows only one subscript");
        }
        var given = ExpressionAnalyzer.analyze(scope, written);
        var key =
                scope.analysis.coercions.toTarget(given, Oids.TEXT, -1, CoercionMode.assignment(0));
        if (key == null) {
            throw SqlErrors.typeMismatch("hstore subscript must have type text")
                    .at(ExprLocations.of(given));
        }
        return new Expr.Subscript(
                container,
                List.of(key),
                List.of(),
                false,
                value,
                value == null ? Oids.TEXT : Oids.HSTORE,
                -1,
                ExprLocations.of(container));
    }
}
