package dev.mainstay.sql.analyze;

import dev.mainstay.sql.ast.Expression;
import dev.mainstay.sql.ast.Expression.AConst;
import dev.mainstay.sql.ast.Expression.AExpr;
import dev.mainstay.sql.ast.Expression.AExprKind;
import dev.mainstay.sql.ast.Expression.BoolExprType;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.Expr.BoolKind;
import dev.mainstay.sql.query.ExprTree;
import dev.mainstay.sql.query.OperatorForm;
import dev.mainstay.sql.type.Oids;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Analyzes operators, and the constructs that parse like them: IN, BETWEEN, IS DISTINCT FROM and
/// NULLIF.
final class ComparisonAnalyzer {

    private ComparisonAnalyzer() {}

    static Expr analyze(QueryScope scope, AExpr operation) {
        int location = operation.location() + 1;
        var operations = scope.analysis.operators;
        return switch (operation.kind()) {
            case OP, LIKE, ILIKE, SIMILAR -> operator(scope, operation, location);
            case OP_ANY, OP_ALL ->
                    operations.callOnArray(
                            operation.name(),
                            operation.kind() == AExprKind.OP_ALL,
                            left(scope, operation),
                            ExpressionAnalyzer.analyze(scope, operation.rexpr()),
                            location);
            case DISTINCT, NOT_DISTINCT -> distinct(scope, operation, location);
            case NULLIF -> nullIf(scope, operation, location);
            case IN -> in(scope, operation, location);
            case BETWEEN, NOT_BETWEEN, BETWEEN_SYM, NOT_BETWEEN_SYM ->
                    ExpressionAnalyzer.analyze(scope, between(operation));
        };
    }

    private static Expr left(QueryScope scope, AExpr operation) {
        var left = operation.lexpr();
        if (left == null) {
            throw new AssertionError(operation.kind());
        }
        return ExpressionAnalyzer.analyze(scope, left);
    }

    private static Expr operator(QueryScope scope, AExpr operation, int location) {
        var left = operation.lexpr();
        var right = operation.rexpr();
        if (left instanceof Expression.RowExpr
                && right instanceof Expression.SubLink link
                && link.subLinkType() == Expression.SubLinkType.EXPR) {
            return SubLinkAnalyzer.compareRow(scope, left, operation.name(), link, location);
        }
        if (left == null) {
            return scope.analysis.operators.call(
                    operation.name(), null, ExpressionAnalyzer.analyze(scope, right), location);
        }
        var first = ExpressionAnalyzer.analyze(scope, left);
        var second = ExpressionAnalyzer.analyze(scope, right);
        return left instanceof Expression.RowExpr && right instanceof Expression.RowExpr
                ? RowComparisonAnalyzer.compare(
                        scope, operation.name(), fields(first), fields(second), location)
                : scope.analysis.operators.call(operation.name(), first, second, location);
    }

    static List<Expr> fields(Expr row) {
        return row instanceof Expr.Row r ? r.fields() : List.of(row);
    }

    private static boolean isNull(@Nullable Expression expression) {
        return expression instanceof AConst constant && constant.isNull();
    }

    private static Expr distinct(QueryScope scope, AExpr operation, int location) {
        boolean isNot = operation.kind() == AExprKind.NOT_DISTINCT;
        var left = operation.lexpr();
        if (isNull(operation.rexpr()) || isNull(left)) {
            // A comparison with a literal NULL becomes IS [NOT] NULL, but ignores the fields of a
            // row.
            var other = isNull(operation.rexpr()) && left != null ? left : operation.rexpr();
            return new Expr.NullTest(
                    ExpressionAnalyzer.analyze(scope, other),
                    !isNot,
                    false,
                    operation.location() + 1);
        }
        var first = left(scope, operation);
        var second = ExpressionAnalyzer.analyze(scope, operation.rexpr());
        var result =
                first instanceof Expr.Row a && second instanceof Expr.Row b
                        ? distinctRows(scope, operation, a.fields(), b.fields(), location)
                        : distinct(scope, impliedName(operation), first, second, location);
        return isNot ? new Expr.Bool(BoolKind.NOT, List.of(result), location) : result;
    }

    private static Expr distinct(
            QueryScope scope, List<String> name, Expr left, Expr right, int location) {
        var call =
                scope.analysis
                        .operators
                        .implied()
                        .call(OperatorForm.IS_DISTINCT_FROM, name, left, right, location);
        if (call.type() != Oids.BOOL) {
            throw mustYieldBoolean("IS DISTINCT FROM", location);
        }
        return call;
    }

    /// Stored SQL may have bound the name of the operator.
    private static List<String> impliedName(AExpr operation) {
        var name = operation.name();
        return name.isEmpty() ? List.of("=") : name;
    }

    private static SqlException mustYieldBoolean(String construct, int location) {
        return SqlErrors.typeMismatch(construct + " requires = operator to yield boolean")
                .at(location);
    }

    private static Expr distinctRows(
            QueryScope scope, AExpr operation, List<Expr> left, List<Expr> right, int location) {
        if (left.size() != right.size()) {
            throw RowComparisonAnalyzer.unequalLengths(location);
        }
        var pairs = new ArrayList<Expr>();
        for (int i = 0; i < left.size(); i++) {
            pairs.add(distinct(scope, impliedName(operation), left.get(i), right.get(i), location));
        }
        return switch (pairs.size()) {
            case 0 -> new Expr.Const(Oids.BOOL, -1, false, location);
            case 1 -> pairs.getFirst();
            default -> new Expr.Bool(BoolKind.OR, pairs, location);
        };
    }

    private static Expr nullIf(QueryScope scope, AExpr operation, int location) {
        var left = left(scope, operation);
        var right = ExpressionAnalyzer.analyze(scope, operation.rexpr());
        var name = impliedName(operation);
        var call =
                (Expr.OperatorCall)
                        scope.analysis
                                .operators
                                .implied()
                                .call(OperatorForm.NULLIF, name, left, right, location);
        if (call.type() != Oids.BOOL) {
            throw mustYieldBoolean("NULLIF", location);
        }
        return new Expr.OperatorCall(
                OperatorForm.NULLIF,
                call.operator(),
                call.function(),
                call.arguments().getFirst().type(),
                call.arguments(),
                location);
    }

    /// Analyzes IN. Items without columns become one `= ANY (array)` if they have a common type;
    /// other items become a chain of comparisons.
    private static Expr in(QueryScope scope, AExpr operation, int location) {
        boolean isNot = operation.name().getFirst().equals("<>");
        var left = left(scope, operation);
        var items =
                operation.rexpr() instanceof Expression.ExprList list
                        ? list.items()
                        : List.of(operation.rexpr());
        var constants = new ArrayList<Expr>();
        var others = new ArrayList<Expr>();
        for (var item : items) {
            var value = ExpressionAnalyzer.analyze(scope, item);
            boolean hasColumns =
                    ExprTree.contains(value, e -> e instanceof Expr.Var v && v.levelsUp() == 0);
            (hasColumns ? others : constants).add(value);
        }
        var comparisons = new ArrayList<Expr>();
        if (constants.size() > 1) {
            var array = array(scope, left, constants);
            if (array != null) {
                comparisons.add(
                        scope.analysis.operators.callOnArray(
                                operation.name(), isNot, left, array, location));
                constants.clear();
            }
        }
        // Compare one by one the items that did not go into the array.
        var rest = constants.isEmpty() ? others : new ArrayList<>(constants);
        if (!constants.isEmpty()) {
            rest.addAll(others);
        }
        for (var value : rest) {
            var comparison =
                    left instanceof Expr.Row a && value instanceof Expr.Row b
                            ? RowComparisonAnalyzer.compare(
                                    scope, operation.name(), a.fields(), b.fields(), location)
                            : scope.analysis.operators.call(
                                    operation.name(), left, value, location);
            comparisons.add(scope.analysis.coercions.toBoolean(comparison, "IN"));
        }
        return comparisons.size() == 1
                ? comparisons.getFirst()
                : new Expr.Bool(isNot ? BoolKind.AND : BoolKind.OR, comparisons, location);
    }

    private static @Nullable Expr array(QueryScope scope, Expr left, List<Expr> values) {
        var types = new ArrayList<Integer>();
        types.add(left.type());
        values.forEach(value -> types.add(value.type()));
        var common = scope.analysis.commonType;
        int type = common.ofTypes(types);
        if (type == 0 || type == Oids.RECORD || scope.analysis.types.arrayOf(type) == 0) {
            return null;
        }
        for (int each : types) {
            if (!scope.analysis.coercions.canCoerce(each, type, CoercionPath.Context.IMPLICIT)) {
                return null;
            }
        }
        return new Expr.ArrayOf(
                scope.analysis.types.arrayOf(type),
                type,
                false,
                common.coerce(values, type, "IN"),
                0);
    }

    private static Expression between(AExpr operation) {
        var value = operation.lexpr();
        if (value == null
                || !(operation.rexpr() instanceof Expression.ExprList list)
                || list.items().size() != 2) {
            throw new AssertionError(operation);
        }
        var low = list.items().getFirst();
        var high = list.items().get(1);
        int location = operation.location();
        return switch (operation.kind()) {
            case BETWEEN -> inside(value, low, high, location);
            case NOT_BETWEEN -> outside(value, low, high, location);
            case BETWEEN_SYM ->
                    new Expression.BoolExpr(
                            BoolExprType.OR,
                            List.of(
                                    inside(value, low, high, location),
                                    inside(value, high, low, location)),
                            location);
            default ->
                    new Expression.BoolExpr(
                            BoolExprType.AND,
                            List.of(
                                    outside(value, low, high, location),
                                    outside(value, high, low, location)),
                            location);
        };
    }

    private static Expression inside(
            Expression value, Expression low, Expression high, int location) {
        return new Expression.BoolExpr(
                BoolExprType.AND,
                List.of(compare(">=", value, low, location), compare("<=", value, high, location)),
                location);
    }

    private static Expression outside(
            Expression value, Expression low, Expression high, int location) {
        return new Expression.BoolExpr(
                BoolExprType.OR,
                List.of(compare("<", value, low, location), compare(">", value, high, location)),
                location);
    }

    private static Expression compare(
            String operator, Expression left, Expression right, int location) {
        return new AExpr(AExprKind.OP, List.of(operator), left, right, location);
    }
}
