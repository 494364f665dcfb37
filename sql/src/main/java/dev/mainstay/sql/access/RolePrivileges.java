package dev.mainstay.sql.access;

import dev.mainstay.sql.catalog.BuiltInObjects;
import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.CatalogView.Namespace;
import dev.mainstay.sql.catalog.CatalogView.Role;
import dev.mainstay.sql.catalog.Grants;
import dev.mainstay.sql.catalog.Privileges;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.catalog.RoleMembership;
import dev.mainstay.sql.catalog.Routine;
import dev.mainstay.sql.catalog.UserType;
import dev.mainstay.sql.error.CheckedList;
import dev.mainstay.sql.kind.AclKind;
import dev.mainstay.sql.kind.AclPrivilege;
import dev.mainstay.sql.kind.RelationKind;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/// What one role may do, by itself, as everybody, and by the roles that it is a member of.
public final class RolePrivileges {

    public static final Target DATABASE =
            new Target(
                    BuiltInObjects.CLASS_DATABASE,
                    BuiltInObjects.DATABASE,
                    0,
                    AclKind.DATABASE,
                    BuiltInObjects.SUPERUSER);

    private static final int READ_ALL = 6181;
    private static final int WRITE_ALL = 6182;

    private final CatalogView catalog;
    private final Role role;

    /// Itself first.
    private final Set<Integer> roles = new LinkedHashSet<>();

    public RolePrivileges(CatalogView catalog, Role role) {
        this.catalog = catalog;
        this.role = role;
        addWithGroups(role.oid());
    }

    /// For a number that no role has: it may do what PUBLIC may.
    public static Role nobody(int oid) {
        return new Role(oid, "", false, false, false, false, false, false, false, 0, null, null);
    }

    private void addWithGroups(int member) {
        if (!roles.add(member)) {
            return;
        }
        var known = catalog.role(member);
        if (known != null && !known.inherits()) {
            return;
        }
        for (var m : memberships()) {
            if (m.member() == member) {
                addWithGroups(m.role());
            }
        }
    }

    /// Looked for once in each state of the catalog: rights are asked for with every statement.
    private List<RoleMembership> memberships() {
        var kept = catalog.derived().computeIfAbsent("memberships", _ -> Memberships.in(catalog));
        return ((Memberships) kept).all;
    }

    private record Memberships(List<RoleMembership> all) {

        static Memberships in(CatalogView catalog) {
            var all = new CheckedList<RoleMembership>();
            for (var object : catalog.objects()) {
                if (object instanceof RoleMembership m) {
                    all.add(m);
                }
            }
            return new Memberships(List.copyOf(all));
        }
    }

    /// Whether it has all that the other role has.
    public boolean isMemberOf(int other) {
        return role.isSuperuser() || roles.contains(other);
    }

    /// Whether it may SET ROLE to the other one: for that nothing needs to be inherited.
    public boolean mayBecome(int other) {
        return role.isSuperuser() || leadsTo(role.oid(), other, new HashSet<>());
    }

    private boolean leadsTo(int member, int group, Set<Integer> seen) {
        if (member == group) {
            return true;
        }
        for (var m : memberships()) {
            if (m.member() == member && seen.add(m.role()) && leadsTo(m.role(), group, seen)) {
                return true;
            }
        }
        return false;
    }

    /// Whether it may let others in.
    public boolean isAdminOf(int other) {
        if (role.isSuperuser()) {
            return true;
        }
        for (var m : memberships()) {
            if (m.role() == other && m.isAdmin() && mayBecome(m.member())) {
                return true;
            }
        }
        return false;
    }

    /// An object whose grants are asked; `kind` as [Privileges#all] has it.
    public record Target(int catalog, int object, int column, AclKind kind, int owner) {

        /// The table of a column.
        public Target whole() {
            return new Target(catalog, object, 0, AclKind.RELATION, owner);
        }
    }

    /// @param withOption whether it must be allowed to hand the privilege on
    public boolean has(Target target, AclPrivilege privilege, boolean withOption) {
        if (role.isSuperuser()) {
            return true;
        }
        if (!withOption && hasOnAll(target, privilege)) {
            return true;
        }
        boolean isOwner = roles.contains(target.owner);
        for (var grant : grants(target)) {
            boolean isMine = grant.grantee() == 0 || roles.contains(grant.grantee());
            var letters = withOption ? grant.options() : grant.privileges();
            if (isMine && privilege.isIn(letters)) {
                return true;
            }
            if (isMine && isOwner && privilege.isIn(grant.privileges())) {
                return true;
            }
        }
        return false;
    }

    /// By `pg_read_all_data` and `pg_write_all_data`. They do not open the keys of the etcd API,
    /// which has permissions of its own.
    private boolean hasOnAll(Target target, AclPrivilege privilege) {
        return switch (target.kind) {
            case RELATION, COLUMN, SEQUENCE ->
                    target.object != BuiltInObjects.ETCD_KEYS
                            && (privilege == AclPrivilege.SELECT
                                    ? roles.contains(READ_ALL)
                                    : privilege.isIn("awd") && roles.contains(WRITE_ALL));
            case SCHEMA ->
                    privilege == AclPrivilege.USAGE
                            && (roles.contains(READ_ALL) || roles.contains(WRITE_ALL));
            default -> false;
        };
    }

    /// In whose name privileges are granted or revoked, and those for which that is allowed.
    public record Grantor(int role, String privileges) {}

    /// The owner if it may act for that one, else that of its roles which may hand on most.
    public Grantor grantor(Target target, String wanted) {
        if (isMemberOf(target.owner)) {
            return new Grantor(target.owner, wanted);
        }
        var grants = new CheckedList<>(grants(target));
        if (target.column != 0) {
            grants.addAll(grants(target.whole()));
        }
        var best = new Grantor(role.oid(), "");
        for (int own : roles) {
            var options = new StringBuilder();
            grants.stream()
                    .filter(grant -> grant.grantee() == own)
                    .forEach(grant -> options.append(grant.options()));
            var allowed = Privileges.common(wanted, options.toString());
            if (allowed.length() > best.privileges.length()) {
                best = new Grantor(own, allowed);
            }
        }
        return best;
    }

    /// Whether it has any privilege at all on the object, or on the table of a column.
    public boolean hasAny(Target target) {
        return Privileges.all(target.kind)
                .chars()
                .anyMatch(letter ->
                        has(target, AclPrivilege.of((char) letter), false)
                                || (target.column != 0
                                        && has(
                                                target.whole(),
                                                AclPrivilege.of((char) letter),
                                                false)));
    }

    /// What is granted on the object.
    public List<Grants.Grant> grants(Target target) {
        var grants = catalog.grants(target.catalog, target.object, target.column);
        return grants == null ? Privileges.defaults(target.kind, target.owner) : grants.list();
    }

    /// The rights on a relation, or with `column` on a column of it; null if there is none.
    public static Target table(Relation relation, int column) {
        AclKind kind =
                column != 0
                        ? AclKind.COLUMN
                        : relation.kind() == RelationKind.SEQUENCE
                                ? AclKind.SEQUENCE
                                : AclKind.RELATION;
        return new Target(
                BuiltInObjects.CLASS_RELATION, relation.oid(), column, kind, relation.owner());
    }

    public static Target routine(Routine routine) {
        return new Target(
                BuiltInObjects.CLASS_PROCEDURE,
                routine.oid(),
                0,
                AclKind.FUNCTION,
                routine.owner());
    }

    public static Target schema(Namespace schema) {
        return new Target(
                BuiltInObjects.CLASS_NAMESPACE, schema.oid(), 0, AclKind.SCHEMA, schema.owner());
    }

    public static Target type(UserType type) {
        return new Target(BuiltInObjects.CLASS_TYPE, type.oid(), 0, AclKind.TYPE, type.owner());
    }
}
