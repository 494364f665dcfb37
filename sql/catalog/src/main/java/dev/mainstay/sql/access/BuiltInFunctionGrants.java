package dev.mainstay.sql.access;

import dev.mainstay.sql.catalog.BuiltInObjects;
import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.Grants.Grant;
import dev.mainstay.sql.catalog.Privileges;
import dev.mainstay.sql.function.BuiltInProcedures;
import dev.mainstay.sql.function.Env;
import dev.mainstay.sql.kind.AclKind;
import dev.mainstay.sql.kind.AclPrivilege;
import dev.mainstay.sql.kind.RoutineKind;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The ACLs of the built-in functions, including those of built-in extensions. The executor checks
/// them, so an administrative function must be listed here, and does not check its caller itself.
public final class BuiltInFunctionGrants {

    private static final int MONITOR = 3373;
    private static final int READ_ALL_STATS = 3375;

    private static final Pattern OF_MONITOR = Pattern.compile("pg_ls_\\w+dir");

    private static final Pattern OF_STATISTICS_READER =
            Pattern.compile("pg_get_(backend_memory_contexts|shmem_allocations)");

    private static final Pattern OF_SUPERUSER =
            Pattern.compile(
                    "bt_index_\\w+|lo_(im|ex)port|pg_(backup_(start|stop)|config|create_restore_point"
                        + "|current_logfile|hba_file_rules|ident_file_mappings"
                        + "|log_backend_memory_contexts|ls_dir|promote|read_(binary_)?file"
                        + "|reload_conf|replication_origin_\\w+|rotate_logfile"
                        + "|show_(all_file_settings|replication_origin_status)"
                        + "|stat_(file|have_stats|reset\\w*|statements_reset)"
                        + "|switch_wal|wal_replay_(pause|resume))");

    private static final Pattern OF_SUPERUSER_IN_HA =
            Pattern.compile(
                    "(add|promote|remove|replace)_member|alter_node|erase_history|switchover|verify_replicas");

    private static final Map<Integer, List<Grant>> INITIAL = load();

    private BuiltInFunctionGrants() {}

    private static Map<Integer, List<Grant>> load() {
        var acls = new HashMap<Integer, List<Grant>>();
        var ofOwner = grantTo(BuiltInObjects.SUPERUSER);
        for (var function : BuiltInProcedures.withExtensions()) {
            var ofSuperuser =
                    function.namespace() == BuiltInObjects.HA ? OF_SUPERUSER_IN_HA : OF_SUPERUSER;
            if (OF_MONITOR.matcher(function.name()).matches()) {
                acls.put(function.oid(), List.of(ofOwner, grantTo(MONITOR)));
            } else if (OF_STATISTICS_READER.matcher(function.name()).matches()) {
                acls.put(function.oid(), List.of(ofOwner, grantTo(READ_ALL_STATS)));
            } else if (ofSuperuser.matcher(function.name()).matches()) {
                acls.put(function.oid(), List.of(ofOwner));
            }
        }
        return Collections.unmodifiableMap(acls);
    }

    private static Grant grantTo(int role) {
        return new Grant(role, BuiltInObjects.SUPERUSER, Privileges.all(AclKind.FUNCTION), "");
    }

    /// Returns the ACLs of the functions that PUBLIC may not execute in a new database, by oid.
    public static Map<Integer, List<Grant>> initial() {
        return INITIAL;
    }

    /// Returns a function's ACL, or null if it has the defaults.
    public static @Nullable List<Grant> current(int function, CatalogView catalog) {
        var stored = catalog.grants(BuiltInObjects.CLASS_PROCEDURE, function, 0);
        return stored == null ? INITIAL.get(function) : stored.list();
    }

    public static RolePrivileges.Target target(int function, CatalogView catalog) {
        return new RolePrivileges.Target(
                BuiltInObjects.CLASS_PROCEDURE,
                function,
                0,
                AclKind.FUNCTION,
                BuiltInObjects.SUPERUSER,
                current(function, catalog));
    }

    /// Returns whether this is a built-in function that PUBLIC may not execute.
    public static boolean isRestricted(int function, CatalogView catalog) {
        var acl = BuiltInProcedures.of(function) == null ? null : current(function, catalog);
        return acl != null && acl.stream().noneMatch(grant -> grant.grantee() == 0);
    }

    /// Throws 42501 if this is a built-in function that the current role may not execute.
    public static void check(int function, Env env) {
        if (isRestricted(function, env.planCatalog())) {
            check(function, env.planCatalog(), env.session().identity().currentRole());
        }
    }

    public static void check(int function, CatalogView catalog, int user) {
        if (!isRestricted(function, catalog)) {
            return;
        }
        var role = catalog.role(user);
        if (role == null
                || !new RolePrivileges(catalog, role)
                        .has(target(function, catalog), AclPrivilege.EXECUTE, false)) {
            var denied = BuiltInProcedures.get(function);
            var kind = denied.kind() == RoutineKind.WINDOW ? RoutineKind.FUNCTION : denied.kind();
            throw AccessControl.denied(kind.name().toLowerCase(Locale.ROOT), denied.name());
        }
    }
}
