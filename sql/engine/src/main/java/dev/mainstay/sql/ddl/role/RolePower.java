package dev.mainstay.sql.ddl.role;

import dev.mainstay.sql.access.RoleGraph;
import dev.mainstay.sql.access.RolePrivileges;
import dev.mainstay.sql.catalog.BuiltInObjects;
import dev.mainstay.sql.catalog.CatalogKeys;
import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.CatalogView.Role;
import dev.mainstay.sql.catalog.Grants;
import dev.mainstay.sql.catalog.MaintainGrants;
import dev.mainstay.sql.ddl.DdlStatement;
import dev.mainstay.sql.kind.AclKind;
import dev.mainstay.sql.kind.AclPrivilege;
import dev.mainstay.statemachine.mvcc.CatalogPrefix;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Finds the rights of an administrator that the current role would gain by taking over another
/// role. Whoever can set a role's password or grant the role also gets each of the role's groups.
final class RolePower {

    /// The name of etcd's administrator, as a user and as a role.
    static final String ETCD_ROOT = "root";

    private final DdlStatement ddl;
    private final Role user;

    /// The other role, and all its groups.
    private final List<Role> reached;

    RolePower(DdlStatement ddl, Role user, Role other) {
        this.ddl = ddl;
        this.user = user;
        reached =
                RoleGraph.of(ddl.view()).withGroups(other.oid()).stream()
                        .map(ddl.view()::requireRole)
                        .toList();
    }

    /// Returns a superuser or a root of the etcd API that the role is or belongs to, or null.
    @Nullable Role administrator() {
        return reached.stream()
                .filter(role ->
                        role.isSuperuser()
                                || role.name().equals(ETCD_ROOT)
                                || etcdRoles(role).contains(ETCD_ROOT))
                .findFirst()
                .orElse(null);
    }

    /// Returns whether the role has a right that only an administrator gives, and that the current
    /// role lacks: an attribute, a predefined role, a role of the etcd API, or a privilege on a
    /// built-in relation or function in any database.
    boolean hasSpecialRights() {
        return reached.stream().anyMatch(this::isSpecial)
                || ddl.view().databases().stream()
                        .map(database ->
                                database.oid() == ddl.view().databaseOid()
                                        ? ddl.view()
                                        : ddl.editor.newestCommitted(database.oid()))
                        .anyMatch(this::hasBuiltInPrivilege);
    }

    private boolean isSpecial(Role role) {
        boolean isPredefined =
                CatalogKeys.isBuiltIn(role.oid()) && role.oid() != BuiltInObjects.DATABASE_OWNER;
        return (role.replicates() && !user.replicates())
                || (role.bypassesRowSecurity() && !user.bypassesRowSecurity())
                || (isPredefined && !ddl.permissions().hasPrivilegesOf(role.oid()))
                || !etcdRoles(user).containsAll(etcdRoles(role));
    }

    private Set<String> etcdRoles(Role role) {
        return ddl.context.env().engine().cluster().etcdRoles(role.oid());
    }

    private boolean hasBuiltInPrivilege(CatalogView catalog) {
        return catalog.objects(CatalogPrefix.GRANTS).stream()
                .map(Grants.class::cast)
                .filter(acl -> CatalogKeys.isBuiltIn(acl.object()))
                .anyMatch(acl ->
                        switch (acl.catalog()) {
                            case BuiltInObjects.CLASS_RELATION ->
                                    givesMore(
                                            acl,
                                            acl.column() == 0 ? AclKind.RELATION : AclKind.COLUMN,
                                            catalog);
                            case BuiltInObjects.CLASS_PROCEDURE ->
                                    givesMore(acl, AclKind.FUNCTION, catalog);
                            default -> false;
                        });
    }

    /// Returns whether an ACL gives the role a privilege that the current role lacks.
    private boolean givesMore(Grants acl, AclKind kind, CatalogView catalog) {
        var own = new RolePrivileges(catalog, user);
        var target =
                new RolePrivileges.Target(
                        acl.catalog(), acl.object(), acl.column(), kind, BuiltInObjects.SUPERUSER);
        return acl.list().stream()
                .filter(grant -> reached.stream().anyMatch(role -> role.oid() == grant.grantee()))
                .flatMapToInt(grant -> MaintainGrants.letters(grant).chars())
                .anyMatch(letter -> !own.has(target, AclPrivilege.of((char) letter), false));
    }
}
