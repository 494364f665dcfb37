package dev.mainstay.sql.undo;

import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.catalog.RowSecurity;
import dev.mainstay.sql.service.StoredSqlDisplay;
import java.util.stream.Collectors;

/// Writes the clauses of CREATE POLICY.
final class PolicyText {

    private PolicyText() {}

    /// Lists the policy's roles that still exist.
    static String roles(RowSecurity.Policy policy, CatalogView catalog) {
        return policy.roles().stream()
                .filter(role -> role == RowSecurity.PUBLIC || catalog.role(role) != null)
                .map(role -> GrantScript.role(catalog, role))
                .collect(Collectors.joining(", "));
    }

    /// Returns all that follows the table's name.
    static String clauses(
            RowSecurity.Policy policy,
            Relation table,
            CatalogView catalog,
            StoredSqlDisplay texts) {
        var kind = policy.isPermissive() ? "PERMISSIVE" : "RESTRICTIVE";
        var sql = "AS %s FOR %s TO %s".formatted(kind, policy.command(), roles(policy, catalog));
        if (policy.using() != null) {
            sql += " USING (" + texts.nodeTree(policy.using(), table, false) + ")";
        }
        if (policy.check() != null) {
            sql += " WITH CHECK (" + texts.nodeTree(policy.check(), table, false) + ")";
        }
        return sql;
    }
}
