package dev.mainstay.sql.analyze;

import dev.mainstay.sql.ast.Expression;
import dev.mainstay.sql.ast.TableRef;
import dev.mainstay.sql.catalog.CatalogKeys;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.function.Procedure;
import dev.mainstay.sql.memory.BoundedCache;
import dev.mainstay.sql.parse.Parser;
import dev.mainstay.sql.query.CanonicalExpressions;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.Query;
import dev.mainstay.sql.type.Oids;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Analyzes the expressions that the catalog stores as SQL: defaults, checks, index expressions,
/// generated columns and trigger conditions.
final class StoredExpressionAnalyzer {

    private static final long CACHED_BYTES_MAX = 2 << 20;

    /// The parsed defaults of parameters, by their text.
    private static final BoundedCache<String, Expression> DEFAULTS =
            new BoundedCache<>(CACHED_BYTES_MAX);

    private StoredExpressionAnalyzer() {}

    /// Analyzes the default of a function's parameter, whose index counts from 0.
    static Expr defaultOf(AnalysisState analysis, Procedure procedure, int parameter) {
        int first = procedure.argumentTypes().size() - procedure.defaults().size();
        var text = procedure.defaults().get(parameter - first);
        var parsed = DEFAULTS.get(text);
        if (parsed == null) {
            parsed = Parser.parseExpression(text);
            DEFAULTS.put(text, parsed);
        }
        var value =
                ExpressionAnalyzer.analyze(new QueryScope(analysis.ofStoredText(), null), parsed);
        int type = procedure.argumentTypes().get(parameter);
        // The defaults of built-in functions need no coercion.
        boolean isOwn = CatalogKeys.isBuiltIn(procedure.oid());
        var fitted =
                isOwn || value.type() == type || value.type() == Oids.UNKNOWN
                        ? null
                        : analysis.coercions.toTarget(
                                withLostCast(analysis, value, type),
                                type,
                                -1,
                                CoercionMode.assignment(0));
        return CanonicalExpressions.strip(fitted == null ? value : fitted);
    }

    /// Analyzes stored SQL into canonical form.
    ///
    /// @param relation the table whose columns the expression may use, as range table entry 1
    /// @param type the type to coerce the value to, as in an assignment, or 0
    static Expr expression(
            AnalysisState analysis,
            @Nullable Relation relation,
            String text,
            ExpressionKind kind,
            int type,
            int typmod) {
        return CanonicalExpressions.strip(
                asWritten(analysis.ofStoredText(), relation, text, kind, type, typmod));
    }

    /// Analyzes stored SQL, and keeps how its casts and calls were written.
    static Expr asWritten(
            AnalysisState stored,
            @Nullable Relation relation,
            String text,
            ExpressionKind kind,
            int type,
            int typmod) {
        var value = expression(stored, relation, Parser.parseExpression(text), kind, 0, -1);
        return assigned(stored, withLostCast(stored, value, type), type, typmod);
    }

    /// Restores the cast that released builds left out of stored SQL if it went to the column's own
    /// type without its length, as in `price numeric(9,3) DEFAULT x::text::numeric`.
    private static Expr withLostCast(AnalysisState analysis, Expr value, int type) {
        if (type == 0
                || analysis.coercions.canCoerce(
                        value.type(), type, CoercionPath.Context.ASSIGNMENT)) {
            return value;
        }
        var cast =
                analysis.coercions.toTarget(
                        value, analysis.types.base(type), -1, CoercionMode.explicit(0));
        return cast == null ? value : cast;
    }

    static Expr domainCheck(AnalysisState analysis, String text, int type, int typmod) {
        var scope = new QueryScope(analysis.ofStoredText(), null);
        scope.domainValue = new Expr.CaseValue(type, typmod, true);
        return ExpressionAnalyzer.analyze(
                scope, Parser.parseExpression(text), ExpressionKind.CHECK);
    }

    /// Analyzes a trigger's WHEN condition. `old` is range table entry 1, and `new` is entry 2.
    static Expr triggerCondition(AnalysisState analysis, Relation relation, Expression written) {
        var scope = new QueryScope(analysis, null);
        for (var name : new String[] {"old", "new"}) {
            var alias = new TableRef.Alias(name, List.of());
            scope.namespace.add(RangeTable.table(scope, relation, false, alias, true));
        }
        var condition = ExpressionAnalyzer.analyze(scope, written, ExpressionKind.TRIGGER_WHEN);
        return analysis.coercions.toBoolean(condition, "WHEN");
    }

    static Query policyCondition(AnalysisState analysis, Relation table, Expression written) {
        var scope = new QueryScope(analysis, null);
        scope.namespace.add(RangeTable.table(scope, table, false, null, false));
        scope.query.where =
                ExpressionAnalyzer.condition(scope, written, ExpressionKind.POLICY, "POLICY");
        return scope.query;
    }

    /// Analyzes a parsed expression, and keeps its locations.
    static Expr expression(
            AnalysisState analysis,
            @Nullable Relation relation,
            Expression written,
            ExpressionKind kind,
            int type,
            int typmod) {
        var scope = new QueryScope(analysis, null);
        if (relation != null) {
            scope.namespace.add(RangeTable.table(scope, relation, false, null, true));
        }
        return assigned(analysis, ExpressionAnalyzer.analyze(scope, written, kind), type, typmod);
    }

    private static Expr assigned(AnalysisState analysis, Expr expression, int type, int typmod) {
        if (type == 0) {
            return expression;
        }
        var fitted =
                analysis.coercions.toTarget(expression, type, typmod, CoercionMode.assignment(0));
        if (fitted == null) {
            throw analysis.coercions
                    .cannotCast(expression.type(), type)
                    .at(ExprLocations.of(expression));
        }
        return fitted;
    }
}
