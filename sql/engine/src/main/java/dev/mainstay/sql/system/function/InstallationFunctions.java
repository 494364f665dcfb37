package dev.mainstay.sql.system.function;

import static dev.mainstay.sql.system.function.ResultValues.oid;

import dev.mainstay.sql.error.CheckedList;
import dev.mainstay.sql.error.Notice;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.function.Builtins;
import dev.mainstay.sql.function.CallSite;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The functions that administration tools call to describe an installation: its tablespaces, its
/// files, and the constants that it was built with.
final class InstallationFunctions {

    private static final int DEFAULT_TABLESPACE = 1663;
    private static final int GLOBAL_TABLESPACE = 1664;

    /// What `pg_control_init` returns. The sizes are those that the settings report.
    private static final Map<String, @Nullable Object> CONSTANTS =
            Map.of(
                    "max_data_alignment", 8,
                    "database_block_size", 8192,
                    "blocks_per_segment", 131_072,
                    "wal_block_size", 8192,
                    "bytes_per_wal_segment", 16 << 20,
                    "max_identifier_length", 64,
                    "max_index_columns", 32,
                    "large_object_chunk_size", 2048,
                    "float8_pass_by_value", true);

    private InstallationFunctions() {}

    static void register(Builtins builtins) {
        ViewFunctions.add(builtins, "pg_control_init", (_, _) -> List.of(CONSTANTS));
        ExtensionFunctions.register(builtins);
        builtins.rows("pg_tablespace_databases", (call, a) -> databasesIn(call, oid(a[0])))
                .two("pg_filenode_relation", InstallationFunctions::relationOfFile)
                // A node logs as PostgreSQL does without its logging collector.
                .zero("pg_current_logfile", _ -> null)
                .one("pg_current_logfile_1arg", (_, _) -> null);
    }

    private static Iterator<@Nullable Object> databasesIn(CallSite call, int tablespace) {
        var found = new CheckedList<@Nullable Object>();
        if (tablespace == DEFAULT_TABLESPACE) {
            call.env()
                    .catalog()
                    .databases()
                    .forEach(one -> found.add(Integer.toUnsignedLong(one.oid())));
        } else {
            var message =
                    tablespace == GLOBAL_TABLESPACE
                            ? "global tablespace never has databases"
                            : Integer.toUnsignedString(tablespace) + " is not a tablespace OID";
            call.env().sendNotice(Notice.warning(SqlState.WARNING, message));
        }
        return found.iterator();
    }

    /// Reverses `pg_relation_filenode`.
    private static @Nullable Object relationOfFile(
            CallSite call, @Nullable Object tablespace, @Nullable Object file) {
        if (oid(file) == 0 || (oid(tablespace) != 0 && oid(tablespace) != DEFAULT_TABLESPACE)) {
            return null;
        }
        return call.env().catalog().relations().stream()
                .filter(relation -> relation.storage() == oid(file))
                .map(relation -> Integer.toUnsignedLong(relation.oid()))
                .findFirst()
                .orElse(null);
    }
}
