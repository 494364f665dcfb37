package dev.mainstay.sql.ast;

import dev.mainstay.sql.ast.ObjectStmt.ObjectWithArgs;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Statements about roles and privileges.
public sealed interface RoleStmt extends Statement {

    enum RoleStmtType {
        ROLE,
        USER,
        GROUP
    }

    /// `options` by PostgreSQL's names: `password`, `superuser`, `inherit`, `createrole`,
    /// `createdb`, `canlogin`, `isreplication`, `bypassrls`, `connectionlimit`, `validUntil`,
    /// `sysid`, `adminmembers`, `rolemembers`, `addroleto`.
    record CreateRoleStmt(RoleStmtType stmtType, String role, List<DefElem> options)
            implements RoleStmt {}

    /// `action` is 1, or -1 for ALTER GROUP … DROP USER.
    record AlterRoleStmt(RoleSpec role, List<DefElem> options, int action) implements RoleStmt {}

    /// ALTER ROLE … SET; `role` is null for ALL.
    record AlterRoleSetStmt(
            @Nullable RoleSpec role, @Nullable String database, SessionStmt.VariableSetStmt setstmt)
            implements RoleStmt {}

    record DropRoleStmt(List<RoleSpec> roles, boolean missingOk) implements RoleStmt {}

    enum GrantTargetType {
        OBJECT,
        ALL_IN_SCHEMA,
        DEFAULTS
    }

    /// GRANT or REVOKE of privileges. An empty `privileges` means ALL. With ALL_IN_SCHEMA,
    /// `objects` are schemas.
    record GrantStmt(
            boolean isGrant,
            GrantTargetType targtype,
            ObjectType objtype,
            List<ObjectWithArgs> objects,
            List<AccessPriv> privileges,
            List<RoleSpec> grantees,
            boolean grantOption,
            @Nullable RoleSpec grantor,
            DropBehavior behavior)
            implements RoleStmt {}

    /// `privName` is null for ALL (columns).
    record AccessPriv(@Nullable String privName, List<String> cols) {}

    /// The options of a role membership; null for one that the statement does not name. REVOKE …
    /// OPTION FOR names an option as false.
    record MembershipOptions(
            @Nullable Boolean admin, @Nullable Boolean inherit, @Nullable Boolean set) {
        public static final MembershipOptions NONE = new MembershipOptions(null, null, null);
        public static final MembershipOptions ADMIN = new MembershipOptions(true, null, null);
    }

    record GrantRoleStmt(
            List<AccessPriv> grantedRoles,
            List<RoleSpec> granteeRoles,
            boolean isGrant,
            MembershipOptions options,
            @Nullable RoleSpec grantor,
            DropBehavior behavior)
            implements RoleStmt {}

    /// `options` are `roles` and `schemas`.
    record AlterDefaultPrivilegesStmt(List<DefElem> options, GrantStmt action)
            implements RoleStmt {}

    record DropOwnedStmt(List<RoleSpec> roles, DropBehavior behavior) implements RoleStmt {}

    record ReassignOwnedStmt(List<RoleSpec> roles, RoleSpec newrole) implements RoleStmt {}
}
