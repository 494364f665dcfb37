package dev.mainstay.sql.plan;

import dev.mainstay.sql.function.BuiltInProcedures;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.OperatorForm;
import dev.mainstay.sql.type.PgArray;
import java.util.List;

/// Finds the tables for which an expression is strict: if an outer join nulls such a table's row,
/// the expression is NULL or the condition is not true. PostgreSQL's counterpart is
/// `find_nonnullable_rels`.
final class Strictness {

    private final QueryLevel level;

    Strictness(QueryLevel level) {
        this.level = level;
    }

    /// Returns the tables whose nulled rows fail at least one of these conditions.
    long nonNullableTables(List<Expr> conditions) {
        long tables = 0;
        for (var condition : conditions) {
            tables |= whenTrue(condition);
        }
        return tables;
    }

    private long whenTrue(Expr condition) {
        return switch (condition) {
            case Expr.Bool e ->
                    switch (e.kind()) {
                        case AND -> nonNullableTables(e.arguments());
                        case OR -> {
                            long tables = -1;
                            for (var part : e.arguments()) {
                                tables &= whenTrue(part);
                            }
                            yield tables;
                        }
                        case NOT -> strictTables(e.arguments().getFirst());
                    };
            case Expr.ScalarArrayCall e when !e.isAll() && isStrict(e.function()) ->
                    strictTables(e.scalar());
            case Expr.NullTest e -> e.isNot() && !e.isRow() ? strictTables(e.argument()) : 0;
            case Expr.BooleanTest e ->
                    (e.value() == null) == e.isNot() ? strictTables(e.argument()) : 0;
            case Expr.SubPlan e ->
                    e.kind() == Expr.SubLinkKind.ANY && e.test() != null
                            ? strictTables(e.test())
                            : 0;
            default -> strictTables(condition);
        };
    }

    /// Returns the tables whose nulled rows make the expression NULL.
    long strictTables(Expr expression) {
        return switch (expression) {
            case Expr.Var column -> column(column);
            case Expr.FunctionCall e -> isStrict(e.function()) ? any(e.arguments()) : 0;
            case Expr.OperatorCall e ->
                    e.kind() == OperatorForm.PLAIN && isStrict(e.function())
                            ? any(e.arguments())
                            : 0;
            case Expr.ScalarArrayCall e ->
                    isStrict(e.function()) && isFilled(e.array()) ? strictTables(e.scalar()) : 0;
            case Expr.Bool e -> {
                long tables = -1;
                for (var part : e.arguments()) {
                    tables &= strictTables(part);
                }
                yield tables;
            }
            case Expr.Relabel e -> strictTables(e.argument());
            case Expr.Collate e -> strictTables(e.argument());
            case Expr.CoerceViaText e -> strictTables(e.argument());
            case Expr.CoerceArray e -> strictTables(e.argument());
            default -> 0;
        };
    }

    /// A placeholder is NULL if its whole subquery is nulled, but not necessarily if one of its
    /// tables is.
    private long column(Expr.Var column) {
        long tables = level.bits(column.entry());
        var computed = level.placeholder(column.entry());
        return computed == null
                ? tables
                : strictTables(computed.expression()) | (TableSets.isSingle(tables) ? tables : 0);
    }

    private long any(List<Expr> arguments) {
        long tables = 0;
        for (var argument : arguments) {
            tables |= strictTables(argument);
        }
        return tables;
    }

    /// Returns whether the array is known to have elements, since `NULL = ANY ('{}')` is false and
    /// not NULL.
    private static boolean isFilled(Expr array) {
        return switch (array) {
            case Expr.Const known ->
                    known.value() instanceof PgArray value && value.elements().length > 0;
            case Expr.ArrayOf e -> !e.elements().isEmpty() && !e.isNested();
            default -> false;
        };
    }

    private static boolean isStrict(int function) {
        var procedure = BuiltInProcedures.of(function);
        return procedure != null && procedure.isStrict();
    }
}
