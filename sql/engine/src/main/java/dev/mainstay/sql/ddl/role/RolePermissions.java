package dev.mainstay.sql.ddl.role;

import dev.mainstay.sql.access.RolePrivileges;
import dev.mainstay.sql.ast.DefElem;
import dev.mainstay.sql.ast.RoleSpec;
import dev.mainstay.sql.catalog.CatalogView.Role;
import dev.mainstay.sql.catalog.RoleMembership;
import dev.mainstay.sql.catalog.RoleSettings;
import dev.mainstay.sql.catalog.VersionDefaults;
import dev.mainstay.sql.ddl.DdlStatement;
import dev.mainstay.sql.error.SqlErrors;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Checks that the current role may change roles, and throws 42501 if not. CREATEROLE allows most
/// changes, but gives no way to an administrator's rights ([RolePower]). Under the rules of
/// PostgreSQL 18 it needs the option ADMIN for every role, and passes on only the attributes that
/// its holder has.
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

    /// Returns whether the rules of PostgreSQL 18 limit the current role.
    boolean needsAdminOption() {
        return !user.isSuperuser()
                && ddl.backend()
                        .versionDefaults()
                        .is18(ddl.view(), RoleSettings.SYSTEM, VersionDefaults.CREATEROLE_RULES);
    }

    /// Returns whether the current role manages other roles without the option ADMIN.
    boolean managesAllRoles() {
        return createsRoles() && !needsAdminOption();
    }

    /// Under the rules of 18, throws unless the current role has CREATEROLE, and ADMIN for a role.
    private void checkAdministers(Role role, String message) {
        if (needsAdminOption()
                && (role.isSuperuser()
                        || !user.createsRoles()
                        || !new RolePrivileges(ddl.view(), user).isAdminOf(role.oid()))) {
            throw SqlErrors.denied(message)
                    .withDetail(
                            role.isSuperuser()
                                    ? "Only a superuser may change a superuser."
                                    : "That needs the CREATEROLE attribute and the ADMIN option on role \"%s\"."
                                            .formatted(role.name()));
        }
    }

    /// Throws if control over a role would give the current role the rights of an administrator.
    private void checkGainsNothing(Role role, String verb) {
        if (user.isSuperuser()) {
            return;
        }
        var message = "permission denied to %s role \"%s\"".formatted(verb, role.name());
        var power = new RolePower(ddl, user, role);
        var administrator = power.administrator();
        if (administrator != null) {
            throw SqlErrors.denied(message)
                    .withDetail(
                            "That needs a superuser, because the role has the rights of \"%s\"."
                                    .formatted(administrator.name()));
        }
        if (!new RolePrivileges(ddl.view(), user).canGrantRole(role.oid())
                && power.hasSpecialRights()) {
            throw SqlErrors.denied(message)
                    .withDetail(
                            "That needs the ADMIN option on the role, because it has rights that"
                                    + " only an administrator gives.");
        }
    }

    /// Keeps the name of etcd's administrator from a role whose password its creator knows.
    private void checkName(String name) {
        checkSuperuser(name.equals(RolePower.ETCD_ROOT), " to name a role \"root\"");
    }

    private void checkHasAttribute(String option, String message) {
        boolean has =
                switch (option) {
                    case "superuser" -> user.isSuperuser();
                    case "createdb" -> user.createsDatabases();
                    case "isreplication" -> user.replicates();
                    case "bypassrls" -> user.bypassesRowSecurity();
                    default -> true;
                };
        if (!has) {
            throw SqlErrors.denied(message)
                    .withDetail(
                            "Only a role that has SUPERUSER, CREATEDB, REPLICATION or BYPASSRLS may"
                                    + " give or take that attribute.");
        }
    }

    private void checkSuperuser(boolean isNeeded, String what) {
        if (isNeeded && !user.isSuperuser()) {
            throw SqlErrors.denied("must be superuser" + what);
        }
    }

    private static boolean isOn(DefElem option, String name) {
        return option.defname().equals(name) && "true".equals(option.text());
    }

    void checkCreate(String name, List<DefElem> options) {
        for (var option : options) {
            if (!needsAdminOption()) {
                checkSuperuser(isOn(option, "superuser"), " to create superusers");
                checkSuperuser(isOn(option, "isreplication"), " to create replication users");
                checkSuperuser(isOn(option, "bypassrls"), " to create bypassrls users");
            } else if (isOn(option, option.defname())) {
                checkHasAttribute(option.defname(), "permission denied to create role");
            }
        }
        if (!createsRoles()) {
            throw SqlErrors.denied("permission denied to create role");
        }
        checkName(name);
    }

    /// Checks ALTER ROLE. Every role may change its own password.
    void checkAlter(Role role, List<DefElem> options) {
        var names = options.stream().map(DefElem::defname).toList();
        boolean isOwnPassword = role.oid() == user.oid() && names.equals(List.of("password"));
        if (needsAdminOption()) {
            if (names.equals(List.of("rolemembers"))) {
                checkMembers(role.oid(), "alter");
            } else if (!isOwnPassword) {
                checkAdministers(role, "permission denied to alter role");
                names.forEach(name -> checkHasAttribute(name, "permission denied to alter role"));
                checkGainsNothing(role, "alter");
            }
            return;
        }
        checkSuperuser(
                role.isSuperuser() || names.contains("superuser"),
                " to alter superuser roles or change superuser attribute");
        checkSuperuser(
                role.replicates() || names.contains("isreplication"),
                " to alter replication roles or change replication attribute");
        checkSuperuser(names.contains("bypassrls"), " to change bypassrls attribute");

        if (isOwnPassword) {
            return;
        }
        if (!createsRoles()) {
            throw SqlErrors.denied("permission denied");
        }
        checkGainsNothing(role, "alter");
    }

    /// @param role null for the settings of all roles
    void checkSettings(@Nullable Role role) {
        if (role == null) {
            checkSuperuser(true, " to alter settings globally");
            return;
        }
        if (role.oid() != user.oid()) {
            checkAdministers(role, "permission denied to alter role");
        }
        checkSuperuser(role.isSuperuser(), " to alter superusers");
        if (role.oid() == user.oid()) {
            return;
        }
        if (!createsRoles()) {
            throw SqlErrors.denied("permission denied");
        }
        checkGainsNothing(role, "alter");
    }

    void checkDrop() {
        if (!createsRoles()) {
            throw SqlErrors.denied("permission denied to drop role");
        }
    }

    void checkDrop(Role role) {
        checkAdministers(role, "permission denied to drop role");
        checkSuperuser(role.isSuperuser(), " to drop superusers");
        checkGainsNothing(role, "drop");
    }

    public void checkRename(Role role, String name) {
        checkAdministers(role, "permission denied to rename role");
        checkSuperuser(role.isSuperuser(), " to rename superusers");
        if (!createsRoles()) {
            throw SqlErrors.denied("permission denied to rename role");
        }
        checkGainsNothing(role, "rename");
        checkName(name);
    }

    public void checkComment(int role) {
        checkAdministers(ddl.view().requireRole(role), "permission denied");
        checkSuperuser(ddl.view().requireRole(role).isSuperuser(), "");
        if (!createsRoles()) {
            throw SqlErrors.denied("must have CREATEROLE privilege");
        }
    }

    /// Checks that the current role may grant and revoke membership in a role.
    void checkMembers(int oid, String verb) {
        var role = ddl.view().requireRole(oid);
        if (needsAdminOption()
                && (role.isSuperuser()
                        || !new RolePrivileges(ddl.view(), user).canGrantRole(oid))) {
            throw SqlErrors.denied(
                            "permission denied to %s role \"%s\"".formatted(verb, role.name()))
                    .withDetail(
                            role.isSuperuser()
                                    ? "That needs a superuser."
                                    : "That needs the ADMIN option on the role.");
        }
        checkSuperuser(role.isSuperuser(), " to alter superusers");
        if (!createsRoles() && !new RolePrivileges(ddl.view(), user).canGrantRole(oid)) {
            throw SqlErrors.denied("must have admin option on role \"" + role.name() + "\"");
        }
        checkGainsNothing(role, verb);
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
