package dev.mainstay.sql.system.function;

import dev.mainstay.sql.catalog.BuiltInObjects;
import dev.mainstay.sql.catalog.CatalogKeys;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.error.CheckedList;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.function.BuiltInProcedures;
import dev.mainstay.sql.function.Builtins;
import dev.mainstay.sql.function.CallSite;
import dev.mainstay.sql.function.Procedure;
import dev.mainstay.sql.kind.ParameterMode;
import dev.mainstay.sql.kind.RelationKind;
import dev.mainstay.sql.service.TableActivity;
import dev.mainstay.sql.service.TableActivity.Event;
import dev.mainstay.sql.service.TableActivity.Kind;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.PgArray;
import dev.mainstay.sql.type.PgRecord;
import dev.mainstay.sql.type.Types;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The `pg_stat_get_*` functions. PostgreSQL builds its statistics views from them; here most of
/// them read the views.
final class StatisticsFunctions {

    private static final String DATABASE = "pg_stat_get_db_";

    /// The columns of `pg_stat_bgwriter`, by the function that gives each.
    private static final Map<String, String> WRITER =
            Map.ofEntries(
                    Map.entry("bgwriter_timed_checkpoints", "checkpoints_timed"),
                    Map.entry("bgwriter_requested_checkpoints", "checkpoints_req"),
                    Map.entry("checkpoint_write_time", "checkpoint_write_time"),
                    Map.entry("checkpoint_sync_time", "checkpoint_sync_time"),
                    Map.entry("bgwriter_buf_written_checkpoints", "buffers_checkpoint"),
                    Map.entry("bgwriter_buf_written_clean", "buffers_clean"),
                    Map.entry("bgwriter_maxwritten_clean", "maxwritten_clean"),
                    Map.entry("buf_written_backend", "buffers_backend"),
                    Map.entry("buf_fsync_backend", "buffers_backend_fsync"),
                    Map.entry("buf_alloc", "buffers_alloc"),
                    Map.entry("bgwriter_stat_reset_time", "stats_reset"));

    private StatisticsFunctions() {}

    static void register(Builtins builtins) {
        builtins.rows("pg_stat_get_wal_senders", (call, _) -> all(call, "pg_stat_replication"))
                .zero("pg_stat_get_wal_receiver", StatisticsFunctions::receiver)
                .rows("pg_lock_status", (call, _) -> all(call, "pg_locks"))
                .rows("pg_stat_get_activity", StatisticsFunctions::activity)
                .zero("pg_stat_clear_snapshot", _ -> "")
                .zero("pg_stat_force_next_flush", _ -> "")
                .zero("pg_stat_reset", call -> reset(call, "pg_stat_reset", 0))
                .one(
                        "pg_stat_reset_single_table_counters",
                        (call, oid) ->
                                reset(
                                        call,
                                        "pg_stat_reset_single_table_counters",
                                        ((Number) Objects.requireNonNull(oid)).intValue()))
                .one("pg_blocking_pids", StatisticsFunctions::blockers);
        registerOfTables(builtins);
        registerOfAutovacuum(builtins);
        WRITER.forEach((function, column) ->
                builtins.zero(
                        "pg_stat_get_" + function,
                        call -> read(call, "pg_stat_bgwriter").getFirst().get(column)));
        for (var procedure : BuiltInProcedures.all()) {
            if (procedure.source().startsWith(DATABASE)) {
                var column = column(procedure.source().substring(DATABASE.length()));
                builtins.one(procedure.source(), (call, oid) -> ofDatabase(call, oid, column));
            }
        }
    }

    /// Registers the functions for this node's counters of a table or index.
    private static void registerOfTables(Builtins builtins) {
        count(builtins, "numscans", Kind.SCANS);
        count(builtins, "tuples_inserted", Kind.INSERTED);
        count(builtins, "tuples_updated", Kind.UPDATED);
        count(builtins, "tuples_deleted", Kind.DELETED);
        builtins.one(
                        "pg_stat_get_tuples_returned",
                        (call, oid) -> count(call, oid, Kind.READ) + count(call, oid, Kind.FETCHED))
                .one("pg_stat_get_live_tuples", StatisticsFunctions::liveRows)
                .one("pg_stat_get_mod_since_analyze", StatisticsFunctions::modifiedRows)
                .one(
                        "pg_stat_get_ins_since_vacuum",
                        (call, oid) ->
                                activity(call)
                                        .countSince(
                                                ResultValues.oid(oid),
                                                Kind.INSERTED,
                                                Event.VACUUM));
        count(builtins, "tuples_fetched", Kind.FETCHED);
        for (var event : Event.values()) {
            var name = event.name().toLowerCase(Locale.ROOT);
            builtins.one(
                            "pg_stat_get_last_" + name + "_time",
                            (call, oid) -> activity(call).last(ResultValues.oid(oid), event))
                    .one(
                            "pg_stat_get_" + name + "_count",
                            (call, oid) -> activity(call).times(ResultValues.oid(oid), event));
        }
        // The store has no heap pages, so none of this ever happens.
        for (var name :
                List.of("dead_tuples", "tuples_hot_updated", "blocks_fetched", "blocks_hit")) {
            builtins.one("pg_stat_get_" + name, (_, _) -> 0L);
        }
    }

    private static long count(CallSite call, @Nullable Object relation, Kind kind) {
        return activity(call).count(ResultValues.oid(relation), kind);
    }

    private static Object liveRows(CallSite call, @Nullable Object oid) {
        var table = call.env().catalog().relation(ResultValues.oid(oid));
        return table == null || table.storage() == 0 || table.kind() == RelationKind.SEQUENCE
                ? 0L
                : call.env().engine().sizes().liveRows(table);
    }

    private static Object modifiedRows(CallSite call, @Nullable Object oid) {
        var table = call.env().catalog().relation(ResultValues.oid(oid));
        return table == null
                        || table.storage() < CatalogKeys.FIRST_OID
                        || table.kind() == RelationKind.SEQUENCE
                ? 0L
                : call.env().engine().sizes().modifiedRows(table);
    }

    private static void registerOfAutovacuum(Builtins builtins) {
        builtins.one("pg_stat_get_last_autovacuum_time", (_, _) -> null)
                .one("pg_stat_get_autovacuum_count", (_, _) -> 0L)
                .one(
                        "pg_stat_get_last_autoanalyze_time",
                        (call, oid) -> {
                            var known = call.env().catalog().statistics(ResultValues.oid(oid));
                            return known == null || known.autoCount() == 0
                                    ? null
                                    : (Object) known.autoAnalyzed();
                        })
                .one(
                        "pg_stat_get_autoanalyze_count",
                        (call, oid) -> {
                            var known = call.env().catalog().statistics(ResultValues.oid(oid));
                            return known == null ? 0L : known.autoCount();
                        });
    }

    private static void count(Builtins builtins, String name, Kind kind) {
        builtins.one("pg_stat_get_" + name, (call, oid) -> count(call, oid, kind));
    }

    private static TableActivity activity(CallSite call) {
        return call.env().engine().activity();
    }

    /// Returns a function's column in `pg_stat_database` or `pg_stat_database_conflicts`.
    private static String column(String function) {
        return switch (function) {
            case "blocks_hit" -> "blks_hit";
            case "blocks_fetched" -> "blks_read";
            case "conflict_all" -> "conflicts";
            case "conflict_startup_deadlock" -> "confl_deadlock";
            case "stat_reset_time" -> "stats_reset";
            default -> function.replace("tuples_", "tup_").replace("conflict_", "confl_");
        };
    }

    private static List<Map<String, @Nullable Object>> read(CallSite call, String view) {
        var env = call.env();
        Relation relation =
                Objects.requireNonNull(env.catalog().relation(BuiltInObjects.PG_CATALOG, view));
        var found = new CheckedList<Map<String, @Nullable Object>>();
        env.engine()
                .systemTables()
                .rows(relation.oid(), Map.of())
                .forEachRemaining(row -> {
                    var named = new HashMap<String, @Nullable Object>();
                    for (var column : relation.columns()) {
                        named.put(column.name(), row[column.number() - 1]);
                    }
                    found.add(named);
                });
        return found;
    }

    private static @Nullable Object ofDatabase(CallSite call, @Nullable Object oid, String column) {
        var view = column.startsWith("confl_") ? "pg_stat_database_conflicts" : "pg_stat_database";
        for (Map<String, @Nullable Object> row : read(call, view)) {
            if (Objects.equals(row.get("datid"), oid)) {
                return row.get(column);
            }
        }
        return column.equals("numbackends") ? (Object) 0 : null;
    }

    /// Builds a row from the values that the function's OUT parameters name.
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

    private static Iterator<@Nullable Object> rows(
            String function, List<Map<String, @Nullable Object>> found) {
        var procedure = BuiltInProcedures.named(function).getFirst();
        var rows = new CheckedList<@Nullable Object>();
        for (Map<String, @Nullable Object> values : found) {
            rows.add(row(procedure, values));
        }
        return rows.iterator();
    }

    private static Iterator<@Nullable Object> all(CallSite call, String view) {
        var function = view.equals("pg_locks") ? "pg_lock_status" : "pg_stat_get_wal_senders";
        return rows(function, read(call, view));
    }

    /// Returns one row even if there is no receiver, as PostgreSQL does.
    private static Object receiver(CallSite call) {
        var found = read(call, "pg_stat_wal_receiver");
        return row(
                BuiltInProcedures.named("pg_stat_get_wal_receiver").getFirst(),
                found.isEmpty() ? Map.of() : found.getFirst());
    }

    private static Iterator<@Nullable Object> activity(
            CallSite call, @Nullable Object[] arguments) {
        var process = arguments[0];
        var encryption = new HashMap<@Nullable Object, Map<String, @Nullable Object>>();
        read(call, "pg_stat_ssl").forEach(row -> encryption.put(row.get("pid"), row));
        var found = new CheckedList<Map<String, @Nullable Object>>();
        for (Map<String, @Nullable Object> row : read(call, "pg_stat_activity")) {
            if (process == null || process.equals(row.get("pid"))) {
                var tls = encryption.getOrDefault(row.get("pid"), Map.of());
                row.put("ssl", tls.get("ssl"));
                row.put("sslversion", tls.get("version"));
                row.put("sslcipher", tls.get("cipher"));
                row.put("sslbits", tls.get("bits"));
                row.put("gss_auth", false);
                row.put("gss_enc", false);
                found.add(row);
            }
        }
        return rows("pg_stat_get_activity", found);
    }

    private static Object blockers(CallSite call, @Nullable Object process) {
        int id = process instanceof Integer known ? known : 0;
        @Nullable Object[] found =
                call.env().session().backends().blockers(id).toArray(new @Nullable Object[0]);
        return PgArray.of(Types.get(Oids.INT4), found);
    }

    /// Resets this node's counters of one relation or, with 0, of the current database.
    private static Object reset(CallSite call, String function, int relation) {
        if (!call.env().session().identity().isSuperuser()) {
            throw SqlErrors.denied("permission denied for function " + function);
        }
        var activity = call.env().engine().activity();
        if (relation != 0) {
            activity.reset(relation);
            return "";
        }
        for (var table : call.env().catalog().relations()) {
            activity.reset(table.oid());
            table.indexes().forEach(index -> activity.reset(index.oid()));
        }
        return "";
    }
}
