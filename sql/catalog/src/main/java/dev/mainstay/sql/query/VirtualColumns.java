package dev.mainstay.sql.query;

import static java.util.Objects.requireNonNull;

import dev.mainstay.sql.catalog.Column;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.type.Oids;

/// Replaces references to a table's virtual generated columns by their expressions. Stored rows
/// hold nulls for these columns, so whatever evaluates SQL over a row must pass through here.
/// PostgreSQL's counterpart is `expand_generated_columns_in_expr`.
public record VirtualColumns(Relation table, Reader reader) {

    /// Analyzes stored SQL, in which the table is entry 1, and coerces its value to a type.
    @FunctionalInterface
    public interface Reader {
        Expr read(Relation table, String sql, int type, int typmod);
    }

    /// Returns whether a reference to the table means a virtual column, or a whole row with one.
    public static boolean isIn(Relation table, Expr.Var column) {
        int number = column.attribute();
        return number == 0
                ? table.hasVirtualColumns()
                : number > 0
                        && number <= table.columns().size()
                        && table.column(number).isVirtual();
    }

    /// Expands an expression without subqueries, all of whose columns belong to the table.
    public Expr expand(Expr expression) {
        return table.hasVirtualColumns() ? replace(expression) : expression;
    }

    private Expr replace(Expr expression) {
        if (!(expression instanceof Expr.Var reference)) {
            return ExprTree.map(expression, this::replace);
        }
        if (!isIn(table, reference)) {
            return reference;
        }
        if (reference.attribute() > 0) {
            return value(table.column(reference.attribute()), reference);
        }
        return new Expr.Row(
                reference.type(),
                table.columns().stream().map(column -> value(column, reference)).toList(),
                table.columns().stream()
                        .map(column -> column.isDropped() ? "" : column.name())
                        .toList(),
                0);
    }

    /// Returns a column's value in the row that `reference` reads.
    private Expr value(Column column, Expr.Var reference) {
        if (column.isDropped()) {
            return new Expr.Const(Oids.VOID, -1, null, 0);
        }
        return moved(
                column.isVirtual()
                        ? reader.read(
                                table,
                                requireNonNull(column.defaultText()),
                                column.type(),
                                column.typmod())
                        : new Expr.Var(1, column.number(), column.type(), column.typmod(), 0, 0),
                reference);
    }

    private static Expr moved(Expr expression, Expr.Var reference) {
        return expression instanceof Expr.Var column
                ? column.withEntry(reference.entry()).withLevelsUp(reference.levelsUp())
                : ExprTree.map(expression, child -> moved(child, reference));
    }
}
