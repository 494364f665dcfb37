package dev.mainstay.sql.analyze;

import dev.mainstay.sql.error.Interrupts;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.ExprTree;
import dev.mainstay.sql.type.ValueIdentity;
import java.util.List;
import java.util.Objects;

/// Expressions without the places where they were written: to compare them, and for those that do
/// not stand in the statement's text.
final class LocationStripper {

    private LocationStripper() {}

    /// Whether two expressions say the same, wherever and in whatever form they were written.
    static boolean areEqual(Expr a, Expr b) {
        if (a instanceof Expr.Var x && b instanceof Expr.Var y) {
            return x.entry() == y.entry()
                    && x.attribute() == y.attribute()
                    && x.levelsUp() == y.levelsUp();
        }
        return mayBeEqual(a, b) && of(a).equals(of(QueryEquality.adopted(b, a)));
    }

    /// A number that is the same for expressions that [#areEqual].
    static int hash(Expr expression) {
        int[] hash = {
            switch (expression) {
                case Expr.Const e -> Objects.hashCode(e.value());
                case Expr.Var e -> e.entry() * 2053 + e.attribute();
                case Expr.OperatorCall e -> e.operator();
                case Expr.FunctionCall e -> e.function();
                default -> 0;
            }
        };
        ExprTree.each(expression, child -> hash[0] = 31 * hash[0] + hash(child));
        return hash[0];
    }

    /// Tells most different expressions apart without copying them.
    private static boolean mayBeEqual(Expr a, Expr b) {
        if (a instanceof Expr.Const x && b instanceof Expr.Const y) {
            return x.type() == y.type() && ValueIdentity.isSame(x.value(), y.value());
        }
        if (a instanceof Expr.Var x && b instanceof Expr.Var y) {
            return areEqual(x, y);
        }
        if (a instanceof Expr.OperatorCall x && b instanceof Expr.OperatorCall y) {
            return x.operator() == y.operator() && mayBeEqual(x.arguments(), y.arguments());
        }
        if (a instanceof Expr.FunctionCall x && b instanceof Expr.FunctionCall y) {
            return x.function() == y.function() && mayBeEqual(x.arguments(), y.arguments());
        }
        return a.getClass() == b.getClass();
    }

    private static boolean mayBeEqual(List<Expr> a, List<Expr> b) {
        if (a.size() != b.size()) {
            return false;
        }
        Interrupts.check();
        for (int i = 0; i < a.size(); i++) {
            if (!mayBeEqual(a.get(i), b.get(i))) {
                return false;
            }
        }
        return true;
    }

    /// What was written, where the expression was converted without being asked to.
    static Expr withoutCasts(Expr expression) {
        return switch (expression) {
            case Expr.FunctionCall e when e.form() == Expr.Form.IMPLICIT_CAST ->
                    withoutCasts(e.arguments().getFirst());
            case Expr.Relabel e when e.form() == Expr.Form.IMPLICIT_CAST ->
                    withoutCasts(e.argument());
            case Expr.CoerceViaText e when e.form() == Expr.Form.IMPLICIT_CAST ->
                    withoutCasts(e.argument());
            case Expr.CoerceArray e when e.form() == Expr.Form.IMPLICIT_CAST ->
                    withoutCasts(e.argument());
            case Expr.CoerceToDomain e when e.form() == Expr.Form.IMPLICIT_CAST ->
                    withoutCasts(e.argument());
            default -> expression;
        };
    }

    static Expr of(Expr expression) {
        var inner = ExprTree.map(expression, LocationStripper::of);
        return switch (inner) {
            case Expr.Const(int type, int typmod, var value, _) ->
                    new Expr.Const(type, typmod, value, 0);
            case Expr.Var e ->
                    new Expr.Var(e.entry(), e.attribute(), e.type(), e.typmod(), e.levelsUp(), 0);
            case Expr.Param e ->
                    new Expr.Param(e.number(), e.isExecution(), e.type(), e.typmod(), 0);
            case Expr.FunctionCall e ->
                    new Expr.FunctionCall(
                            e.function(),
                            e.type(),
                            e.typmod(),
                            e.returnsSet(),
                            e.isVariadic(),
                            e.isVolatile(),
                            Expr.Form.CALL,
                            e.arguments(),
                            0);
            case Expr.OperatorCall e ->
                    new Expr.OperatorCall(
                            e.kind(), e.operator(), e.function(), e.type(), e.arguments(), 0);
            case Expr.ScalarArrayCall e ->
                    new Expr.ScalarArrayCall(
                            e.operator(), e.function(), e.isAll(), e.scalar(), e.array(), 0);
            case Expr.Bool e -> new Expr.Bool(e.kind(), e.arguments(), 0);
            case Expr.SubLink e ->
                    new Expr.SubLink(e.kind(), e.test(), e.query(), e.type(), e.typmod(), 0);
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
                            0);
            case Expr.Grouping e -> new Expr.Grouping(e.arguments(), e.levelsUp(), 0);
            case Expr.WindowCall e ->
                    new Expr.WindowCall(
                            e.function(),
                            e.type(),
                            e.arguments(),
                            e.filter(),
                            e.isStar(),
                            e.isAggregate(),
                            e.window(),
                            0);
            default -> other(inner);
        };
    }

    private static Expr other(Expr inner) {
        return switch (inner) {
            case Expr.Case e -> new Expr.Case(e.operand(), e.whens(), e.otherwise(), e.type(), 0);
            case Expr.Coalesce e -> new Expr.Coalesce(e.type(), e.arguments(), 0);
            case Expr.MinMax e -> new Expr.MinMax(e.isGreatest(), e.type(), e.arguments(), 0);
            case Expr.NullTest e -> new Expr.NullTest(e.argument(), e.isNot(), e.isRow(), 0);
            case Expr.BooleanTest e -> new Expr.BooleanTest(e.argument(), e.value(), e.isNot(), 0);
            case Expr.ArrayOf e ->
                    new Expr.ArrayOf(e.type(), e.elementType(), e.isNested(), e.elements(), 0);
            case Expr.Row e -> new Expr.Row(e.type(), e.fields(), e.names(), 0);
            case Expr.Subscript e ->
                    new Expr.Subscript(
                            e.container(),
                            e.upper(),
                            e.lower(),
                            e.isSlice(),
                            e.value(),
                            e.type(),
                            e.typmod(),
                            0);
            case Expr.Field e -> new Expr.Field(e.row(), e.attribute(), e.type(), e.typmod(), 0);
            case Expr.Relabel e ->
                    new Expr.Relabel(
                            e.argument(), e.type(), e.typmod(), Expr.Form.IMPLICIT_CAST, 0);
            case Expr.CoerceViaText e ->
                    new Expr.CoerceViaText(
                            e.argument(), e.type(), e.typmod(), Expr.Form.IMPLICIT_CAST, 0);
            case Expr.CoerceArray e ->
                    new Expr.CoerceArray(
                            e.argument(),
                            e.element(),
                            e.type(),
                            e.typmod(),
                            Expr.Form.IMPLICIT_CAST,
                            0);
            case Expr.CoerceToDomain e ->
                    new Expr.CoerceToDomain(
                            e.argument(), e.type(), e.typmod(), Expr.Form.IMPLICIT_CAST, 0);
            case Expr.Collate e -> new Expr.Collate(e.argument(), e.collation(), 0);
            case Expr.SqlValue e -> new Expr.SqlValue(e.name(), e.type(), e.typmod(), 0);
            case Expr.Default e -> new Expr.Default(e.type(), e.typmod(), 0);
            default -> inner;
        };
    }
}
