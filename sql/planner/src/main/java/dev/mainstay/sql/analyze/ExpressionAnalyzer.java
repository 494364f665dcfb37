package dev.mainstay.sql.analyze;

import dev.mainstay.sql.ast.Expression;
import dev.mainstay.sql.ast.Expression.AConst;
import dev.mainstay.sql.ast.Expression.AExpr;
import dev.mainstay.sql.ast.Expression.SqlValueFunction;
import dev.mainstay.sql.error.Interrupts;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.type.Nesting;
import dev.mainstay.sql.type.Oids;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/// Analyzes expressions: dispatches on the kind of node, and leaves the larger kinds to other
/// classes. PostgreSQL: `transformExpr`.
final class ExpressionAnalyzer {

    private static final int MAX_ROW_ENTRIES = 1_664;

    private ExpressionAnalyzer() {}

    /// Analyzes a whole expression in the clause `kind`.
    static Expr analyze(QueryScope scope, Expression expression, ExpressionKind kind) {
        var outer = scope.kind;
        scope.kind = kind;
        try {
            return analyze(scope, expression);
        } finally {
            scope.kind = outer;
        }
    }

    /// Analyzes an expression in the scope's current clause.
    static Expr analyze(QueryScope scope, Expression expression) {
        Interrupts.check();
        var analysis = scope.analysis;
        analysis.expressionDepth++;
        try {
            if (!analysis.isStoredText()) {
                Nesting.EXPRESSION.check(analysis.expressionDepth);
            }
            return dispatch(scope, expression);
        } finally {
            analysis.expressionDepth--;
        }
    }

    private static Expr dispatch(QueryScope scope, Expression expression) {
        int location = expression.location() + 1;
        return switch (expression) {
            case AConst(var value, _) -> scope.analysis.literals.of(value, location);
            case Expression.ColumnRef reference -> ColumnReferences.analyze(scope, reference);
            case Expression.ParamRef(int number, _) ->
                    VariableReferences.parameter(scope, number, location);
            case AExpr operation -> ComparisonAnalyzer.analyze(scope, operation);
            case Expression.TypeCast cast -> ArrayAndFieldAnalyzer.cast(scope, cast);
            case Expression.CollateClause collate -> collate(scope, collate);
            case Expression.FuncCall call -> FunctionCallAnalyzer.analyze(scope, call);
            case Expression.BoolExpr bool -> bool(scope, bool);
            case Expression.SubLink link -> SubLinkAnalyzer.analyze(scope, link);
            case Expression.CaseExpr choice -> ConditionalAnalyzer.analyze(scope, choice);
            case Expression.CoalesceExpr coalesce -> ConditionalAnalyzer.analyze(scope, coalesce);
            case Expression.MinMaxExpr minMax -> ConditionalAnalyzer.analyze(scope, minMax);
            case Expression.SqlJson json -> SqlJsonAnalyzer.analyze(scope, json);
            case Expression.NullTest test -> nullTest(scope, test);
            case Expression.BooleanTest test -> booleanTest(scope, test);
            case Expression.AArrayExpr array -> ArrayAndFieldAnalyzer.array(scope, array);
            case Expression.RowExpr row -> row(scope, row);
            case Expression.AIndirection indirection ->
                    ArrayAndFieldAnalyzer.indirection(scope, indirection);
            case SqlValueFunction value -> sqlValue(value);
            case Expression.GroupingFunc grouping -> AggregateAnalyzer.grouping(scope, grouping);
            case Expression.SetToDefault _ ->
                    throw syntaxError("DEFAULT is not allowed in this context", location);
            case Expression.CurrentOfExpr _,
                    Expression.NamedArgExpr _,
                    Expression.ExprList _,
                    Expression.GroupingSet _ ->
                    throw syntaxError("syntax error", location);
            case Expression.MultiAssignRef _ ->
                    throw SqlErrors.notSupported(
                                    "source for a multiple-column UPDATE item must be a sub-SELECT"
                                            + " or ROW() expression")
                            .at(location);
            case Expression.XmlExpr _ -> throw SqlException.unsupported("XML").at(location);
        };
    }

    private static SqlException syntaxError(String message, int location) {
        return SqlErrors.syntax(message).at(location);
    }

    static List<Expr> analyze(QueryScope scope, List<Expression> expressions) {
        var analyzed = new ArrayList<Expr>(expressions.size());
        for (var expression : expressions) {
            analyzed.add(analyze(scope, expression));
        }
        return analyzed;
    }

    /// Analyzes a condition, and coerces it to boolean. `construct`, such as WHERE, appears in
    /// errors.
    static Expr condition(
            QueryScope scope, Expression expression, ExpressionKind kind, String construct) {
        return scope.analysis.coercions.toBoolean(analyze(scope, expression, kind), construct);
    }

    private static Expr bool(QueryScope scope, Expression.BoolExpr bool) {
        var kind = Expr.BoolKind.valueOf(bool.boolop().name());
        var arguments = new ArrayList<Expr>(bool.args().size());
        for (var argument : bool.args()) {
            arguments.add(
                    scope.analysis.coercions.toBoolean(analyze(scope, argument), kind.name()));
        }
        return new Expr.Bool(kind, arguments, bool.location() + 1);
    }

    private static Expr nullTest(QueryScope scope, Expression.NullTest test) {
        var argument = analyze(scope, test.arg());
        int type = argument.type();
        boolean isRow = type == Oids.RECORD || scope.analysis.types.isComposite(type);
        return new Expr.NullTest(argument, test.isNot(), isRow, test.location() + 1);
    }

    private static Expr booleanTest(QueryScope scope, Expression.BooleanTest test) {
        var name = "IS " + test.booltesttype().name().substring(3).replace('_', ' ');
        var argument = scope.analysis.coercions.toBoolean(analyze(scope, test.arg()), name);
        Boolean value =
                switch (test.booltesttype()) {
                    case IS_TRUE, IS_NOT_TRUE -> Boolean.TRUE;
                    case IS_FALSE, IS_NOT_FALSE -> Boolean.FALSE;
                    case IS_UNKNOWN, IS_NOT_UNKNOWN -> null;
                };
        boolean isNot = name.startsWith("IS NOT");
        return new Expr.BooleanTest(argument, value, isNot, test.location() + 1);
    }

    private static Expr row(QueryScope scope, Expression.RowExpr row) {
        var fields = TargetListAnalyzer.expand(scope, row.args());
        if (fields.size() > MAX_ROW_ENTRIES) {
            throw new SqlException(
                            SqlState.TOO_MANY_COLUMNS,
                            "ROW expressions can have at most " + MAX_ROW_ENTRIES + " entries")
                    .at(row.location() + 1);
        }
        var names = new ArrayList<String>(fields.size());
        for (int i = 1; i <= fields.size(); i++) {
            names.add("f" + i);
        }
        return new Expr.Row(Oids.RECORD, fields, names, row.location() + 1);
    }

    private static Expr collate(QueryScope scope, Expression.CollateClause collate) {
        int location = collate.location() + 1;
        var operand = collate.arg();
        if (operand == null) {
            throw syntaxError("syntax error", location);
        }
        var argument = analyze(scope, operand);
        int oid = Collations.find(scope.analysis, collate, argument.type());
        return new Expr.Collate(argument, oid, null, location);
    }

    private static Expr sqlValue(SqlValueFunction value) {
        int type =
                switch (value.op()) {
                    case CURRENT_DATE -> Oids.DATE;
                    case CURRENT_TIME, CURRENT_TIME_N -> Oids.TIMETZ;
                    case CURRENT_TIMESTAMP, CURRENT_TIMESTAMP_N -> Oids.TIMESTAMPTZ;
                    case LOCALTIME, LOCALTIME_N -> Oids.TIME;
                    case LOCALTIMESTAMP, LOCALTIMESTAMP_N -> Oids.TIMESTAMP;
                    case CURRENT_ROLE,
                            CURRENT_USER,
                            USER,
                            SESSION_USER,
                            CURRENT_CATALOG,
                            CURRENT_SCHEMA ->
                            Oids.NAME;
                };
        int typmod = Math.min(value.typmod(), 6);
        return new Expr.SqlValue(sqlName(value), type, typmod, value.location() + 1);
    }

    static String sqlName(SqlValueFunction value) {
        var name = value.op().name().toLowerCase(Locale.ROOT);
        return name.endsWith("_n") ? name.substring(0, name.length() - 2) : name;
    }
}
