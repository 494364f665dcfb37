package dev.mainstay.sql.system.function;

import dev.mainstay.sql.error.CheckedList;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.function.Builtins;
import dev.mainstay.sql.function.CallSite;
import dev.mainstay.sql.function.StrictArguments;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.PgArray;
import dev.mainstay.sql.type.Types;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The functions that describe this node's sessions: their activity, their progress, and what they
/// wait for. A session's backend id is its process id.
final class BackendFunctions {

    /// The column of `pg_stat_activity` that each `pg_stat_get_backend_*` function returns.
    private static final Map<String, String> ACTIVITY =
            Map.ofEntries(
                    Map.entry("activity", "query"),
                    Map.entry("activity_start", "query_start"),
                    Map.entry("client_addr", "client_addr"),
                    Map.entry("client_port", "client_port"),
                    Map.entry("dbid", "datid"),
                    Map.entry("pid", "pid"),
                    Map.entry("start", "backend_start"),
                    Map.entry("userid", "usesysid"),
                    Map.entry("wait_event", "wait_event"),
                    Map.entry("wait_event_type", "wait_event_type"),
                    Map.entry("xact_start", "xact_start"));

    private static final int PARAMETERS = 20;

    /// The numbers of the parameters of `pg_stat_get_progress_info`, by the column of the view.
    private static final Map<String, Integer> OF_COPY =
            Map.of(
                    "bytes_processed",
                    1,
                    "bytes_total",
                    2,
                    "tuples_processed",
                    3,
                    "tuples_excluded",
                    4,
                    "command",
                    5,
                    "type",
                    6);

    private static final Map<String, Integer> OF_INDEX =
            Map.ofEntries(
                    Map.entry("command", 1),
                    Map.entry("lockers_total", 4),
                    Map.entry("lockers_done", 5),
                    Map.entry("current_locker_pid", 6),
                    Map.entry("index_relid", 7),
                    Map.entry("phase", 10),
                    Map.entry("tuples_total", 12),
                    Map.entry("tuples_done", 13),
                    Map.entry("blocks_total", 16),
                    Map.entry("blocks_done", 17));

    /// The numbers that stand for the views' texts, up to a colon.
    private static final Map<String, Long> CODES =
            Map.ofEntries(
                    Map.entry("COPY FROM", 1L),
                    Map.entry("COPY TO", 2L),
                    Map.entry("PIPE", 3L),
                    Map.entry("CREATE INDEX", 1L),
                    Map.entry("CREATE INDEX CONCURRENTLY", 2L),
                    Map.entry("REINDEX", 3L),
                    Map.entry("REINDEX CONCURRENTLY", 4L),
                    Map.entry("waiting for writers before build", 1L),
                    Map.entry("building index", 2L),
                    Map.entry("waiting for writers before validation", 3L),
                    Map.entry("index validation", 6L),
                    Map.entry("waiting for old snapshots", 7L),
                    Map.entry("waiting for readers before marking dead", 8L),
                    Map.entry("waiting for readers before dropping", 9L));

    private static final long BTREE = 403;
    private static final List<String> BTREE_PHASES =
            List.of(
                    "initializing",
                    "scanning table",
                    "sorting live tuples",
                    "sorting dead tuples",
                    "loading tuples in tree");

    private BackendFunctions() {}

    static void register(Builtins builtins) {
        ViewFunctions.add(builtins, "pg_stat_get_activity", (call, a) -> activity(call, a[0]));
        ViewFunctions.add(builtins, "pg_stat_get_progress_info", (call, a) -> progress(call, a[0]));
        ACTIVITY.forEach((name, column) ->
                builtins.one(
                        "pg_stat_get_backend_" + name, (call, id) -> detail(call, id, column)));
        builtins.rows("pg_stat_get_backend_idset", (call, _) -> ids(call))
                .two(
                        "pg_indexam_progress_phasename",
                        (_, method, phase) -> phaseName(method, phase))
                .one("pg_blocking_pids", (call, id) -> integers(blockers(call, id)))
                .two(
                        "pg_isolation_test_session_is_blocked",
                        (call, id, others) ->
                                Arrays.stream(StrictArguments.array(others).elements())
                                        .anyMatch(other ->
                                                other != null
                                                        && blockers(call, id).contains(other)))
                // No transaction waits for a safe snapshot.
                .one("pg_safe_snapshot_blocking_pids", (_, _) -> integers(List.of()));
    }

    private static Iterator<@Nullable Object> ids(CallSite call) {
        var ids = new CheckedList<@Nullable Object>();
        ViewFunctions.read(call, "pg_stat_activity").forEach(row -> ids.add(row.get("pid")));
        return ids.iterator();
    }

    private static @Nullable Object detail(CallSite call, @Nullable Object id, String column) {
        var found = ViewFunctions.read(call, "pg_stat_activity", "pid", id);
        if (found.isEmpty()) {
            return column.equals("query") || column.startsWith("wait_event")
                    ? "<backend information not available>"
                    : null;
        }
        return found.getFirst().get(column);
    }

    private static List<Map<String, @Nullable Object>> activity(
            CallSite call, @Nullable Object process) {
        var encryption = new HashMap<@Nullable Object, Map<String, @Nullable Object>>();
        ViewFunctions.read(call, "pg_stat_ssl").forEach(row -> encryption.put(row.get("pid"), row));
        var found = ViewFunctions.read(call, "pg_stat_activity", "pid", process);
        for (Map<String, @Nullable Object> row : found) {
            var tls = encryption.getOrDefault(row.get("pid"), Map.of());
            row.put("ssl", tls.get("ssl"));
            row.put("sslversion", tls.get("version"));
            row.put("sslcipher", tls.get("cipher"));
            row.put("sslbits", tls.get("bits"));
            row.put("ssl_client_dn", tls.get("client_dn"));
            row.put("ssl_client_serial", tls.get("client_serial"));
            row.put("ssl_issuer_dn", tls.get("issuer_dn"));
            row.put("gss_auth", tls.isEmpty() ? null : (Object) false);
            row.put("gss_enc", tls.isEmpty() ? null : (Object) false);
        }
        return found;
    }

    private static List<Map<String, @Nullable Object>> progress(
            CallSite call, @Nullable Object command) {
        return switch (StrictArguments.text(command).toUpperCase(Locale.ROOT)) {
            case "COPY" -> numbered(call, "pg_stat_progress_copy", OF_COPY);
            case "CREATE INDEX" -> numbered(call, "pg_stat_progress_create_index", OF_INDEX);
            case "ANALYZE" -> ViewFunctions.read(call, "pg_stat_progress_analyze");
            case "CLUSTER" -> ViewFunctions.read(call, "pg_stat_progress_cluster");
            case "BASEBACKUP", "VACUUM" -> List.of();
            default ->
                    throw SqlErrors.invalidParameter("invalid command name: \"" + command + "\"");
        };
    }

    /// Reads a progress view, and adds `param1` to `param20` to the rows that the user may see.
    private static List<Map<String, @Nullable Object>> numbered(
            CallSite call, String view, Map<String, Integer> numbers) {
        var found = ViewFunctions.read(call, view);
        for (Map<String, @Nullable Object> row : found) {
            if (row.get("command") == null) {
                continue;
            }
            for (int i = 1; i <= PARAMETERS; i++) {
                row.put("param" + i, 0L);
            }
            numbers.forEach((column, number) -> row.put("param" + number, code(row.get(column))));
        }
        return found;
    }

    private static long code(@Nullable Object value) {
        return value instanceof Long number
                ? number
                : CODES.getOrDefault(String.valueOf(value).replaceFirst(":.*", ""), 0L);
    }

    private static @Nullable Object phaseName(@Nullable Object method, @Nullable Object phase) {
        long number = StrictArguments.int8(phase);
        return StrictArguments.int8(method) == BTREE && number >= 1 && number <= BTREE_PHASES.size()
                ? BTREE_PHASES.get((int) number - 1)
                : null;
    }

    private static List<Integer> blockers(CallSite call, @Nullable Object process) {
        return call.env().session().backends().blockers(StrictArguments.int4(process));
    }

    private static PgArray integers(List<Integer> values) {
        @Nullable Object[] elements = values.toArray(new @Nullable Object[0]);
        return PgArray.of(Types.get(Oids.INT4), elements);
    }
}
