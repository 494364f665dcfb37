package dev.mainstay.sql.ddl;

import dev.mainstay.sql.access.AccessControl;
import dev.mainstay.sql.access.BuiltInFunctionGrants;
import dev.mainstay.sql.access.RolePrivileges;
import dev.mainstay.sql.catalog.BuiltInObjects;
import dev.mainstay.sql.catalog.CatalogView.Namespace;
import dev.mainstay.sql.catalog.CatalogView.Role;
import dev.mainstay.sql.catalog.Column;
import dev.mainstay.sql.catalog.Extension;
import dev.mainstay.sql.catalog.ObjectAddress;
import dev.mainstay.sql.catalog.PgDatabase;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.catalog.Routine;
import dev.mainstay.sql.catalog.UserType;
import dev.mainstay.sql.deparse.ObjectDescriptions;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.kind.AclPrivilege;
import dev.mainstay.sql.kind.RelationKind;
import dev.mainstay.sql.query.Query;
import java.util.List;
import java.util.Locale;

/// Checks that the current role may create or change an object, and throws 42501 if not.
public final class DdlPermissions {

    private final DdlStatement ddl;
    private final Role user;

    DdlPermissions(DdlStatement ddl) {
        this.ddl = ddl;
        this.user = ddl.view().requireRole(ddl.owner());
    }

    public boolean isSuperuser() {
        return user.isSuperuser();
    }

    /// Returns whether the current role has all privileges of `role`.
    public boolean hasPrivilegesOf(int role) {
        return user.isSuperuser() || user.oid() == role || privileges(user).hasPrivilegesOf(role);
    }

    public RolePrivileges privileges() {
        return privileges(user);
    }

    private RolePrivileges privileges(Role role) {
        return new RolePrivileges(ddl.view(), role);
    }

    public void checkOwner(DdlStatement.Resolved found) {
        checkOwner(found, kind(found.kind()));
    }

    /// @param kind the kind of object, for the error message
    public void checkOwner(DdlStatement.Resolved found, String kind) {
        checkOwner(found.relation().owner(), kind + " " + found.name());
    }

    /// @param object the object's kind and name, for the error message
    public void checkOwner(int owner, String object) {
        if (!hasPrivilegesOf(owner)) {
            throw SqlErrors.denied("must be owner of " + object);
        }
    }

    private static String kind(RelationKind kind) {
        return switch (kind) {
            case VIEW -> "view";
            case MATERIALIZED_VIEW -> "materialized view";
            case SEQUENCE -> "sequence";
            case INDEX -> "index";
            case TABLE, COMPOSITE_TYPE, PARTITIONED_TABLE -> "table";
        };
    }

    public void checkOwner(UserType type) {
        checkTypeOwner(type.oid(), type.owner());
    }

    public void checkTypeOwner(int type, int owner) {
        if (!hasPrivilegesOf(owner)) {
            var node = new ObjectAddress(BuiltInObjects.CLASS_TYPE, type, 0);
            throw SqlErrors.denied(
                    "must be owner of " + new ObjectDescriptions(ddl.view()).of(node));
        }
    }

    public void checkOwner(Namespace namespace) {
        checkOwner(namespace.owner(), "schema " + namespace.name());
    }

    public void checkOwner(Routine routine) {
        checkOwner(
                routine.owner(),
                routine.kind().name().toLowerCase(Locale.ROOT) + " " + routine.name());
    }

    /// Checks that the user may call a function, which an aggregate, operator or cast is about to
    /// do for others.
    public void checkExecute(int function) {
        var catalog = ddl.view();
        BuiltInFunctionGrants.check(function, catalog, user.oid());
        var routine = catalog.routine(function);
        if (routine != null) {
            AccessControl.checkExecute(catalog, user.oid(), routine);
        }
    }

    public void checkOwner(Extension extension) {
        checkOwner(extension.owner(), "extension " + extension.name());
    }

    /// Checks the attribute CREATEDB, which the action needs.
    public void checkCreatesDatabases(String action) {
        if (!user.isSuperuser() && !user.createsDatabases()) {
            throw SqlErrors.denied("permission denied to " + action);
        }
    }

    public void checkOwner(PgDatabase database) {
        checkOwner(database.owner(), "database " + database.name());
    }

    /// Returns whether the current role owns the schema, and so may drop anything in it.
    public boolean ownsSchema(int namespace) {
        var known = ddl.view().namespace(namespace);
        return known != null && hasPrivilegesOf(known.owner());
    }

    public void checkCreate(int namespace) {
        checkCreate(user, namespace);
    }

    private void checkCreate(Role role, int namespace) {
        if (ddl.session(namespace) != 0) {
            ddl.identity().checkNotRestricted("create temporary table");
            checkTemporary();
            return;
        }
        var known = ddl.view().namespace(namespace);
        if (known != null
                && !privileges(role)
                        .has(RolePrivileges.schema(known), AclPrivilege.CREATE, false)) {
            throw SqlErrors.denied("permission denied for schema " + known.name());
        }
    }

    void checkTemporary() {
        if (!privileges(user)
                .has(
                        RolePrivileges.database(ddl.view().currentDatabase()),
                        AclPrivilege.TEMPORARY,
                        false)) {
            throw SqlErrors.denied(
                    "permission denied to create temporary tables in database \""
                            + ddl.view().currentDatabase().name()
                            + "\"");
        }
    }

    /// Checks USAGE on a type, which columns, domains and functions of that type need.
    public void checkUsage(int oid) {
        var known = ddl.view().type(oid);
        var type = ddl.view().userType(known != null && known.isArray() ? known.element() : oid);
        if (type != null
                && !privileges(user).has(RolePrivileges.type(type), AclPrivilege.USAGE, false)) {
            throw SqlErrors.denied("permission denied for type " + type.name());
        }
    }

    /// @param isTrusted whether roles other than superusers may install it
    public void checkCreateExtension(String name, boolean isTrusted) {
        if (!isTrusted && !user.isSuperuser()) {
            throw SqlErrors.denied("permission denied to create extension \"" + name + "\"")
                    .withHint("Must be superuser to create this extension.");
        }
        if (!createsInDatabase(user)) {
            throw SqlErrors.denied("permission denied to create extension \"" + name + "\"")
                    .withHint(
                            "Must have CREATE privilege on current database to create this"
                                    + " extension.");
        }
    }

    public void checkCreateInDatabase() {
        checkCreateInDatabase(user.oid());
    }

    public void checkCreateInDatabase(int role) {
        if (!createsInDatabase(ddl.view().requireRole(role))) {
            throw SqlErrors.denied(
                    "permission denied for database " + ddl.view().currentDatabase().name());
        }
    }

    private boolean createsInDatabase(Role role) {
        return privileges(role)
                .has(
                        RolePrivileges.database(ddl.view().currentDatabase()),
                        AclPrivilege.CREATE,
                        false);
    }

    public void checkMember(int role) {
        if (!privileges(user).canSetRole(role)) {
            throw SqlErrors.denied(
                    "must be member of role \"" + ddl.view().requireRole(role).name() + "\"");
        }
    }

    /// Checks a change of owner: the new owner must be allowed to create objects in the schema.
    public void checkNewOwner(int owner, int namespace) {
        if (!user.isSuperuser()) {
            checkMember(owner);
            checkCreate(ddl.view().requireRole(owner), namespace);
        }
    }

    public void checkNewSchemaOwner(int owner) {
        if (!user.isSuperuser()) {
            checkMember(owner);
            checkCreateInDatabase();
        }
    }

    public void checkRead(Relation relation) {
        AccessControl.checkAny(ddl.view(), user.oid(), relation, "r");
    }

    /// Checks the REFERENCES privilege on these columns.
    public void checkReferences(Relation table, List<Column> columns) {
        var rights = privileges(user);
        if (columns.stream()
                .anyMatch(column ->
                        !rights.has(
                                RolePrivileges.table(table, column.number()),
                                AclPrivilege.REFERENCES,
                                false))) {
            AccessControl.checkAny(ddl.view(), user.oid(), table, "x");
        }
    }

    /// Checks that the current role may run the query that fills a new table.
    public void check(Query query) {
        check(query, user.oid());
    }

    public void check(Query query, int role) {
        var accesses = AccessControl.accesses(query, ddl.view());
        AccessControl.check(ddl.view(), role, accesses);
    }
}
