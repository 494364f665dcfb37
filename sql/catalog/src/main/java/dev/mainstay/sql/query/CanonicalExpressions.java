package dev.mainstay.sql.query;

/// Removes from expressions what only records how they were written: the location in the statement,
/// whether a cast was explicit, and SQL syntax such as `EXTRACT(… FROM …)`. Expressions that
/// compute the same value are then `equals`.
public final class CanonicalExpressions {

    private CanonicalExpressions() {}

    /// Returns the top node in canonical form, at `location`. Its children stay as they are.
    public static Expr at(int location, Expr expression) {
        if (expression.location() == location && !hasOwnForm(expression)) {
            return expression;
        }
        return copy(expression, location);
    }

    /// Returns the whole tree in canonical form, without locations and with every call in plain
    /// syntax. Subqueries stay as they are.
    public static Expr strip(Expr expression) {
        return copy(ExprTree.map(expression, CanonicalExpressions::strip), 0);
    }

    private static Expr copy(Expr expression, int location) {
        return switch (expression) {
            case Expr.Const e -> new Expr.Const(e.type(), e.typmod(), e.value(), location);
            case Expr.Var e -> e.withLocation(location);
            case Expr.SubLink e -> e.withLocation(location);
            case Expr.Param e ->
                    new Expr.Param(e.number(), e.isExecution(), e.type(), e.typmod(), location);
            case Expr.FunctionCall e ->
                    e.with().form(Expr.Form.CALL).notation(null).location(location).build();
            case Expr.OperatorCall e -> e.withLocation(location);
            case Expr.ScalarArrayCall e -> e.withLocation(location);
            case Expr.Bool e -> new Expr.Bool(e.kind(), e.arguments(), location);
            case Expr.AggregateCall e -> e.withLocation(location);
            case Expr.Grouping e -> new Expr.Grouping(e.arguments(), e.levelsUp(), location);
            case Expr.WindowCall e -> e.withLocation(location);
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
            case Expr.Subscript e -> e.withLocation(location);
            case Expr.Field e ->
                    new Expr.Field(e.row(), e.attribute(), e.type(), e.typmod(), location);
            case Expr.Relabel e ->
                    new Expr.Relabel(
                            e.argument(), e.type(), e.typmod(), Expr.Form.IMPLICIT_CAST, location);
            case Expr.CoerceViaText e ->
                    new Expr.CoerceViaText(
                            e.argument(), e.type(), e.typmod(), Expr.Form.IMPLICIT_CAST, location);
            case Expr.CoerceArray e ->
                    e.with().form(Expr.Form.IMPLICIT_CAST).location(location).build();
            case Expr.CoerceToDomain e ->
                    new Expr.CoerceToDomain(
                            e.argument(), e.type(), e.typmod(), Expr.Form.IMPLICIT_CAST, location);
            case Expr.Collate e ->
                    new Expr.Collate(e.argument(), e.collation(), e.input(), location);
            case Expr.SqlValue e -> new Expr.SqlValue(e.name(), e.type(), e.typmod(), location);
            case Expr.Default e -> new Expr.Default(e.type(), e.typmod(), location);
            case Expr.CaseValue _,
                    Expr.RowCompare _,
                    Expr.FieldStore _,
                    Expr.NextValue _,
                    Expr.Slot _,
                    Expr.SubPlan _ ->
                    expression;
        };
    }

    /// Returns true for a cast or a call whose `form` is not the canonical one.
    private static boolean hasOwnForm(Expr expression) {
        return switch (expression) {
            case Expr.FunctionCall e -> e.form() != Expr.Form.CALL;
            case Expr.Relabel e -> e.form() != Expr.Form.IMPLICIT_CAST;
            case Expr.CoerceViaText e -> e.form() != Expr.Form.IMPLICIT_CAST;
            case Expr.CoerceArray e -> e.form() != Expr.Form.IMPLICIT_CAST;
            case Expr.CoerceToDomain e -> e.form() != Expr.Form.IMPLICIT_CAST;
            default -> false;
        };
    }
}
