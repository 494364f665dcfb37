package dev.mainstay.sql.access;

import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.catalog.RowSecurity;
import dev.mainstay.sql.catalog.RowSecurity.Policy;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.function.Env;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Decides whether row level security restricts a role on a table, and by which policies.
/// PostgreSQL's counterpart is `check_enable_rls`.
public final class TablePolicies {

    private TablePolicies() {}

    /// Returns whether the table's policies restrict the role.
    public static boolean isActive(CatalogView catalog, int user, Relation table) {
        return applicable(catalog, user, table) != null;
    }

    /// Returns the policies for the role, by name, or null if the role is not restricted. An empty
    /// list allows no row.
    public static @Nullable List<Policy> applicable(CatalogView catalog, int user, Relation table) {
        var security = table.rowSecurity();
        if (!security.isEnabled()) {
            return null;
        }
        var role =
                Objects.requireNonNullElseGet(
                        catalog.role(user), () -> RolePrivileges.unknownRole(user));
        if (role.isSuperuser() || role.bypassesRowSecurity()) {
            return null;
        }
        var rights = new RolePrivileges(catalog, role);
        if (!security.isForced() && rights.hasPrivilegesOf(table.owner())) {
            return null;
        }
        var policies = new ArrayList<Policy>();
        for (var policy : security.policies()) {
            for (int named : policy.roles()) {
                if (named == RowSecurity.PUBLIC || rights.hasPrivilegesOf(named)) {
                    policies.add(policy);
                    break;
                }
            }
        }
        return policies;
    }

    /// Returns whether `row_security` is off, which asks for an error in place of filtered rows.
    public static boolean isOff(Env env) {
        return "off".equals(env.setting("row_security"));
    }

    /// Returns the error for a restricted role that has set `row_security` off.
    public static SqlException affected(CatalogView catalog, int user, Relation table) {
        var error =
                SqlErrors.denied(
                        "query would be affected by row-level security policy for table \""
                                + table.name()
                                + "\"");
        var role = catalog.role(user);
        return role != null && new RolePrivileges(catalog, role).hasPrivilegesOf(table.owner())
                ? error.withHint(
                        "To disable the policy for the table's owner, use ALTER TABLE NO FORCE ROW"
                                + " LEVEL SECURITY.")
                : error;
    }

    /// Refuses COPY FROM for a restricted role, because COPY does not check the policies.
    public static void checkCopyFrom(Env env, Relation table) {
        int user = env.session().identity().currentRole();
        if (isActive(env.catalog(), user, table)) {
            throw isOff(env)
                    ? affected(env.catalog(), user, table)
                    : SqlErrors.notSupported("COPY FROM not supported with row-level security")
                            .withHint("Use INSERT statements instead.");
        }
    }

    /// Refuses to apply a publisher's rows as a restricted role.
    public static void checkReplicateInto(Env env, Relation table) {
        int user = env.session().identity().currentRole();
        if (isActive(env.catalog(), user, table)) {
            var role = env.catalog().role(user);
            throw SqlErrors.notSupported(
                    "user \"%s\" cannot replicate into relation with row-level security enabled: \"%s\""
                            .formatted(role == null ? user : role.name(), table.name()));
        }
    }
}
