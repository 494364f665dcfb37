package dev.mainstay.sql.service;

import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.Column;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.plan.tree.Plan;
import dev.mainstay.sql.query.Expr;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Analyzes the SQL in a table's descriptor at run time, for tables that a statement writes without
/// naming them, such as the targets of foreign key actions.
public interface TableRules {

    Plan.RowRules of(Relation table);

    /// Returns a stored expression, such as that of a partition key, over a row of the table.
    Expr overRow(Relation table, String sql);

    /// Applies the assignment cast to a column's type, as UPDATE does.
    Expr assigned(Expr value, Column column);

    /// Returns a trigger's condition over the old row (input 0) and the new row (input 1). Each
    /// input has the whole row as an extra last column.
    Expr triggerCondition(Relation table, String sql);

    /// Compiles a publication's row filter, which may be that of a past catalog, to a test of a
    /// stored row.
    Predicate<@Nullable Object[]> rowFilter(CatalogView catalog, Relation table, String sql);

    /// Compiles the policies that decide which rows of an earlier version of a table the current
    /// role may read. Returns null if the role is not restricted.
    ///
    /// @param latest today's descriptor, or the last one of a dropped table
    @Nullable Predicate<@Nullable Object[]> visibleRows(Relation latest, Relation past);

    /// Returns a column's default expression, or null if it has none.
    @Nullable Expr defaultOf(Relation table, int column);
}
