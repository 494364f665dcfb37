package dev.mainstay.sql.query;

import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.Column;

/// The NULL that a write gives a column for which it has neither a value nor a default. That NULL
/// must pass the column's domain, or the table's dump would not load. As in PostgreSQL, COPY and
/// subscriptions store the NULL unchecked.
public final class OmittedColumns {

    private OmittedColumns() {}

    public static boolean hasDomain(Column column, CatalogView catalog) {
        return catalog.baseOid(column.type()) != column.type();
    }

    /// Returns a NULL of the column's type, whose evaluation checks the domain.
    public static Expr value(Column column, CatalogView catalog) {
        var value = new Expr.Const(catalog.baseOid(column.type()), column.typmod(), null, 0);
        return hasDomain(column, catalog)
                ? new Expr.CoerceToDomain(value, column.type(), -1, Expr.Form.IMPLICIT_CAST, 0)
                : value;
    }
}
