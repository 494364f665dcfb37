package dev.mainstay.sql.ddl.role;

import dev.mainstay.sql.access.RolePrivileges;
import dev.mainstay.sql.ast.DefElem;
import dev.mainstay.sql.ast.RoleSpec;
import dev.mainstay.sql.catalog.CatalogView.Role;
import dev.mainstay.sql.catalog.RoleMembership;
import dev.mainstay.sql.ddl.DdlStatement;
import dev.mainstay.sql.error.SqlErrors;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Checks that the current role may change roles, and throws 42501 if not. CREATEROLE allows most
/// changes, but none to superusers.
public final class RolePermissions {

    private final DdlStatement ddl;
    private final Role user;

    public RolePermissions(DdlStatement ddl) {
        this.ddl = ddl;
        this.user = ddl.view().requireRole(ddl.owner());
    }

    private boolean createsRoles() {
        return user.isSuperuser() || user.createsRoles();
    }

    private void checkSuperuser(boolean isNeeded, String what) {
        if (isNeeded && !user.isSuperuser()) {
            throw SqlErrors.denied("must be superuser" + what);
        }
    }

    private static boolean isOn(DefElem option, String name) {
        return option.defname().equals(name) && "true".equals(option.text());
    }

    void checkCreate(List<DefElem> options) {
        for (var option : options) {
            checkSuperuser(isOn(option, "superuser"), " to create superusers");
            checkSuperuser(isOn(option, "isreplication"), " to create replication users");
            checkSuperuser(isOn(option, "bypassrls"), " to create bypassrls users");
        }
        if (!createsRoles()) {
            throw SqlErrors.denied("permission denied to create role");
        }
    }

    /// Checks ALTER ROLE. Every role may change its own password.
    void checkAlter(Role role, List<DefElem> options) {
        var names = options.stream().map(DefElem::defname).toList();
        checkSuperuser(
                role.isSuperuser() || names.contains("superuser"),
                " to alter superuser roles or change superuser attribute");
        checkSuperuser(
                role.replicates() || names.contains("isreplication"),
                " to alter replication roles or change replication attribute");
        checkSuperuser(names.contains("bypassrls"), " to change bypassrls attribute");

        boolean isOwnPassword = role.oid() == user.oid() && names.equals(List.of("password"));
        if (!createsRoles() && !isOwnPassword) {
            throw SqlErrors.denied("permission denied");
        }
    }

    /// @param role null for the settings of all roles
    void checkSettings(@Nullable Role role) {
        if (role == null) {
            checkSuperuser(true, " to alter settings globally");
            return;
        }
        checkSuperuser(role.isSuperuser(), " to alter superusers");
        if (!createsRoles() && role.oid() != user.oid()) {
            throw SqlErrors.denied("permission denied");
        }
    }

    void checkDrop() {
        if (!createsRoles()) {
            throw SqlErrors.denied("permission denied to drop role");
        }
    }

    void checkDrop(Role role) {
        checkSuperuser(role.isSuperuser(), " to drop superusers");
    }

    public void checkRename(Role role) {
        checkSuperuser(role.isSuperuser(), " to rename superusers");
        if (!createsRoles()) {
            throw SqlErrors.denied("permission denied to rename role");
        }
    }

    public void checkComment(int role) {
        checkSuperuser(ddl.view().requireRole(role).isSuperuser(), "");
        if (!createsRoles()) {
            throw SqlErrors.denied("must have CREATEROLE privilege");
        }
    }

    /// Checks that the current role may grant and revoke membership in a role.
    void checkMembers(int oid) {
        var role = ddl.view().requireRole(oid);
        checkSuperuser(role.isSuperuser(), " to alter superusers");
        if (!createsRoles() && !new RolePrivileges(ddl.view(), user).canGrantRole(oid)) {
            throw SqlErrors.denied("must have admin option on role \"" + role.name() + "\"");
        }
    }

    /// Checks that the current role may grant a role in the name of `grantor`.
    void checkGrantor(int grantor, int role) {
        boolean isOwnAdmin =
                ddl.permissions().hasPrivilegesOf(grantor)
                        && ddl.view().object(new RoleMembership(role, grantor, 0, false).key())
                                instanceof RoleMembership membership
                        && membership.isAdmin();
        checkSuperuser(grantor != user.oid() && !isOwnAdmin, " to set grantor");
    }

    public void checkReassign(List<RoleSpec> from, int to) {
        var permissions = ddl.permissions();
        if (!permissions.hasPrivilegesOf(to)
                || !from.stream().allMatch(role -> permissions.hasPrivilegesOf(ddl.role(role)))) {
            throw SqlErrors.denied("permission denied to reassign objects");
        }
        // The new owner's SECURITY DEFINER functions and views would act in its name.
        permissions.checkMember(to);
    }
}
