package dev.mainstay.sql.service;

import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.PartitionBound;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.catalog.Routine;
import dev.mainstay.sql.catalog.UserType;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Formats the SQL stored in catalog descriptors as PostgreSQL shows it, like `ruleutils.c`.
public interface StoredSqlDisplay {

    /// Returns a display that gives each object the name that it has in another catalog. That
    /// catalog must have all objects of the session's.
    StoredSqlDisplay withNamesOf(CatalogView names);

    /// Formats an expression over the columns of `relation`.
    String expression(String sql, @Nullable Relation relation, boolean isPretty);

    /// Formats a `pg_node_tree` value, for `pg_get_expr`.
    String nodeTree(String sql, @Nullable Relation relation, boolean isPretty);

    /// Formats an index key expression, in parentheses unless it is a function call.
    String key(String sql, Relation relation, boolean isPretty);

    /// Returns the collation that an expression over `relation` derives, or 0.
    int collation(String sql, Relation relation);

    /// Formats one end of a range partition of `parent`.
    String boundValues(Relation parent, List<PartitionBound.Datum> values);

    /// Formats the condition that the rows of a partition meet, or returns null if there is none.
    @Nullable String partitionConstraint(Relation partition);

    /// Formats the check of a domain.
    String check(UserType domain, UserType.Check check, boolean isPretty);

    /// Formats a trigger's WHEN condition, in parentheses unless `isPretty`.
    String triggerCondition(String sql, Relation table, boolean isPretty);

    /// Formats a SQL-standard function body.
    String body(Routine routine);

    /// Formats a view's query, without a semicolon.
    String view(Relation view, boolean isPretty);

    /// The column of a table or view that a view's column passes on unchanged; else both are 0.
    record Origin(int table, int column) {}

    /// Returns the origin of each column of a view in `catalog`.
    List<Origin> origins(Relation view, CatalogView catalog);

    /// Returns the numbers of a view's updatable columns, or null if the view is not updatable.
    @Nullable Set<Integer> writableColumns(Relation view);
}
