package dev.mainstay.sql.access;

import dev.mainstay.sql.catalog.BuiltInObjects;
import dev.mainstay.sql.catalog.CatalogKeys;
import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.CatalogView.Namespace;
import dev.mainstay.sql.catalog.CatalogView.Role;
import dev.mainstay.sql.catalog.Grants;
import dev.mainstay.sql.catalog.MaintainGrants;
import dev.mainstay.sql.catalog.PgDatabase;
import dev.mainstay.sql.catalog.Privileges;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.catalog.Routine;
import dev.mainstay.sql.catalog.Shape18;
import dev.mainstay.sql.catalog.UserType;
import dev.mainstay.sql.error.CheckedList;
import dev.mainstay.sql.kind.AclKind;
import dev.mainstay.sql.kind.AclPrivilege;
import dev.mainstay.sql.kind.RelationKind;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The privileges of one role: its own, PUBLIC's, and those it inherits from other roles.
/// PostgreSQL's counterpart is `aclmask`.
public final class RolePrivileges {

    private static final int READ_ALL = 6181;
    private static final int WRITE_ALL = 6182;

    /// The built-in relations that hold users' values: `ha.kv`, `pg_largeobject`, `pg_statistic`
    /// and `pg_statistic_ext_data`.
    private static final Set<Integer> WITH_VALUES =
            Set.of(BuiltInObjects.ETCD_KEYS, 2613, 2619, 3429);

    private final CatalogView catalog;
    private final Role role;

    /// The roles whose privileges it has; null until they are needed, as for a superuser.
    private RoleGraph.@Nullable Groups inherited;

    public RolePrivileges(CatalogView catalog, Role role) {
        this.catalog = catalog;
        this.role = role;
    }

    /// Returns a stand-in for an oid that no role has, with only PUBLIC's privileges.
    public static Role unknownRole(int oid) {
        return new Role(oid, "", false, false, false, false, false, false, false, 0, null, null);
    }

    private RoleGraph.Groups roles() {
        if (inherited == null) {
            inherited = RoleGraph.of(catalog).inherited(role.oid());
        }
        return inherited;
    }

    /// Returns whether the role has all privileges of the other role.
    public boolean hasPrivilegesOf(int other) {
        return role.isSuperuser() || roles().contains(other);
    }

    /// Returns whether the role is a direct or indirect member of the other one, with any options.
    public boolean isMemberOf(int other) {
        return role.isSuperuser() || RoleGraph.of(catalog).isMember(role.oid(), other);
    }

    /// Returns whether the role may SET ROLE to the other one, which needs memberships with the
    /// option SET, but not INHERIT.
    public boolean canSetRole(int other) {
        return role.isSuperuser() || RoleGraph.of(catalog).canSetRole(role.oid(), other);
    }

    /// Returns whether the role may grant membership in the other role.
    public boolean canGrantRole(int other) {
        return role.isSuperuser() || RoleGraph.of(catalog).canGrant(role.oid(), other);
    }

    /// Returns whether the role or any of its groups has the option ADMIN for the other role.
    public boolean isAdminOf(int other) {
        return role.isSuperuser() || RoleGraph.of(catalog).isAdmin(role.oid(), other);
    }

    /// An object or column whose privileges are checked.
    ///
    /// @param acl the ACL of an object that is stored outside the catalog; else null
    public record Target(
            int catalog,
            int object,
            int column,
            AclKind kind,
            int owner,
            @Nullable List<Grants.Grant> acl) {
        public Target(int catalog, int object, int column, AclKind kind, int owner) {
            this(catalog, object, column, kind, owner, null);
        }

        /// Returns the table of a column.
        public Target whole() {
            return new Target(catalog, object, 0, AclKind.RELATION, owner);
        }
    }

    /// @param withOption whether the grant option is required
    public boolean has(Target target, AclPrivilege privilege, boolean withOption) {
        if (role.isSuperuser()) {
            return true;
        }
        if (privilege == AclPrivilege.SELECT && isClosedPast(target)) {
            return false;
        }
        if (!withOption && hasOnAll(target, privilege)) {
            return true;
        }
        boolean isOwner = roles().contains(target.owner);
        if (privilege == AclPrivilege.HISTORY && isOwner) {
            return true;
        }
        if (privilege == AclPrivilege.MAINTAIN
                && maintainsWithoutGrant(target, isOwner, withOption)) {
            return true;
        }
        for (var grant : grants(target)) {
            boolean isMine = grant.grantee() == 0 || roles().contains(grant.grantee());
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

    /// Returns whether the catalog is a past one, and the role may not read an object's old values.
    /// SELECT then counts for nothing, so queries, COPY and `pg_stats` need no check of their own.
    boolean isClosedPast(Target target) {
        return catalog.pastRevision() != 0
                && switch (target.kind) {
                    case RELATION, COLUMN ->
                            (CatalogKeys.isUserDefined(target.object)
                                            || WITH_VALUES.contains(target.object))
                                    && !has(target.whole(), AclPrivilege.HISTORY, false);
                    case LARGE_OBJECT -> !hasPrivilegesOf(target.owner);
                    default -> false;
                };
    }

    private boolean maintainsWithoutGrant(Target target, boolean isOwner, boolean withOption) {
        return withOption
                ? isOwner
                : roles().contains(BuiltInObjects.MAINTAINERS)
                        || (isOwner && !MaintainGrants.isRevokedFrom(target.owner, grants(target)));
    }

    /// Returns whether the role may run VACUUM, ANALYZE, REINDEX, CLUSTER and REFRESH on a
    /// relation.
    public boolean mayMaintain(Relation relation) {
        return has(table(relation, 0), AclPrivilege.MAINTAIN, false);
    }

    /// Returns whether `pg_read_all_data` or `pg_write_all_data` gives the privilege. They do not
    /// cover the keys of the etcd API, which has its own permissions.
    private boolean hasOnAll(Target target, AclPrivilege privilege) {
        return switch (target.kind) {
            case RELATION, COLUMN, SEQUENCE ->
                    target.object != BuiltInObjects.ETCD_KEYS
                            && (privilege == AclPrivilege.SELECT
                                    ? roles().contains(READ_ALL)
                                    : privilege.isIn("awd") && roles().contains(WRITE_ALL));
            case SCHEMA ->
                    privilege == AclPrivilege.USAGE
                            && (roles().contains(READ_ALL) || roles().contains(WRITE_ALL));
            default -> false;
        };
    }

    /// The role in whose name privileges are granted or revoked, and the privileges that it may
    /// grant.
    public record Grantor(int role, String privileges) {}

    /// Chooses the grantor: the owner, if this role has the owner's privileges; else the inherited
    /// role with the most grant options.
    public Grantor grantor(Target target, String wanted) {
        if (hasPrivilegesOf(target.owner)) {
            return new Grantor(target.owner, wanted);
        }
        var grants = new CheckedList<>(grants(target));
        if (target.column != 0) {
            grants.addAll(grants(target.whole()));
        }
        var best = new Grantor(role.oid(), "");
        for (int own : roles().inOrder) {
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

    /// Returns whether the role has any privilege on the object or, for a column, on its table.
    public boolean hasAny(Target target) {
        return Privileges.grantable(target.kind)
                .chars()
                .anyMatch(letter ->
                        has(target, AclPrivilege.of((char) letter), false)
                                || (target.column != 0
                                        && has(
                                                target.whole(),
                                                AclPrivilege.of((char) letter),
                                                false)));
    }

    /// Returns the object's ACL, or the defaults of its kind.
    public List<Grants.Grant> grants(Target target) {
        if (target.acl != null) {
            return target.acl;
        }
        if (SystemRelationGrants.covers(target)) {
            return SystemRelationGrants.current(target, catalog);
        }
        var grants = catalog.grants(target.catalog, target.object, target.column);
        return grants == null ? Privileges.defaults(target.kind, target.owner) : grants.list();
    }

    /// Returns the target for a relation, or for one of its columns if `column` is not 0.
    public static Target table(Relation relation, int column) {
        AclKind kind =
                column != 0
                        ? AclKind.COLUMN
                        : relation.kind() == RelationKind.SEQUENCE
                                ? AclKind.SEQUENCE
                                : AclKind.RELATION;
        return new Target(
                BuiltInObjects.CLASS_RELATION,
                Shape18.shownOid(relation.oid()),
                SystemRelationGrants.storedColumn(relation, column),
                kind,
                relation.owner());
    }

    public static Target database(PgDatabase database) {
        return new Target(
                BuiltInObjects.CLASS_DATABASE,
                database.oid(),
                0,
                AclKind.DATABASE,
                database.owner());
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

    /// Returns the target for a user-defined type or a row type, or null for any other type.
    public static @Nullable Target type(CatalogView catalog, int oid) {
        var user = catalog.userType(oid);
        if (user != null) {
            return type(user);
        }
        var type = catalog.type(oid);
        var relation = type == null ? null : catalog.relation(type.relation());
        return relation == null ? null : rowType(relation);
    }

    public static Target rowType(Relation relation) {
        return new Target(
                BuiltInObjects.CLASS_TYPE, relation.rowType(), 0, AclKind.TYPE, relation.owner());
    }

    public static Target type(UserType type) {
        return new Target(BuiltInObjects.CLASS_TYPE, type.oid(), 0, AclKind.TYPE, type.owner());
    }
}
