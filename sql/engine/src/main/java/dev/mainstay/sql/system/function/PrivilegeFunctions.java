package dev.mainstay.sql.system.function;

import static dev.mainstay.sql.system.function.ResultValues.oid;

import dev.mainstay.sql.access.BuiltInFunctionGrants;
import dev.mainstay.sql.access.RolePrivileges;
import dev.mainstay.sql.access.RolePrivileges.Target;
import dev.mainstay.sql.catalog.BuiltInObjects;
import dev.mainstay.sql.catalog.CatalogView.Role;
import dev.mainstay.sql.catalog.Privileges;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.catalog.Shape18;
import dev.mainstay.sql.error.ObjectErrors;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.function.Builtins;
import dev.mainstay.sql.function.CallSite;
import dev.mainstay.sql.kind.AclKind;
import dev.mainstay.sql.kind.AclPrivilege;
import dev.mainstay.sql.largeobject.LargeObjectAccess;
import dev.mainstay.sql.largeobject.LargeObjectReader;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.ValueLimit;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// `has_table_privilege` and its relatives. Each has six forms: the role is the current one, a name
/// or an oid, and the object is a name or an oid.
final class PrivilegeFunctions {

    /// Any setting. No privileges can be granted on one.
    private static final Target PARAMETER =
            new Target(0, 0, 0, AclKind.PARAMETER, BuiltInObjects.SUPERUSER, List.of());

    private PrivilegeFunctions() {}

    /// Resolves a name or an oid. Returns null for an oid that no object has.
    @FunctionalInterface
    private interface Finder {
        @Nullable Target find(CallSite call, @Nullable Object object);
    }

    static void register(Builtins builtins) {
        register(builtins, "table", AclKind.RELATION, PrivilegeFunctions::table);
        register(builtins, "sequence", AclKind.SEQUENCE, PrivilegeFunctions::table);
        register(builtins, "schema", AclKind.SCHEMA, PrivilegeFunctions::schema);
        register(builtins, "database", AclKind.DATABASE, PrivilegeFunctions::database);
        register(builtins, "type", AclKind.TYPE, PrivilegeFunctions::type);
        register(builtins, "function", AclKind.FUNCTION, PrivilegeFunctions::routine);
        register(
                builtins,
                "language",
                AclKind.LANGUAGE,
                (_, l) -> new Target(0, oid(l), 0, AclKind.LANGUAGE, 10));
        register(
                builtins,
                "tablespace",
                AclKind.TABLESPACE,
                (_, t) -> new Target(0, oid(t), 0, AclKind.TABLESPACE, 10));
        register(builtins, "server", AclKind.FOREIGN_SERVER, absent("server"));
        register(
                builtins,
                "foreign_data_wrapper",
                AclKind.FOREIGN_WRAPPER,
                absent("foreign-data wrapper"));
        register(builtins, "largeobject", AclKind.LARGE_OBJECT, PrivilegeFunctions::largeObject);
        builtins.many("pg_get_acl", (call, a) -> acl(call, a[0], a[1], a[2]));
        register(builtins, "parameter", AclKind.PARAMETER, (_, _) -> PARAMETER);
        builtins.many("has_any_column_privilege_name", (call, a) -> any(call, null, a))
                .many("has_any_column_privilege_id", (call, a) -> any(call, null, a));
        for (var user : new String[] {"name", "id"}) {
            for (var table : new String[] {"name", "id"}) {
                builtins.many(
                        "has_any_column_privilege_" + user + "_" + table,
                        (call, a) -> any(call, a[0], new @Nullable Object[] {a[1], a[2]}));
                for (var column : new String[] {"name", "attnum"}) {
                    builtins.many(
                            "has_column_privilege_" + user + "_" + table + "_" + column,
                            (call, a) -> column(call, user(call, a[0]), a[1], a[2], a[3]));
                }
                builtins.many(
                        "pg_has_role_" + user + "_" + table,
                        (call, a) -> role(call, member(call, a[0]), a[1], a[2]));
            }
            for (var column : new String[] {"name", "attnum"}) {
                builtins.many(
                        "has_column_privilege_" + user + "_" + column,
                        (call, a) -> column(call, user(call, null), a[0], a[1], a[2]));
            }
            builtins.two(
                    "pg_has_role_" + user,
                    (call, role, how) -> role(call, user(call, null), role, how));
        }
    }

    private static void register(Builtins builtins, String name, AclKind kind, Finder finder) {
        var function = "has_" + name + "_privilege_";
        for (var object : new String[] {"name", "id"}) {
            builtins.two(
                    function + object,
                    (call, what, privileges) ->
                            has(call, user(call, null), finder.find(call, what), kind, privileges));
            for (var user : new String[] {"name", "id"}) {
                builtins.many(
                        function + user + "_" + object,
                        (call, a) ->
                                has(call, user(call, a[0]), finder.find(call, a[1]), kind, a[2]));
            }
        }
    }

    /// Returns the finder for a kind of object that cannot be created.
    private static Finder absent(String kind) {
        return (_, object) -> {
            if (object instanceof Long) {
                return null;
            }
            throw SqlErrors.undefinedObject(kind + " \"" + object + "\" does not exist");
        };
    }

    /// Returns the role whose privileges are asked for. The name `public` stands for PUBLIC.
    private static Role user(CallSite call, @Nullable Object user) {
        return "public".equals(user) ? RolePrivileges.unknownRole(0) : member(call, user);
    }

    /// Returns the role with this name or oid, or the current role for null.
    private static Role member(CallSite call, @Nullable Object user) {
        var catalog = call.env().catalog();
        Object name =
                user != null
                        ? user
                        : (Object)
                                Integer.toUnsignedLong(
                                        call.env().session().identity().currentRole());
        var role = name instanceof Long ? catalog.role(oid(name)) : catalog.role(name.toString());
        if (role != null) {
            return role;
        }
        if (name instanceof Long) {
            return RolePrivileges.unknownRole(oid(name));
        }
        throw ObjectErrors.noRole(String.valueOf(name));
    }

    static @Nullable Relation relation(CallSite call, @Nullable Object table) {
        long oid =
                table instanceof Long number
                        ? number
                        : call.env().formats().names().oid(Oids.REGCLASS, String.valueOf(table));
        return call.env().catalog().relation((int) oid);
    }

    private static @Nullable Target table(CallSite call, @Nullable Object table) {
        var relation = relation(call, table);
        return relation == null ? null : RolePrivileges.table(relation, 0);
    }

    private static @Nullable Target schema(CallSite call, @Nullable Object schema) {
        var catalog = call.env().catalog();
        var found =
                schema instanceof Long
                        ? catalog.namespace(oid(schema))
                        : catalog.namespace(String.valueOf(schema));
        if (found == null && !(schema instanceof Long)) {
            throw ObjectErrors.noSchema(String.valueOf(schema));
        }
        return found == null ? null : RolePrivileges.schema(found);
    }

    private static @Nullable Target database(CallSite call, @Nullable Object database) {
        var catalog = call.env().catalog();
        var found =
                database instanceof Long
                        ? catalog.database(oid(database))
                        : catalog.requireDatabase(String.valueOf(database));
        return found == null ? null : RolePrivileges.database(found);
    }

    private static @Nullable Target type(CallSite call, @Nullable Object type) {
        var target = builtIn(call, type, Oids.REGTYPE, AclKind.TYPE);
        var catalog = call.env().catalog();
        var named = catalog.type(target.object());
        // An array has the privileges of its elements.
        var user =
                RolePrivileges.type(
                        catalog,
                        named != null && named.isArray() ? named.element() : target.object());
        return user == null ? target : user;
    }

    private static @Nullable Target largeObject(CallSite call, @Nullable Object id) {
        var object = LargeObjectReader.ofStatement(call.env()).find(oid(id));
        return object == null ? null : new LargeObjectAccess(call.env(), object).target();
    }

    /// Returns the column with the grants in an object's row of a catalog.
    private static @Nullable Object acl(
            CallSite call, @Nullable Object catalog, @Nullable Object id, @Nullable Object part) {
        var table = call.env().catalog().relation(oid(catalog));
        if (table == null || table.namespace() != BuiltInObjects.PG_CATALOG) {
            return null;
        }
        var name = table.name().equals("pg_largeobject") ? "pg_largeobject_metadata" : table.name();
        List<Map<String, @Nullable Object>> rows = List.of();
        if (name.equals("pg_class") && part instanceof Integer number && number != 0) {
            rows =
                    ViewFunctions.read(call, "pg_attribute", "attrelid", id).stream()
                            .filter(row ->
                                    row.get("attnum") instanceof Short own
                                            && own.intValue() == number)
                            .toList();
        } else if (!name.equals(table.name()) || table.column("oid") != null) {
            rows = ViewFunctions.read(call, name, "oid", id);
        }
        for (var row : rows) {
            for (var column : row.entrySet()) {
                if (column.getKey().endsWith("acl")) {
                    return column.getValue();
                }
            }
        }
        return null;
    }

    private static Target routine(CallSite call, @Nullable Object function) {
        var target = builtIn(call, function, Oids.REGPROCEDURE, AclKind.FUNCTION);

        var routine = call.env().catalog().routine(target.object());
        return routine == null
                ? BuiltInFunctionGrants.target(target.object(), call.env().catalog())
                : RolePrivileges.routine(routine);
    }

    private static Target builtIn(CallSite call, @Nullable Object object, int names, AclKind kind) {
        long oid =
                object instanceof Long number
                        ? number
                        : call.env().formats().names().oid(names, String.valueOf(object));
        return new Target(0, (int) oid, 0, kind, BuiltInObjects.SUPERUSER);
    }

    private static @Nullable Object has(
            CallSite call,
            Role role,
            @Nullable Target target,
            AclKind kind,
            @Nullable Object privileges) {
        if (target == null) {
            return null;
        }
        var rights = new RolePrivileges(call.env().catalog(), role);
        for (var name : ValueLimit.split(String.valueOf(privileges), ",")) {
            if (kind == AclKind.RELATION && Wanted.isObsolete(name)) {
                continue;
            }
            var wanted = Wanted.of(name, kind);

            if (rights.has(target, wanted.privilege, wanted.withOption)) {
                return true;
            }
        }
        return false;
    }

    private record Wanted(AclPrivilege privilege, boolean withOption) {

        private static final String OPTION = " WITH GRANT OPTION";

        /// PostgreSQL still accepts the privilege RULE, which nobody has.
        static boolean isObsolete(String text) {
            return text.strip().toUpperCase(Locale.ROOT).replace(OPTION, "").equals("RULE");
        }

        static Wanted of(String text, AclKind kind) {
            var name = text.strip().toUpperCase(Locale.ROOT);
            boolean withOption = name.endsWith(OPTION);
            var privilege =
                    AclPrivilege.named(
                            withOption ? name.substring(0, name.length() - OPTION.length()) : name);
            if (privilege == null || !privilege.isIn(Privileges.grantable(kind))) {
                throw SqlErrors.invalidParameter(
                        "unrecognized privilege type: \"" + text.strip() + "\"");
            }
            return new Wanted(privilege, withOption);
        }
    }

    private static @Nullable Object column(
            CallSite call,
            Role role,
            @Nullable Object table,
            @Nullable Object column,
            @Nullable Object privileges) {
        var named = relation(call, table);
        if (named == null) {
            return null;
        }
        var relation = Shape18.seen(named, call.env().catalog());
        int number = 0;
        if (column instanceof Short attribute) {
            number = attribute;
            if (number <= 0
                    || number > relation.columns().size()
                    || relation.column(number).isDropped()) {
                return null;
            }
        } else {
            var found = relation.requireColumn(String.valueOf(column));
            number = found.number();
        }
        var whole = has(call, role, RolePrivileges.table(relation, 0), AclKind.COLUMN, privileges);
        return Boolean.TRUE.equals(whole)
                ? whole
                : has(
                        call,
                        role,
                        RolePrivileges.table(relation, number),
                        AclKind.COLUMN,
                        privileges);
    }

    private static @Nullable Object any(
            CallSite call, @Nullable Object user, @Nullable Object[] arguments) {
        var role = user(call, user);
        var relation = relation(call, arguments[0]);
        if (relation == null) {
            return null;
        }
        var whole =
                has(call, role, RolePrivileges.table(relation, 0), AclKind.COLUMN, arguments[1]);
        if (Boolean.TRUE.equals(whole)) {
            return whole;
        }
        for (var column : relation.columns()) {
            var target = RolePrivileges.table(relation, column.number());
            if (!column.isDropped()
                    && Boolean.TRUE.equals(has(call, role, target, AclKind.COLUMN, arguments[1]))) {
                return true;
            }
        }
        return false;
    }

    private static Object role(
            CallSite call, Role role, @Nullable Object other, @Nullable Object how) {
        int wanted = member(call, other).oid();
        var rights = new RolePrivileges(call.env().catalog(), role);
        for (var part : ValueLimit.split(String.valueOf(how), ",")) {
            var name = part.strip().toUpperCase(Locale.ROOT);
            boolean has =
                    switch (name) {
                        case "USAGE" -> rights.hasPrivilegesOf(wanted);
                        case "MEMBER" -> rights.isMemberOf(wanted);
                        case "SET" -> rights.canSetRole(wanted);
                        case "MEMBER WITH GRANT OPTION",
                                "MEMBER WITH ADMIN OPTION",
                                "SET WITH GRANT OPTION",
                                "SET WITH ADMIN OPTION",
                                "USAGE WITH GRANT OPTION",
                                "USAGE WITH ADMIN OPTION" ->
                                rights.isAdminOf(wanted);
                        default ->
                                throw SqlErrors.invalidParameter(
                                        "unrecognized privilege type: \"" + part.strip() + "\"");
                    };
            if (has) {
                return true;
            }
        }
        return false;
    }
}
