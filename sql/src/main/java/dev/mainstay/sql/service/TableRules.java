package dev.mainstay.sql.service;

import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.plan.tree.Plan;
import dev.mainstay.sql.query.Expr;
import org.jspecify.annotations.Nullable;

/// The SQL in a table's descriptor, analyzed: for tables that a statement writes without naming
/// them, as those behind a foreign key.
public interface TableRules {

    Plan.RowRules of(Relation table);

    /// A value as it is stored in a column, converted as by an UPDATE.
    Expr assigned(Expr value, Relation.Column column);

    /// The condition of a trigger over the old row (input 0) and the new one (1), each with the
    /// whole row as a last column.
    Expr triggerCondition(Relation table, String sql);

    /// What a column has by default, or null for NULL.
    @Nullable Expr defaultOf(Relation table, int column);
}
