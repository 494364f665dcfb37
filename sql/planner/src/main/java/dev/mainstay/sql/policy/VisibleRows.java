package dev.mainstay.sql.policy;

import dev.mainstay.sql.catalog.Column;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.ExprTree;
import dev.mainstay.sql.query.Query;
import dev.mainstay.sql.query.QueryTree;
import dev.mainstay.sql.query.VirtualColumns;
import dev.mainstay.sql.type.Oids;
import java.util.List;

/// Tests stored rows against the policies for SELECT, for a reader that gets its rows from
/// elsewhere than a scan. The conditions become one query whose parameters are the row's columns.
public final class VisibleRows {

    private final VirtualColumns virtual;
    private final Relation table;

    private VisibleRows(VirtualColumns virtual) {
        this.virtual = virtual;
        table = virtual.table();
    }

    /// Returns a query that has a row if the conditions hold for the row in `$1`, `$2` and so on.
    public static Query query(List<Expr> conditions, VirtualColumns virtual) {
        var query = new Query();
        query.where =
                conditions.size() == 1
                        ? conditions.getFirst()
                        : new Expr.Bool(Expr.BoolKind.AND, conditions, 0);
        query.hasSubLinks = ExprTree.contains(query.where, Expr.SubLink.class::isInstance);
        new VisibleRows(virtual).replace(query, 0);
        return query;
    }

    private void replace(Query query, int depth) {
        QueryTree.rewrite(query, expression -> replace(expression, depth));
        QueryTree.eachSubquery(query, inner -> replace(inner, depth + 1));
    }

    private Expr replace(Expr expression, int depth) {
        if (expression instanceof Expr.Var column && column.levelsUp() == depth) {
            return VirtualColumns.isIn(table, column)
                    ? replace(virtual.expand(column), depth)
                    : parameter(column);
        }
        if (expression instanceof Expr.SubLink link) {
            replace(link.query(), depth + 1);
        }
        return ExprTree.map(expression, child -> replace(child, depth));
    }

    private Expr parameter(Expr.Var column) {
        if (column.attribute() < 0) {
            throw SqlException.unsupported("following a table whose policy reads a system column");
        }
        if (column.attribute() > 0) {
            return parameter(table.column(column.attribute()));
        }
        return new Expr.Row(
                column.type(),
                table.columns().stream().map(VisibleRows::parameter).toList(),
                table.columns().stream().map(Column::name).toList(),
                0);
    }

    private static Expr parameter(Column column) {
        return column.isDropped()
                ? new Expr.Const(Oids.VOID, -1, null, 0)
                : new Expr.Param(column.number(), false, column.type(), column.typmod(), 0);
    }
}
