package dev.mainstay.sql.access;

import dev.mainstay.sql.catalog.BuiltInObjects;
import dev.mainstay.sql.catalog.CatalogKeys;
import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.Grants.Grant;
import dev.mainstay.sql.catalog.Privileges;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.catalog.Shape18;
import dev.mainstay.sql.kind.AclPrivilege;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/// The ACLs of the system relations and their columns. Both shapes of a relation share one ACL, in
/// which a column has its number among [Shape18#computedColumns].
public final class SystemRelationGrants {

    /// The system catalogs that PUBLIC may not read.
    private static final Set<String> SECRET =
            Set.of(
                    "pg_authid",
                    "pg_config",
                    "pg_file_settings",
                    "pg_hba_file_rules",
                    "pg_ident_file_mappings",
                    "pg_largeobject",
                    "pg_replication_origin_status",
                    "pg_shadow",
                    "pg_statistic",
                    "pg_statistic_ext_data",
                    "pg_subscription",
                    "pg_user_mapping");

    private static final Grant OF_PUBLIC = new Grant(0, BuiltInObjects.SUPERUSER, "r", "");

    private SystemRelationGrants() {}

    /// Returns the number under which the ACL of a column is stored.
    static int storedColumn(Relation relation, int column) {
        var variant = Shape18.variant(relation.oid());
        if (variant == null || variant.base() == null || column <= 0) {
            return column;
        }
        var namesake = variant.base().column(relation.column(column).name());
        return namesake != null
                ? namesake.number()
                : variant.origins().get(column - 1).position() + 1;
    }

    /// Returns whether the target is a system relation or a column of one.
    public static boolean covers(RolePrivileges.Target target) {
        return target.catalog() == BuiltInObjects.CLASS_RELATION
                && CatalogKeys.isBuiltIn(target.object());
    }

    private static boolean isPublicAtFirst(RolePrivileges.Target target, CatalogView catalog) {
        var relation = covers(target) ? catalog.relation(target.object()) : null;
        if (relation == null) {
            return false;
        }
        return target.column() == 0
                ? relation.oid() != BuiltInObjects.ETCD_KEYS && !SECRET.contains(relation.name())
                : relation.oid() == BuiltInObjects.CLASS_SUBSCRIPTION
                        && target.column() != relation.requireColumn("subconninfo").number();
    }

    /// Returns the ACL in a new database.
    public static List<Grant> initial(RolePrivileges.Target target, CatalogView catalog) {
        return withPublic(Privileges.defaults(target.kind(), target.owner()), target, catalog);
    }

    public static List<Grant> current(RolePrivileges.Target target, CatalogView catalog) {
        var stored = catalog.grants(target.catalog(), target.object(), target.column());
        if (stored == null) {
            return initial(target, catalog);
        }
        return stored.revokesPublic() ? stored.list() : withPublic(stored.list(), target, catalog);
    }

    private static List<Grant> withPublic(
            List<Grant> acl, RolePrivileges.Target target, CatalogView catalog) {
        return lacksPublic(acl, target, catalog)
                ? Stream.concat(acl.stream(), Stream.of(OF_PUBLIC)).toList()
                : acl;
    }

    /// Returns whether an ACL lacks a SELECT that PUBLIC has in a new database.
    public static boolean lacksPublic(
            List<Grant> acl, RolePrivileges.Target target, CatalogView catalog) {
        return isPublicAtFirst(target, catalog)
                && acl.stream()
                        .noneMatch(grant ->
                                grant.grantee() == 0
                                        && grant.grantor() == target.owner()
                                        && AclPrivilege.SELECT.isIn(grant.privileges()));
    }
}
