package dev.mainstay.sql.analyze;

import dev.mainstay.sql.ast.Expression;
import dev.mainstay.sql.ast.PreparableStmt;
import dev.mainstay.sql.ast.PreparableStmt.SelectStmt;
import dev.mainstay.sql.ast.ResTarget;
import dev.mainstay.sql.ast.Statement;
import dev.mainstay.sql.ast.TableRef;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Recognizes the UPDATEs of system catalogs that tools use in place of DDL. Rails validates its
/// fixtures by resetting `convalidated`, and scripts close a database by `datallowconn`.
public final class CatalogUpdates {

    /// The columns that can be set, by catalog.
    private static final Map<String, Set<String>> COLUMNS =
            Map.of(
                    "pg_constraint",
                    Set.of("convalidated"),
                    "pg_database",
                    Set.of("datallowconn", "datistemplate", "datconnlimit"));

    private CatalogUpdates() {}

    /// Returns the query for the oid and the new values of each row that such an UPDATE changes; or
    /// null for any other statement.
    public static @Nullable SelectStmt query(Statement statement) {
        if (!(statement instanceof PreparableStmt.UpdateStmt update)
                || !update.returning().targets().isEmpty()
                || update.withClause() != null) {
            return null;
        }
        var table = update.relation();
        var columns = COLUMNS.get(table.relname());
        if (columns == null
                || (table.schemaname() != null && !table.schemaname().equals("pg_catalog"))) {
            return null;
        }
        var alias = table.alias() == null ? table.relname() : table.alias().aliasname();
        var targets = new ArrayList<ResTarget>();
        targets.add(
                new ResTarget(
                        null,
                        List.of(),
                        new Expression.ColumnRef(List.of(alias, "oid"), false, -1),
                        -1));
        for (var target : update.targetList()) {
            if (!columns.contains(target.name()) || !target.indirection().isEmpty()) {
                return null;
            }
            targets.add(target);
        }
        var from = new ArrayList<TableRef>(update.fromClause());
        from.addFirst(table);
        return SelectStmt.of(targets, from, update.whereClause());
    }
}
