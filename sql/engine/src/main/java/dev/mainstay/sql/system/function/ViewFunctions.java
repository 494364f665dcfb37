package dev.mainstay.sql.system.function;

import dev.mainstay.sql.catalog.BuiltInObjects;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.error.CheckedList;
import dev.mainstay.sql.function.BuiltInProcedures;
import dev.mainstay.sql.function.Builtins;
import dev.mainstay.sql.function.CallSite;
import dev.mainstay.sql.function.Procedure;
import dev.mainstay.sql.kind.ParameterMode;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.PgRecord;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The functions from which PostgreSQL builds its system views. Here the view is computed, and the
/// function reads it: each OUT parameter gets the view's column of the same name.
final class ViewFunctions {

    /// The view of each function that returns all its rows.
    private static final Map<String, String> WHOLE =
            Map.ofEntries(
                    Map.entry("pg_available_extension_versions", "pg_available_extension_versions"),
                    Map.entry("pg_available_extensions", "pg_available_extensions"),
                    Map.entry("pg_config", "pg_config"),
                    Map.entry("pg_cursor", "pg_cursors"),
                    Map.entry("pg_get_backend_memory_contexts", "pg_backend_memory_contexts"),
                    Map.entry("pg_get_shmem_allocations", "pg_shmem_allocations"),
                    Map.entry("pg_hba_file_rules", "pg_hba_file_rules"),
                    Map.entry("pg_ident_file_mappings", "pg_ident_file_mappings"),
                    Map.entry("pg_lock_status", "pg_locks"),
                    Map.entry("pg_prepared_statement", "pg_prepared_statements"),
                    Map.entry("pg_prepared_xact", "pg_prepared_xacts"),
                    Map.entry("pg_show_all_file_settings", "pg_file_settings"),
                    Map.entry("pg_show_all_settings", "pg_settings"),
                    Map.entry("pg_show_replication_origin_status", "pg_replication_origin_status"),
                    Map.entry("pg_stat_get_archiver", "pg_stat_archiver"),
                    Map.entry("pg_stat_get_recovery_prefetch", "pg_stat_recovery_prefetch"),
                    Map.entry("pg_stat_get_slru", "pg_stat_slru"),
                    Map.entry("pg_stat_get_wal", "pg_stat_wal"),
                    Map.entry("pg_stat_get_wal_receiver", "pg_stat_wal_receiver"),
                    Map.entry("pg_stat_get_wal_senders", "pg_stat_replication"));

    private ViewFunctions() {}

    /// Returns the rows of a function, each as its values by the names of the OUT parameters.
    @FunctionalInterface
    interface Source {
        List<Map<String, @Nullable Object>> rows(CallSite call, @Nullable Object[] arguments);
    }

    static void register(Builtins builtins) {
        WHOLE.forEach((name, view) -> add(builtins, name, (call, _) -> read(call, view)));
        add(builtins, "pg_stat_get_subscription", (call, a) -> workers(call, a[0]));
        addLookUp(
                builtins, "pg_stat_get_subscription_stats", "pg_stat_subscription_stats", "subid");
        addLookUp(
                builtins, "pg_stat_get_replication_slot", "pg_stat_replication_slots", "slot_name");
    }

    /// Registers a function with OUT parameters. If it returns one row and the source has none, its
    /// values are NULL.
    static void add(Builtins builtins, String name, Source source) {
        var function = BuiltInProcedures.named(name).getFirst();
        if (function.returnsSet()) {
            builtins.rows(
                    function.source(),
                    (call, arguments) -> {
                        var rows = new CheckedList<@Nullable Object>();
                        for (Map<String, @Nullable Object> values : source.rows(call, arguments)) {
                            rows.add(row(function, values));
                        }
                        return rows.iterator();
                    });
            return;
        }
        builtins.many(
                function.source(),
                (call, arguments) -> {
                    var found = source.rows(call, arguments);
                    return row(function, found.isEmpty() ? Map.of() : found.getFirst());
                });
    }

    /// Registers a function that returns the counters of one object; zeros if the view lacks it.
    private static void addLookUp(Builtins builtins, String name, String view, String key) {
        add(
                builtins,
                name,
                (call, arguments) -> {
                    var found = read(call, view, key, arguments[0]);
                    if (found.isEmpty()) {
                        var zeros = new HashMap<String, @Nullable Object>();
                        for (var column : relation(call, view).columns()) {
                            zeros.put(column.name(), column.type() == Oids.INT8 ? 0L : null);
                        }
                        zeros.put(key, arguments[0]);
                        found.add(zeros);
                    }
                    return found;
                });
    }

    private static List<Map<String, @Nullable Object>> workers(
            CallSite call, @Nullable Object subscription) {
        var found = read(call, "pg_stat_subscription", "subid", subscription);
        found.removeIf(row -> row.get("pid") == null);
        return found;
    }

    private static Relation relation(CallSite call, String name) {
        return Objects.requireNonNull(
                call.env().catalog().relation(BuiltInObjects.PG_CATALOG, name), name);
    }

    /// Returns the rows of a computed relation of `pg_catalog`, without a check of privileges.
    static List<Map<String, @Nullable Object>> read(CallSite call, String view) {
        return read(call, view, "", null);
    }

    /// Returns the rows that have a value in the column `key`; all rows if the value is null.
    static List<Map<String, @Nullable Object>> read(
            CallSite call, String view, String key, @Nullable Object value) {
        var relation = relation(call, view);
        int number = value == null ? 0 : relation.requireColumn(key).number();
        var pins = new HashMap<Integer, @Nullable Object>();
        if (value != null) {
            pins.put(number, value);
        }
        var found = new CheckedList<Map<String, @Nullable Object>>();
        var rows = call.env().engine().systemTables().rows(relation.oid(), pins);
        while (rows.hasNext()) {
            @Nullable Object[] row = rows.next();
            if (value == null || value.equals(row[number - 1])) {
                var named = new HashMap<String, @Nullable Object>();
                for (var column : relation.columns()) {
                    named.put(column.name(), row[column.number() - 1]);
                }
                found.add(named);
            }
        }
        return found;
    }

    private static PgRecord row(Procedure function, Map<String, @Nullable Object> values) {
        var types = new CheckedList<Integer>();
        var fields = new CheckedList<@Nullable Object>();
        for (int i = 0; i < function.modes().size(); i++) {
            if (function.modes().get(i) == ParameterMode.OUT) {
                types.add(function.allTypes().get(i));
                fields.add(values.get(function.names().get(i)));
            }
        }
        return ResultValues.row(
                types.stream().mapToInt(Integer::intValue).toArray(), fields.toArray());
    }
}
