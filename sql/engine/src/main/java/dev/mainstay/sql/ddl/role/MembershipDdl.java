package dev.mainstay.sql.ddl.role;

import static java.util.Objects.requireNonNullElse;

import dev.mainstay.sql.access.RoleGraph;
import dev.mainstay.sql.access.RolePrivileges;
import dev.mainstay.sql.ast.DropBehavior;
import dev.mainstay.sql.ast.RoleStmt.GrantRoleStmt;
import dev.mainstay.sql.ast.RoleStmt.MembershipOptions;
import dev.mainstay.sql.catalog.BuiltInObjects;
import dev.mainstay.sql.catalog.RoleMembership;
import dev.mainstay.sql.ddl.DdlStatement;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.setting.NameList;
import dev.mainstay.statemachine.mvcc.CatalogPrefix;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// GRANT and REVOKE of roles.
///
/// As in PostgreSQL 16, each grantor's grant is kept. A REVOKE that succeeds has ended what it
/// names: one grantor's grant with GRANTED BY, and else all grants. Where a grant names INHERIT or
/// SET, the restrictions of 16 hold too: a REVOKE needs the privileges of each grantor, and CASCADE
/// if the member has passed the role on.
public final class MembershipDdl {

    private final DdlStatement ddl;

    public MembershipDdl(DdlStatement ddl) {
        this.ddl = ddl;
    }

    public void run(GrantRoleStmt statement) {
        for (var granted : statement.grantedRoles()) {
            int role = ddl.role(String.valueOf(granted.privName()));
            new RolePermissions(ddl).checkMembers(role, statement.isGrant() ? "grant" : "revoke");
            var named = statement.grantor();
            int grantor = named == null ? ddl.owner() : ddl.role(named);
            if (statement.isGrant()) {
                new RolePermissions(ddl).checkGrantor(grantor, role);
            }
            for (var grantee : statement.granteeRoles()) {
                if (statement.isGrant()) {
                    join(role, ddl.role(grantee), grantor, statement.options());
                } else {
                    leave(
                            role,
                            ddl.role(grantee),
                            new Revocation(
                                    named == null ? null : grantor,
                                    statement.options(),
                                    statement.behavior()));
                }
            }
        }
    }

    void join(int role, int member, MembershipOptions options) {
        join(role, member, ddl.owner(), options);
    }

    /// Gives the creator of a role the memberships that `createrole_self_grant` asks for. Under the
    /// rules of 18 the creator always gets the option ADMIN.
    void joinCreator(int role) {
        var words =
                NameList.parse(
                        requireNonNullElse(ddl.context.env().setting("createrole_self_grant"), ""));
        var options =
                requireNonNullElse(words, List.<String>of()).stream()
                        .map(word -> word.toLowerCase(Locale.ROOT))
                        .toList();
        boolean grantsItself = !options.isEmpty() && !ddl.permissions().isSuperuser();
        if (grantsItself || new RolePermissions(ddl).needsAdminOption()) {
            join(
                    role,
                    ddl.owner(),
                    BuiltInObjects.SUPERUSER,
                    new MembershipOptions(true, false, false));
        }
        if (!grantsItself) {
            return;
        }
        join(
                role,
                ddl.owner(),
                new MembershipOptions(false, options.contains("inherit"), options.contains("set")));
    }

    private void join(int role, int member, int named, MembershipOptions options) {
        checkPossible(role, member);
        var grants = grants(role, member);
        var plain = new RoleMembership(role, member, named, false);
        boolean isNewer =
                changed(plain, named, options).isNewer()
                        || grants.stream().anyMatch(RoleMembership::isNewer);
        int grantor =
                isNewer || isNewerAdmin(role, adminFor(role, named))
                        ? adminFor(role, named)
                        : named;
        if (isNewer && Boolean.TRUE.equals(options.admin())) {
            checkNotCircular(role, member, grantor);
        }
        var known = grants.stream().filter(grant -> isBy(grant, grantor)).findFirst().orElse(null);
        if (known == null) {
            grants.add(changed(new RoleMembership(role, member, grantor, false), grantor, options));
        } else if (changed(known, known.grantor(), options).equals(known)) {
            ddl.notice(
                    "role \"%s\" is already a member of role \"%s\""
                            .formatted(name(member), name(role)));
            return;
        } else {
            grants.set(grants.indexOf(known), changed(known, grantor, options));
        }
        ddl.put(RoleMembership.of(grants));
    }

    /// Returns the role whose ADMIN option a user acts by: its own, or else that of a group. If
    /// there is none, returns the user.
    private int adminFor(int role, int user) {
        if (isSuperuser(user) || isAdmin(role, user)) {
            return user;
        }
        var privileges = new RolePrivileges(ddl.view(), ddl.view().requireRole(user));
        return ddl.view().objects(CatalogPrefix.ROLE_MEMBERSHIP).stream()
                .map(RoleMembership.class::cast)
                .filter(one ->
                        one.role() == role
                                && one.isAdmin()
                                && privileges.hasPrivilegesOf(one.member()))
                .map(RoleMembership::member)
                .findFirst()
                .orElse(user);
    }

    private boolean isAdmin(int role, int member) {
        return grants(role, member).stream().anyMatch(RoleMembership::isAdmin);
    }

    private boolean isNewerAdmin(int role, int member) {
        return grants(role, member).stream().anyMatch(grant -> grant.isAdmin() && grant.isNewer());
    }

    /// Refuses ADMIN for a member from which the grantor has its own, because such a grant would
    /// outlast every REVOKE from the member.
    private void checkNotCircular(int role, int member, int grantor) {
        var seen = new HashSet<>(List.of(member));
        var open = new ArrayDeque<>(List.of(grantor));
        while (!open.isEmpty()) {
            int next = open.pop();
            if (isSuperuser(next) || !isAdmin(role, next)) {
                return;
            }
            if (seen.add(next)) {
                grants(role, next).stream()
                        .filter(RoleMembership::isAdmin)
                        .forEach(grant -> open.push(grant.grantor()));
            }
        }
        throw new SqlException(
                SqlState.INVALID_GRANT_OPERATION,
                "ADMIN option cannot be granted back to your own grantor");
    }

    /// All superusers count as one grantor.
    private boolean isBy(RoleMembership grant, int grantor) {
        return grant.grantor() == grantor || (isSuperuser(grant.grantor()) && isSuperuser(grantor));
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

    /// @param grantor the role that GRANTED BY names; null for all grantors
    /// @param options the options to revoke; none for the grants themselves
    private record Revocation(
            @Nullable Integer grantor, MembershipOptions options, DropBehavior behavior) {}

    void leave(int role, int member) {
        leave(role, member, new Revocation(null, MembershipOptions.NONE, DropBehavior.RESTRICT));
    }

    private void leave(int role, int member, Revocation revocation) {
        var grants = grants(role, member);
        var grantor = revocation.grantor;
        var revoked =
                grants.stream()
                        .filter(grant ->
                                grantor == null
                                        ? !isOwnAdmin(grant, grants)
                                        : isNamed(grant, grantor))
                        .toList();
        if (revoked.isEmpty()) {
            var message =
                    grantor == null
                            ? "role \"%s\" is not a member of role \"%s\""
                                    .formatted(name(member), name(role))
                            : "role \"%s\" has not been granted membership in role \"%s\" by role \"%s\""
                                    .formatted(name(member), name(role), name(grantor));
            ddl.warn(SqlState.WARNING, message);
            return;
        }
        if (grants.stream().anyMatch(RoleMembership::isNewer)) {
            revoked.stream()
                    .filter(grant ->
                            revocation.options.equals(MembershipOptions.NONE)
                                    || !changed(grant, grant.grantor(), revocation.options)
                                            .equals(grant))
                    .forEach(this::checkRevocable);
        }
        var left = new ArrayList<RoleMembership>();
        for (var grant : grants) {
            if (!revoked.contains(grant)) {
                left.add(grant);
            } else if (!revocation.options.equals(MembershipOptions.NONE)) {
                left.add(changed(grant, grant.grantor(), revocation.options));
            }
        }
        if (replace(grants, left)) {
            revokeDependents(
                    role,
                    member,
                    revocation.behavior,
                    revoked.stream().anyMatch(RoleMembership::isNewer));
        }
    }

    /// Returns whether a grant only lets the current role administer a role that it has also
    /// granted to itself. A role's creator keeps such a grant when it revokes its own.
    private boolean isOwnAdmin(RoleMembership grant, List<RoleMembership> grants) {
        int user = ddl.owner();
        return grant.member() == user
                && !isBy(grant, user)
                && !grant.canSet()
                && !grant.inherits(ddl.view())
                && grants.stream().anyMatch(own -> isBy(own, user));
    }

    /// Returns whether GRANTED BY names a grant, by its grantor or by the role that the session's
    /// catalogs show in that place.
    private boolean isNamed(RoleMembership grant, int grantor) {
        boolean showsOther = ddl.view().hasShape18() || ddl.view().role(grant.grantor()) == null;
        return isBy(grant, grantor) || (showsOther && grant.shownGrantor(ddl.view()) == grantor);
    }

    private void checkRevocable(RoleMembership grant) {
        if (!ddl.permissions().hasPrivilegesOf(grant.grantor())
                && !new RolePermissions(ddl).managesAllRoles()) {
            throw SqlErrors.denied(
                            "permission denied to revoke privileges granted by role \"%s\""
                                    .formatted(name(grant.shownGrantor(ddl.view()))))
                    .withHint("To revoke only your own grant, add GRANTED BY.");
        }
    }

    /// Stores what is left of a membership, and returns whether the member has lost ADMIN.
    private boolean replace(List<RoleMembership> before, List<RoleMembership> left) {
        var old = RoleMembership.of(before);
        if (left.isEmpty()) {
            ddl.drop(old);
        } else {
            ddl.put(RoleMembership.of(left));
        }
        return old.isAdmin()
                && left.stream().noneMatch(RoleMembership::isAdmin)
                && !isSuperuser(old.member());
    }

    /// Handles the grants of a role by a member that has lost its ADMIN option.
    ///
    /// @param isNewer whether the revoked grant has named INHERIT or SET
    private void revokeDependents(int role, int admin, DropBehavior behavior, boolean isNewer) {
        var grantors = new ArrayDeque<>(List.of(admin));
        while (!grantors.isEmpty()) {
            int grantor = grantors.pop();
            for (var object : List.copyOf(ddl.view().objects(CatalogPrefix.ROLE_MEMBERSHIP))) {
                var membership = (RoleMembership) object;
                var left =
                        membership.grants().stream()
                                .filter(grant -> grant.role() != role || grant.grantor() != grantor)
                                .toList();
                if (left.size() == membership.grants().size()) {
                    continue;
                }
                if (behavior == DropBehavior.CASCADE) {
                    if (replace(membership.grants(), left)) {
                        grantors.add(membership.member());
                    }
                } else if (isNewer
                        || membership.grants().stream()
                                .anyMatch(grant -> grant.isNewer() && !left.contains(grant))) {
                    throw SqlErrors.stillDependedOn("dependent privileges exist")
                            .withHint("Use CASCADE to revoke them too.");
                }
            }
        }
    }

    /// Returns a list of a membership's grants that the caller may change.
    private List<RoleMembership> grants(int role, int member) {
        return ddl.view().object(new RoleMembership(role, member, 0, false).key())
                        instanceof RoleMembership known
                ? new ArrayList<>(known.grants())
                : new ArrayList<>();
    }

    private boolean isSuperuser(int oid) {
        var role = ddl.view().role(oid);
        return role != null && role.isSuperuser();
    }

    private String name(int role) {
        return ddl.view().requireRole(role).name();
    }
}
