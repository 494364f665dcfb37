package dev.mainstay.sql.access;

import dev.mainstay.sql.catalog.BuiltInObjects;
import dev.mainstay.sql.catalog.CatalogKeys;
import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.CatalogView.Namespace;
import dev.mainstay.sql.catalog.CatalogView.Role;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.catalog.Routine;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.function.Env;
import dev.mainstay.sql.kind.AclPrivilege;
import dev.mainstay.sql.kind.RoutineKind;
import dev.mainstay.sql.query.Query;
import dev.mainstay.sql.query.TableUse;
import dev.mainstay.sql.query.TableUses;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Whether a role may run a query: 42501 if not.
public final class AccessControl {

    /// Catalogs that not everybody may read.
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
                    "pg_user_mapping");

    private final RolePrivileges rights;

    private AccessControl(CatalogView catalog, Role role) {

        this.rights = new RolePrivileges(catalog, role);
    }

    /// What a query reads and writes.
    public static List<TableUse> accesses(Query query, CatalogView catalog) {
        return TableUses.of(query, view -> isInvoked(view, catalog));
    }

    private static boolean isInvoked(int view, CatalogView catalog) {
        var relation = catalog.relation(view);
        return relation != null && relation.isOn("security_invoker");
    }

    public static void check(CatalogView catalog, int user, List<TableUse> accesses) {
        if (accesses.isEmpty()) {
            return;
        }
        var role = limited(catalog, user);
        if (role == null) {
            return;
        }
        var own = new AccessControl(catalog, role);
        for (var access : accesses) {
            var relation = catalog.relation(access.relation());
            if (relation == null) {
                continue;
            }
            var view = access.asOwnerOf() == 0 ? null : catalog.relation(access.asOwnerOf());
            if (view == null) {

                own.check(relation, access);
                continue;
            }
            var owner = catalog.role(view.owner());
            if (owner != null && !owner.isSuperuser()) {
                new AccessControl(catalog, owner).check(relation, access);
            }
        }
    }

    /// The role, or null for a superuser. 42704 if it has been dropped: its sessions go on, without
    /// any right.
    private static @Nullable Role limited(CatalogView catalog, int user) {
        var role = catalog.role(user);
        if (role == null) {
            throw gone(user);
        }
        return role.isSuperuser() ? null : role;
    }

    /// For a session whose role has been dropped.
    public static SqlException gone(int role) {
        return new SqlException(
                SqlState.UNDEFINED_OBJECT, "invalid role OID: " + Integer.toUnsignedString(role));
    }

    /// That the role has at least one of these privileges on the relation.
    public static void checkAny(
            CatalogView catalog, int user, Relation relation, String privileges) {
        var role = limited(catalog, user);
        if (role == null) {
            return;
        }
        var target = RolePrivileges.table(relation, 0);
        var rights = new RolePrivileges(catalog, role);
        if (privileges
                .chars()
                .noneMatch(letter -> rights.has(target, AclPrivilege.of((char) letter), false))) {
            throw denied(kind(relation), relation.name());
        }
    }

    /// That a role may give these columns of new rows.
    public static void checkInsert(
            CatalogView catalog, int user, Relation table, List<Integer> columns) {
        var needed =
                new TableUse(
                        table.oid(), 0, TableUse.Purpose.WRITE, "a", Set.of(), Set.copyOf(columns));
        check(catalog, user, List.of(needed));
    }

    /// That a role may call a function.
    public static void checkExecute(CatalogView catalog, int user, Routine routine) {
        var role = limited(catalog, user);
        if (role == null) {
            return;
        }
        if (!new RolePrivileges(catalog, role)
                .has(RolePrivileges.routine(routine), AclPrivilege.EXECUTE, false)) {
            throw denied(
                    routine.kind() == RoutineKind.PROCEDURE ? "procedure" : "function",
                    routine.name());
        }
    }

    /// Whether a role may look up what is in a schema.
    public static boolean mayUse(CatalogView catalog, int user, Namespace schema) {
        var role = catalog.role(user);
        return new RolePrivileges(catalog, role == null ? RolePrivileges.nobody(user) : role)
                .has(RolePrivileges.schema(schema), AclPrivilege.USAGE, false);
    }

    /// That the session's user may name what lies in a schema. The search path holds only such, and
    /// the session's own temporary one.
    public static void checkSchema(Env env, CatalogView catalog, int namespace) {
        if (catalog.searchPath().contains(namespace)) {
            return;
        }
        var schema = catalog.namespace(namespace);
        if (schema != null && !mayUse(catalog, env.session().backend().currentRole(), schema)) {
            throw denied("schema", schema.name());
        }
    }

    /// Whether it is one of the computed relations that everybody may read.
    public static boolean isPublic(Relation relation) {
        return Integer.compareUnsigned(relation.oid(), CatalogKeys.FIRST_OID) < 0
                && relation.oid() != BuiltInObjects.ETCD_KEYS
                && !SECRET.contains(relation.name());
    }

    /// Whether an error may show the role these columns of a row; 0 stands for all.
    public static boolean mayRead(
            CatalogView catalog, int user, Relation table, List<Integer> columns) {
        var role = catalog.role(user);
        if (role == null) {
            return false;
        }
        var control = new AccessControl(catalog, role);
        return control.hasColumn(table, 0, AclPrivilege.SELECT)
                || columns.stream()
                        .allMatch(column -> control.hasColumn(table, column, AclPrivilege.SELECT));
    }

    private static SqlException denied(String kind, String name) {
        return new SqlException(
                SqlState.INSUFFICIENT_PRIVILEGE, "permission denied for " + kind + " " + name);
    }

    private void check(Relation relation, TableUse access) {
        if (isPublic(relation) && access.privileges().equals("r")) {
            return;
        }
        for (char letter : access.privileges().toCharArray()) {
            var privilege = AclPrivilege.of(letter);
            if (!rights.has(RolePrivileges.table(relation, 0), privilege, false)
                    && !hasByColumn(relation, access, privilege)) {
                throw denied(kind(relation), relation.name());
            }
        }
    }

    private static String kind(Relation relation) {
        return switch (relation.kind()) {
            case VIEW -> "view";
            case MATERIALIZED_VIEW -> "materialized view";
            case SEQUENCE -> "sequence";
            default -> "table";
        };
    }

    private boolean hasByColumn(Relation relation, TableUse access, AclPrivilege privilege) {
        if (privilege == AclPrivilege.DELETE) {
            return false;
        }
        var columns = privilege == AclPrivilege.SELECT ? access.read() : access.written();
        if (columns.isEmpty() || columns.contains(0)) {
            var all = relation.columns().stream().filter(column -> !column.isDropped());
            return columns.isEmpty()
                    ? all.anyMatch(column -> hasColumn(relation, column.number(), privilege))
                    : all.allMatch(column -> hasColumn(relation, column.number(), privilege));
        }
        return columns.stream().allMatch(column -> hasColumn(relation, column, privilege));
    }

    private boolean hasColumn(Relation relation, int column, AclPrivilege privilege) {
        return rights.has(RolePrivileges.table(relation, column), privilege, false);
    }
}
