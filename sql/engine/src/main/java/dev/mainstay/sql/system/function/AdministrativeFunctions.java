package dev.mainstay.sql.system.function;

import dev.mainstay.sql.catalog.BuiltInObjects;
import dev.mainstay.sql.catalog.Grants.Grant;
import dev.mainstay.sql.catalog.Privileges;
import dev.mainstay.sql.function.BuiltInProcedures;
import dev.mainstay.sql.kind.AclKind;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The built-in functions that PUBLIC may not execute in PostgreSQL. Tools ask
/// `has_function_privilege` before they call one. The functions check their callers themselves.
final class AdministrativeFunctions {

    private static final int MONITOR = 3373;
    private static final int READ_ALL_STATS = 3375;

    private static final Pattern OF_MONITOR = Pattern.compile("pg_ls_\\w+dir");

    private static final Pattern OF_STATISTICS_READER =
            Pattern.compile("pg_get_(backend_memory_contexts|shmem_allocations)");

    private static final Pattern OF_SUPERUSER =
            Pattern.compile(
                    "lo_(im|ex)port|pg_(backup_(start|stop)|config|create_restore_point"
                            + "|current_logfile|hba_file_rules|ident_file_mappings"
                            + "|log_backend_memory_contexts|ls_dir|promote|read_(binary_)?file"
                            + "|reload_conf|replication_origin_\\w+|rotate_logfile"
                            + "|show_(all_file_settings|replication_origin_status)"
                            + "|stat_(file|have_stats|reset\\w*|statements_reset)"
                            + "|switch_wal|wal_replay_(pause|resume))");

    private AdministrativeFunctions() {}

    /// Returns the ACL of a function, or null if it is not one of these.
    static @Nullable List<Grant> grants(int oid) {
        var function = BuiltInProcedures.of(oid);
        if (function == null) {
            return null;
        }
        var ofOwner = grantTo(BuiltInObjects.SUPERUSER);
        if (OF_MONITOR.matcher(function.name()).matches()) {
            return List.of(ofOwner, grantTo(MONITOR));
        }
        if (OF_STATISTICS_READER.matcher(function.name()).matches()) {
            return List.of(ofOwner, grantTo(READ_ALL_STATS));
        }
        return OF_SUPERUSER.matcher(function.name()).matches() ? List.of(ofOwner) : null;
    }

    private static Grant grantTo(int role) {
        return new Grant(role, BuiltInObjects.SUPERUSER, Privileges.all(AclKind.FUNCTION), "");
    }
}
