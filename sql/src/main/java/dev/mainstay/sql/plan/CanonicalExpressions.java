package dev.mainstay.sql.plan;

import dev.mainstay.sql.query.Expr;

/// Expressions without their place in the statement's text, and without the difference between
/// casts that were written and those that were not, so that those which do the same are equal.
final class CanonicalExpressions {

    private CanonicalExpressions() {}

    /// The same node at `location`; what is below it stays.
    static Expr at(int location, Expr expression) {
        if (expression.location() == location && !isWrittenCast(expression)) {
            return expression;
        }
        return switch (expression) {
            case Expr.Const e -> new Expr.Const(e.type(), e.typmod(), e.value(), location);
            case Expr.Param e ->
                    new Expr.Param(e.number(), e.isExecution(), e.type(), e.typmod(), location);
            case Expr.FunctionCall e ->
                    new Expr.FunctionCall(
                            e.function(),
                            e.type(),
                            e.typmod(),
                            e.returnsSet(),
                            e.isVariadic(),
                            e.isVolatile(),
                            isWritten(e) ? Expr.Form.CALL : e.form(),
                            e.arguments(),
                            location);
            case Expr.OperatorCall e ->
                    new Expr.OperatorCall(
                            e.kind(),
                            e.operator(),
                            e.function(),
                            e.type(),
                            e.arguments(),
                            location);
            case Expr.ScalarArrayCall e ->
                    new Expr.ScalarArrayCall(
                            e.operator(), e.function(), e.isAll(), e.scalar(), e.array(), location);
            case Expr.Bool e -> new Expr.Bool(e.kind(), e.arguments(), location);
            case Expr.AggregateCall e ->
                    new Expr.AggregateCall(
                            e.function(),
                            e.type(),
                            e.direct(),
                            e.arguments(),
                            e.order(),
                            e.isDistinct(),
                            e.filter(),
                            e.isStar(),
                            e.isVariadic(),
                            e.levelsUp(),
                            location);
            case Expr.Grouping e -> new Expr.Grouping(e.arguments(), e.levelsUp(), location);
            case Expr.WindowCall e ->
                    new Expr.WindowCall(
                            e.function(),
                            e.type(),
                            e.arguments(),
                            e.filter(),
                            e.isStar(),
                            e.isAggregate(),
                            e.window(),
                            location);
            default -> form(location, expression);
        };
    }

    private static boolean isWrittenCast(Expr expression) {
        return switch (expression) {
            case Expr.FunctionCall e -> isWritten(e);
            case Expr.Relabel e -> e.form() != Expr.Form.IMPLICIT_CAST;
            case Expr.CoerceViaText e -> e.form() != Expr.Form.IMPLICIT_CAST;
            case Expr.CoerceArray e -> e.form() != Expr.Form.IMPLICIT_CAST;
            case Expr.CoerceToDomain e -> e.form() != Expr.Form.IMPLICIT_CAST;
            default -> false;
        };
    }

    private static boolean isWritten(Expr.FunctionCall call) {
        return call.form() == Expr.Form.EXPLICIT_CAST || call.form() == Expr.Form.IMPLICIT_CAST;
    }

    private static Expr form(int location, Expr expression) {
        return switch (expression) {
            case Expr.Case e ->
                    new Expr.Case(e.operand(), e.whens(), e.otherwise(), e.type(), location);
            case Expr.Coalesce e -> new Expr.Coalesce(e.type(), e.arguments(), location);
            case Expr.MinMax e ->
                    new Expr.MinMax(e.isGreatest(), e.type(), e.arguments(), location);
            case Expr.NullTest e -> new Expr.NullTest(e.argument(), e.isNot(), e.isRow(), location);
            case Expr.BooleanTest e ->
                    new Expr.BooleanTest(e.argument(), e.value(), e.isNot(), location);
            case Expr.ArrayOf e ->
                    new Expr.ArrayOf(
                            e.type(), e.elementType(), e.isNested(), e.elements(), location);
            case Expr.Row e -> new Expr.Row(e.type(), e.fields(), e.names(), location);
            case Expr.Subscript e ->
                    new Expr.Subscript(
                            e.container(),
                            e.upper(),
                            e.lower(),
                            e.isSlice(),
                            e.value(),
                            e.type(),
                            e.typmod(),
                            location);
            case Expr.Field e ->
                    new Expr.Field(e.row(), e.attribute(), e.type(), e.typmod(), location);
            case Expr.Relabel e ->
                    new Expr.Relabel(
                            e.argument(), e.type(), e.typmod(), Expr.Form.IMPLICIT_CAST, location);
            case Expr.CoerceViaText e ->
                    new Expr.CoerceViaText(
                            e.argument(), e.type(), e.typmod(), Expr.Form.IMPLICIT_CAST, location);
            case Expr.CoerceArray e ->
                    new Expr.CoerceArray(
                            e.argument(),
                            e.element(),
                            e.type(),
                            e.typmod(),
                            Expr.Form.IMPLICIT_CAST,
                            location);
            case Expr.CoerceToDomain e ->
                    new Expr.CoerceToDomain(
                            e.argument(), e.type(), e.typmod(), Expr.Form.IMPLICIT_CAST, location);
            case Expr.Collate e -> new Expr.Collate(e.argument(), e.collation(), location);
            case Expr.SqlValue e -> new Expr.SqlValue(e.name(), e.type(), e.typmod(), location);
            default -> expression;
        };
    }
}
