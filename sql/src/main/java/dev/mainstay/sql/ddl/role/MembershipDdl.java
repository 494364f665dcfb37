package dev.mainstay.sql.ddl.role;

import static java.util.Objects.requireNonNullElse;

import dev.mainstay.sql.access.RoleGraph;
import dev.mainstay.sql.ast.RoleStmt.GrantRoleStmt;
import dev.mainstay.sql.ast.RoleStmt.MembershipOptions;
import dev.mainstay.sql.catalog.BuiltInObjects;
import dev.mainstay.sql.catalog.RoleMembership;
import dev.mainstay.sql.ddl.DdlStatement;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import org.jspecify.annotations.Nullable;

/// GRANT and REVOKE of roles.
///
/// A role has one membership in another, as in PostgreSQL 15. Later versions keep one for each
/// grantor, and a member has the options of all of them. So a further grantor only adds options.
public final class MembershipDdl {

    private final DdlStatement ddl;

    public MembershipDdl(DdlStatement ddl) {
        this.ddl = ddl;
    }

    public void run(GrantRoleStmt statement) {
        for (var granted : statement.grantedRoles()) {
            int role = ddl.role(String.valueOf(granted.privName()));
            new RolePermissions(ddl).checkMembers(role);
            int grantor = ddl.owner();
            if (statement.grantor() != null && statement.isGrant()) {
                grantor = ddl.role(statement.grantor());
                new RolePermissions(ddl).checkGrantor(grantor);
            }
            for (var grantee : statement.granteeRoles()) {
                if (statement.isGrant()) {
                    join(role, ddl.role(grantee), grantor, statement.options());
                } else {
                    leave(role, ddl.role(grantee), statement.options());
                }
            }
        }
    }

    void join(int role, int member, MembershipOptions options) {
        join(role, member, ddl.owner(), options);
    }

    private void join(int role, int member, int grantor, MembershipOptions options) {
        checkPossible(role, member);
        var fresh = changed(new RoleMembership(role, member, grantor, false), grantor, options);
        var known = find(role, member);
        if (known == null) {
            ddl.put(fresh);
            return;
        }
        boolean isSameGrantor =
                known.grantor() == grantor
                        || (isSuperuser(known.grantor()) && isSuperuser(grantor));
        var wanted = isSameGrantor ? options : added(known, fresh);
        if (changed(known, known.grantor(), wanted).equals(known)) {
            ddl.notice(
                    "role \"%s\" is already a member of role \"%s\""
                            .formatted(name(member), name(role)));
        } else {
            ddl.put(changed(known, grantor, wanted));
        }
    }

    /// Returns the options that a further grantor's membership adds to the known one.
    private MembershipOptions added(RoleMembership known, RoleMembership further) {
        boolean addsInherit = further.inherits(ddl.view()) && !known.inherits(ddl.view());
        return new MembershipOptions(
                known.isAdmin() || further.isAdmin(),
                addsInherit ? Boolean.TRUE : null,
                known.canSet() || further.canSet());
    }

    private static RoleMembership changed(
            RoleMembership old, int grantor, MembershipOptions options) {
        return new RoleMembership(
                old.role(),
                old.member(),
                grantor,
                requireNonNullElse(options.admin(), old.isAdmin()),
                options.inherit() == null ? old.inherit() : options.inherit(),
                requireNonNullElse(options.set(), old.canSet()));
    }

    private void checkPossible(int role, int member) {
        if (role == BuiltInObjects.DATABASE_OWNER || member == BuiltInObjects.DATABASE_OWNER) {
            throw SqlErrors.internal(
                    "role \"pg_database_owner\" cannot "
                            + (role == BuiltInObjects.DATABASE_OWNER
                                    ? "have explicit members"
                                    : "be a member of any role"));
        }
        if (RoleGraph.of(ddl.view()).isMember(role, member)) {
            throw new SqlException(
                    SqlState.INVALID_GRANT_OPERATION,
                    "role \"%s\" is a member of role \"%s\"".formatted(name(role), name(member)));
        }
    }

    /// Revokes the named options, or the whole membership if none is named.
    void leave(int role, int member, MembershipOptions options) {
        var known = find(role, member);
        if (known == null) {
            ddl.warn(
                    SqlState.WARNING,
                    "role \"%s\" is not a member of role \"%s\""
                            .formatted(name(member), name(role)));
        } else if (options.equals(MembershipOptions.NONE)) {
            ddl.drop(known);
        } else {
            ddl.put(changed(known, known.grantor(), options));
        }
    }

    private @Nullable RoleMembership find(int role, int member) {
        return (RoleMembership) ddl.view().object(new RoleMembership(role, member, 0, false).key());
    }

    private boolean isSuperuser(int oid) {
        var role = ddl.view().role(oid);
        return role != null && role.isSuperuser();
    }

    private String name(int role) {
        return ddl.view().requireRole(role).name();
    }
}
