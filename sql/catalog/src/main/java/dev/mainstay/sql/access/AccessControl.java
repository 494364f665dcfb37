package dev.mainstay.sql.access;

import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.CatalogView.Namespace;
import dev.mainstay.sql.catalog.CatalogView.Role;
import dev.mainstay.sql.catalog.PastCatalog;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.catalog.Routine;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.function.Env;
import dev.mainstay.sql.kind.AclPrivilege;
import dev.mainstay.sql.query.Query;
import dev.mainstay.sql.query.TableUse;
import dev.mainstay.sql.query.TableUses;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Checks a role's privileges for a statement, and throws 42501 if one is missing. PostgreSQL's
/// counterpart is `ExecCheckRTPerms`.
public final class AccessControl {

    private final RolePrivileges rights;

    private AccessControl(CatalogView catalog, Role role) {

        this.rights = new RolePrivileges(catalog, role);
    }

    /// Returns the tables and columns that a query reads and writes.
    public static List<TableUse> accesses(Query query, CatalogView catalog) {
        return TableUses.of(query, view -> isSecurityInvoker(view, catalog));
    }

    public static boolean isSecurityInvoker(int view, CatalogView catalog) {
        var relation = catalog.relation(view);
        return relation != null && relation.isOn("security_invoker");
    }

    public static void check(CatalogView catalog, int user, List<TableUse> accesses) {
        if (accesses.isEmpty()) {
            return;
        }
        var role = unlessSuperuser(catalog, user);
        if (role == null) {
            return;
        }
        var own = new AccessControl(catalog, role);
        for (var access : accesses) {
            var past = access.past();
            if (past != null) {
                checkMoved(past.catalog(), user, past.descriptor());
                new AccessControl(past.catalog(), role).check(past.descriptor(), access);
                continue;
            }
            var relation = catalog.relation(access.relation());
            if (relation == null) {
                continue;
            }
            var view = access.asOwnerOf() == 0 ? null : catalog.relation(access.asOwnerOf());
            if (view == null) {

                checkMoved(catalog, user, relation);
                own.check(relation, access);
                continue;
            }
            var owner = catalog.role(view.owner());
            if (owner != null && !owner.isSuperuser()) {
                new AccessControl(catalog, owner).check(relation, access);
            }
        }
    }

    /// A reader of the past names a relation by its old schema, but needs today's schema too.
    private static void checkMoved(CatalogView catalog, int user, Relation relation) {
        var schema = PastCatalog.movedTo(catalog, relation.oid());
        if (schema != null && !mayUse(PastCatalog.present(catalog), user, schema)) {
            throw denied("schema", schema.name());
        }
    }

    /// Returns the role, or null for a superuser. Throws 42704 if the role has been dropped: its
    /// sessions continue without any privilege.
    private static @Nullable Role unlessSuperuser(CatalogView catalog, int user) {
        var role = catalog.role(user);
        if (role == null) {
            throw droppedRole(user);
        }
        return role.isSuperuser() ? null : role;
    }

    /// Returns the error for a session whose role has been dropped.
    public static SqlException droppedRole(int role) {
        return SqlErrors.undefinedObject("invalid role OID: " + Integer.toUnsignedString(role));
    }

    /// Checks that the role has at least one of these privileges on the relation.
    public static void checkAny(
            CatalogView catalog, int user, Relation relation, String privileges) {
        var role = unlessSuperuser(catalog, user);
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

    /// Checks that the role may insert into these columns.
    public static void checkInsert(
            CatalogView catalog, int user, Relation table, List<Integer> columns) {
        var needed =
                new TableUse(
                        table.oid(), 0, TableUse.Purpose.WRITE, "a", Set.of(), Set.copyOf(columns));
        check(catalog, user, List.of(needed));
    }

    /// Checks that the role may call a routine.
    public static void checkExecute(CatalogView catalog, int user, Routine routine) {
        var role = unlessSuperuser(catalog, user);
        if (role == null) {
            return;
        }
        if (!new RolePrivileges(catalog, role)
                .has(RolePrivileges.routine(routine), AclPrivilege.EXECUTE, false)) {
            throw denied(routine);
        }
    }

    /// Checks that the role may use a past catalog, whose function bodies, defaults and comments
    /// may have values that were removed since. The role must own the database, or be able to read
    /// the past of one of its relations.
    public static void checkPastCatalog(CatalogView past, int user) {
        var role = unlessSuperuser(past, user);
        if (role == null) {
            return;
        }
        var rights = new RolePrivileges(past, role);
        if (!rights.hasPrivilegesOf(past.currentDatabase().owner())
                && past.relations().stream()
                        .filter(relation -> relation.session() == 0)
                        .map(relation -> RolePrivileges.table(relation, 0))
                        .noneMatch(table -> rights.has(table, AclPrivilege.HISTORY, false))) {
            throw SqlErrors.denied(
                            "permission denied to read the past of database "
                                    + past.currentDatabase().name())
                    .withDetail("ha.as_of needs the privilege HISTORY on a relation of that time.");
        }
    }

    /// Checks that the role may run a SECURITY DEFINER routine in the past, which only its owner
    /// may. The routine would lend its owner's access to dropped tables and old views, and would
    /// accept old passwords.
    public static void checkExecuteInPast(CatalogView catalog, int user, Routine routine) {
        var role = unlessSuperuser(catalog, user);
        if (role != null && !new RolePrivileges(catalog, role).hasPrivilegesOf(routine.owner())) {
            throw denied(routine)
                    .withDetail(
                            "Under ha.as_of, only its owner may call a SECURITY DEFINER routine.");
        }
    }

    private static SqlException denied(Routine routine) {
        return denied(routine.kind().name().toLowerCase(Locale.ROOT), routine.name());
    }

    /// Returns whether the role has USAGE on a schema.
    public static boolean mayUse(CatalogView catalog, int user, Namespace schema) {
        var role = catalog.role(user);
        return new RolePrivileges(catalog, role == null ? RolePrivileges.unknownRole(user) : role)
                .has(RolePrivileges.schema(schema), AclPrivilege.USAGE, false);
    }

    /// Checks that the current role may use a schema. Schemas on the search path pass, since it
    /// holds only usable ones and the session's temporary schema.
    public static void checkSchema(Env env, CatalogView catalog, int namespace) {
        if (catalog.searchPath().contains(namespace)) {
            return;
        }
        var schema = catalog.namespace(namespace);
        if (schema != null && !mayUse(catalog, env.session().identity().currentRole(), schema)) {
            throw denied("schema", schema.name());
        }
    }

    /// Returns whether an error may show these columns of a row to the role; 0 stands for all.
    public static boolean mayRead(
            CatalogView catalog, int user, Relation table, List<Integer> columns) {
        var role = catalog.role(user);
        if (role == null || TablePolicies.isActive(catalog, user, table)) {
            return false;
        }
        var control = new AccessControl(catalog, role);
        return control.hasColumn(table, 0, AclPrivilege.SELECT)
                || columns.stream()
                        .allMatch(column -> control.hasColumn(table, column, AclPrivilege.SELECT));
    }

    static SqlException denied(String kind, String name) {
        return SqlErrors.denied("permission denied for " + kind + " " + name);
    }

    private void check(Relation relation, TableUse access) {

        for (char letter : access.privileges().toCharArray()) {
            var privilege = AclPrivilege.of(letter);
            if (!rights.has(RolePrivileges.table(relation, 0), privilege, false)
                    && !hasByColumn(relation, access, privilege)) {
                throw rights.isClosedPast(RolePrivileges.table(relation, 0))
                        ? deniedPast(relation)
                        : denied(kind(relation), relation.name());
            }
        }
    }

    /// Returns the error for a role that lacks HISTORY.
    public static SqlException deniedPast(Relation relation) {
        return denied(kind(relation), relation.name())
                .withDetail(
                        "Reading the past or the changes of a relation needs the privilege"
                                + " HISTORY.")
                .withHint("The owner can GRANT HISTORY, which GRANT ALL does not include.");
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
