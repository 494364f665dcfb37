package dev.mainstay.sql.query;

import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.Column;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.type.Oids;
import java.util.List;

/// The NULL that a write gives a column for which it has neither a value nor a default. That NULL
/// must pass the column's domain, or the table's dump would not load.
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

    /// Returns conditions on a table's row that are true or throw a domain's error. COPY and
    /// subscriptions test them after the BEFORE triggers, which PostgreSQL lets fill the columns.
    ///
    /// @param given the numbers of the columns that have values
    public static List<Expr> checks(Relation table, List<Integer> given, CatalogView catalog) {
        return table.columns().stream()
                .filter(column -> !column.isDropped() && hasDomain(column, catalog))
                .filter(column -> !given.contains(column.number()))
                .map(column -> check(column, catalog))
                .toList();
    }

    private static Expr check(Column column, CatalogView catalog) {
        var stored = new Expr.Slot(0, column.number() - 1, column.type(), column.typmod());
        var ifNull = new Expr.When(isNull(stored), isNull(value(column, catalog)));
        return new Expr.Case(
                null, List.of(ifNull), new Expr.Const(Oids.BOOL, -1, true, 0), Oids.BOOL, 0);
    }

    private static Expr isNull(Expr value) {
        return new Expr.NullTest(value, false, false, 0);
    }
}
