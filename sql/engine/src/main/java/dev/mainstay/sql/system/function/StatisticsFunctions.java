package dev.mainstay.sql.system.function;

import dev.mainstay.sql.catalog.CatalogKeys;
import dev.mainstay.sql.function.BuiltInProcedures;
import dev.mainstay.sql.function.Builtins;
import dev.mainstay.sql.function.CallSite;
import dev.mainstay.sql.kind.RelationKind;
import dev.mainstay.sql.service.TableActivity;
import dev.mainstay.sql.service.TableActivity.Event;
import dev.mainstay.sql.txn.RelationCounts.Kind;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/// The `pg_stat_get_*` functions. PostgreSQL builds its statistics views from them; here most of
/// them read the views. Those that return rows are in [ViewFunctions] and [BackendFunctions].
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
        builtins.zero("pg_stat_clear_snapshot", _ -> "")
                .zero("pg_stat_get_snapshot_timestamp", _ -> null)
                .zero("pg_stat_force_next_flush", _ -> "")
                .zero("pg_stat_reset", StatisticsFunctions::resetDatabase);
        for (var name :
                List.of(
                        "pg_stat_reset_single_table_counters",
                        "pg_stat_reset_single_function_counters")) {
            builtins.one(
                    name,
                    (call, oid) -> {
                        activity(call).reset(ResultValues.oid(oid));
                        return "";
                    });
        }
        ofFunction(builtins, "calls", Kind.CALLS);
        ofFunction(builtins, "total_time", Kind.TOTAL_NANOS);
        ofFunction(builtins, "self_time", Kind.SELF_NANOS);
        registerOfTables(builtins);
        registerOfAutovacuum(builtins);
        WRITER.forEach((function, column) ->
                builtins.zero(
                        "pg_stat_get_" + function,
                        call ->
                                ViewFunctions.read(call, "pg_stat_bgwriter")
                                        .getFirst()
                                        .get(column)));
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
        builtins.one(
                "pg_stat_get_lastscan",
                (call, oid) -> activity(call).lastScan(ResultValues.oid(oid)));
        count(builtins, "tuples_inserted", Kind.INSERTED);
        count(builtins, "tuples_updated", Kind.UPDATED);
        count(builtins, "tuples_deleted", Kind.DELETED);
        count(builtins, "tuples_returned", Kind.READ, Kind.FETCHED);
        builtins.one("pg_stat_get_live_tuples", StatisticsFunctions::liveRows)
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
        // The store has no heap pages, so no update is HOT.
        builtins.one("pg_stat_get_tuples_hot_updated", (_, _) -> 0L)
                .one("pg_stat_get_xact_tuples_hot_updated", (_, _) -> 0L);
        // The store does not count its old versions and its reads by table.
        for (var name :
                List.of(
                        "dead_tuples",
                        "blocks_fetched",
                        "blocks_hit",
                        "xact_blocks_fetched",
                        "xact_blocks_hit")) {
            builtins.one("pg_stat_get_" + name, (_, _) -> null);
        }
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

    /// Registers the functions that sum some counters of the node, and of the current transaction.
    private static void count(Builtins builtins, String name, Kind... kinds) {
        derive(builtins, name, counters -> Arrays.stream(kinds).mapToLong(counters).sum());
    }

    /// Registers the functions for a counter of `track_functions`, of the node and of the current
    /// transaction.
    private static void ofFunction(Builtins builtins, String name, Kind kind) {
        derive(builtins, "function_" + name, counters -> figure(kind, counters));
    }

    private static void derive(
            Builtins builtins, String name, Function<ToLongFunction<Kind>, @Nullable Object> from) {
        builtins.one(
                "pg_stat_get_" + name,
                (call, oid) -> from.apply(one -> activity(call).count(ResultValues.oid(oid), one)));
        builtins.one(
                "pg_stat_get_xact_" + name,
                (call, oid) -> {
                    var own = call.env().session().current().transaction().counts;
                    return from.apply(one -> own.count(ResultValues.oid(oid), one));
                });
    }

    /// Returns a function's calls, or a time in milliseconds; null if no call was counted.
    private static @Nullable Object figure(Kind kind, ToLongFunction<Kind> counters) {
        long calls = counters.applyAsLong(Kind.CALLS);
        if (calls == 0) {
            return null;
        }
        return kind == Kind.CALLS ? (Object) calls : (Object) (counters.applyAsLong(kind) / 1e6);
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

    private static @Nullable Object ofDatabase(CallSite call, @Nullable Object oid, String column) {
        var view = column.startsWith("confl_") ? "pg_stat_database_conflicts" : "pg_stat_database";
        for (Map<String, @Nullable Object> row : ViewFunctions.read(call, view)) {
            if (Objects.equals(row.get("datid"), oid)) {
                return row.get(column);
            }
        }
        return column.equals("numbackends") ? (Object) 0 : null;
    }

    /// Resets this node's counters of the current database.
    private static Object resetDatabase(CallSite call) {
        activity(call).resetAll();
        call.env().session().serverRows().resetDatabaseCounters();
        return "";
    }
}
