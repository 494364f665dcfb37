package dev.mainstay.sql.analyze;

import dev.mainstay.sql.ast.Expression;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.type.Oids;
import java.util.ArrayList;
import java.util.List;

/// Analyzes CASE, COALESCE, GREATEST and LEAST, which choose among values of a common type.
final class ConditionalAnalyzer {

    private ConditionalAnalyzer() {}

    static Expr analyze(QueryScope scope, Expression.CaseExpr choice) {
        var analysis = scope.analysis;
        int location = choice.location() + 1;
        Expr operand = null;
        if (choice.arg() != null) {
            operand = ExpressionAnalyzer.analyze(scope, choice.arg());
            if (operand.type() == Oids.UNKNOWN) {
                operand = analysis.commonType.coerce(operand, Oids.TEXT, "CASE");
            }
        }
        var conditions = new ArrayList<Expr>();
        var results = new ArrayList<Expr>();
        for (var when : choice.args()) {
            var condition = ExpressionAnalyzer.analyze(scope, when.expr());
            if (operand != null) {
                var value = new Expr.CaseValue(operand.type(), operand.typmod());
                condition =
                        analysis.operators
                                .implied()
                                .call(List.of("="), value, condition, when.location() + 1);
            }
            conditions.add(analysis.coercions.toBoolean(condition, "CASE/WHEN"));
            results.add(ExpressionAnalyzer.analyze(scope, when.result()));
        }
        // ELSE comes first in the choice of the type, as in PostgreSQL.
        results.addFirst(
                choice.defresult() == null
                        ? new Expr.Const(Oids.UNKNOWN, -1, null, 0)
                        : ExpressionAnalyzer.analyze(scope, choice.defresult()));
        int type = analysis.commonType.of(results, "CASE");
        var coerced = analysis.commonType.coerce(results, type, "CASE");
        var whens = new ArrayList<Expr.When>();
        for (int i = 0; i < conditions.size(); i++) {
            whens.add(new Expr.When(conditions.get(i), coerced.get(i + 1)));
        }
        var result = new Expr.Case(operand, whens, coerced.getFirst(), type, location);
        checkSets(result, "CASE");
        return result;
    }

    static Expr analyze(QueryScope scope, Expression.CoalesceExpr coalesce) {
        int location = coalesce.location() + 1;
        var arguments = common(scope, coalesce.args(), "COALESCE");
        var result = new Expr.Coalesce(arguments.getFirst().type(), arguments, location);
        checkSets(result, "COALESCE");
        return result;
    }

    static Expr analyze(QueryScope scope, Expression.MinMaxExpr minMax) {
        var name = minMax.isGreatest() ? "GREATEST" : "LEAST";
        var arguments = common(scope, minMax.args(), name);
        int type = arguments.getFirst().type();
        int location = minMax.location() + 1;
        SortOperators.checkOrdered(scope.analysis, type);
        return new Expr.MinMax(minMax.isGreatest(), type, arguments, location);
    }

    private static List<Expr> common(QueryScope scope, List<Expression> expressions, String name) {
        var analyzed = ExpressionAnalyzer.analyze(scope, expressions);
        var common = scope.analysis.commonType;
        return common.coerce(analyzed, common.of(analyzed, name), name);
    }

    private static void checkSets(Expr expression, String construct) {
        int location = SetReturningCalls.firstLocation(expression);
        if (location >= 0) {
            throw SqlErrors.notSupported("set-returning functions are not allowed in " + construct)
                    .withHint(
                            "You might be able to move the set-returning function into a LATERAL"
                                    + " FROM item.")
                    .at(location);
        }
    }
}
