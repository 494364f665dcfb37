package dev.mainstay.sql.analyze;

import dev.mainstay.sql.ast.Expression;
import dev.mainstay.sql.ast.Expression.Indirection;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.type.Oids;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Analyzes expressions in the bodies of routines.
final class RoutineExpressionAnalyzer {

    private RoutineExpressionAnalyzer() {}

    /// See [Analyzer#analyzeInRoutine].
    static @Nullable Expr analyze(
            AnalysisState analysis, Expression expression, int type, int typmod) {
        var value = analyze(analysis, expression);
        if (value == null || type != 0) {
            return value == null ? null : convert(analysis, value, type, typmod);
        }
        return value.type() == Oids.UNKNOWN
                ? TargetListAnalyzer.asText(new QueryScope(analysis, null), value)
                : value;
    }

    private static @Nullable Expr analyze(AnalysisState analysis, Expression expression) {
        var scope = new QueryScope(analysis, null);
        var value = ExpressionAnalyzer.analyze(scope, expression, ExpressionKind.SELECT_TARGET);
        var query = scope.query;
        boolean isQuery =
                query.hasSubLinks
                        || query.hasAggregates
                        || query.hasWindows
                        || query.hasSetReturning;
        return isQuery ? null : value;
    }

    /// See [Analyzer#conversion].
    static Expr convert(AnalysisState analysis, Expr value, int type, int typmod) {
        if (value.type() == type && typmod < 0) {
            return value;
        }
        var mode = CoercionMode.assignment(0);
        var fitted = analysis.coercions.toTarget(value, type, typmod, mode);
        if (fitted != null) {
            return fitted;
        }
        int base = analysis.types.base(type);
        var byText = new Expr.CoerceViaText(value, base, -1, mode.form(), 0);
        var whole = analysis.coercions.toTarget(byText, type, typmod, mode);
        return whole == null ? byText : whole;
    }

    /// See [Analyzer#analyzeUncoerced].
    static @Nullable Expr uncoerced(AnalysisState analysis, Expression expression) {
        return analyze(analysis, expression);
    }

    /// See [Analyzer#store].
    static Expr store(
            AnalysisState analysis,
            Expr container,
            String name,
            List<Indirection> steps,
            Expr value) {
        var scope = new QueryScope(analysis, null);
        var stored = AssignmentAnalyzer.store(scope, container, name, steps, value);
        if (scope.query.hasSubLinks) {
            throw SqlException.unsupported("a subquery in the subscript of an assignment");
        }
        return stored;
    }
}
