package dev.mainstay.sql.session.monitor;

import dev.mainstay.sql.service.Progress;
import dev.mainstay.sql.session.Session;
import dev.mainstay.sql.session.SessionContext;
import dev.mainstay.sql.session.Sessions;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Builds `ha.progress`, and the views `pg_stat_progress_*` from this node's sessions. The store
/// has no blocks, so the columns `blocks_*` count rows as `tuples_*` do.
final class ProgressViews {

    private final SessionContext context;

    ProgressViews(SessionContext context) {
        this.context = context;
    }

    List<Map<String, @Nullable Object>> rows(String view) {
        var rows = new ArrayList<Map<String, @Nullable Object>>();
        for (var session : context.node.open()) {
            var task = session.context().progress.task();
            if (task == null || !viewOf(task).equals(view)) {
                continue;
            }
            var row = new HashMap<String, @Nullable Object>();
            row.put("pid", session.processId());
            row.put("datid", Integer.toUnsignedLong(session.databaseOid()));
            row.put("datname", session.activity.now().database());
            if (SessionViews.maySee(context, session.activity.now().role())) {
                row.put("relid", Integer.toUnsignedLong(task.table()));
                row.put("command", task.name());
                row.putAll(
                        switch (view) {
                            case "pg_stat_progress_copy" -> ofCopy(session.context().progress);
                            case "pg_stat_progress_create_index" -> ofIndex(session, task);
                            default -> Map.of("phase", task.phase());
                        });
            }
            rows.add(row);
        }
        return rows;
    }

    private static String viewOf(Progress.Task task) {
        return switch (task.name()) {
            case "ANALYZE" -> "pg_stat_progress_analyze";
            case "CLUSTER", "VACUUM FULL" -> "pg_stat_progress_cluster";
            case "COPY FROM", "COPY TO" -> "pg_stat_progress_copy";
            default -> "pg_stat_progress_create_index";
        };
    }

    /// Returns this node's rows of `ha.progress`.
    static List<Map<String, @Nullable Object>> tasks(Sessions sessions) {
        var rows = new ArrayList<Map<String, @Nullable Object>>();
        for (var session : sessions.open()) {
            var progress = session.context().progress;
            var task = progress.task();
            if (task == null) {
                continue;
            }
            var row = new HashMap<String, @Nullable Object>();
            var activity = session.activity.now();
            row.put("pid", session.processId());
            row.put("role", activity.role());
            row.put("datname", activity.database());
            row.put("command", task.name());
            row.put("query", activity.query());
            if (task.name().startsWith("COPY")) {
                row.put("tuples_done", ofCopy(progress).get("tuples_processed"));
            } else if (!viewOf(task).equals("pg_stat_progress_create_index")) {
                row.put("phase", task.phase());
            } else {
                long done = progress.count(Progress.Counter.TUPLES_DONE);
                row.put("phase", task.phase());
                row.put("tuples_done", done);
                row.put(
                        "tuples_total",
                        Math.max(done, progress.count(Progress.Counter.TUPLES_TOTAL)));
            }
            rows.add(row);
        }
        return rows;
    }

    /// Hides what the current user may not see in rows of `ha.progress`.
    List<Map<String, @Nullable Object>> visible(List<Map<String, @Nullable Object>> rows) {
        for (var row : rows) {
            if (row.get("role") instanceof Integer role && !SessionViews.maySee(context, role)) {
                row.keySet().retainAll(Set.of("member", "pid", "datname"));
            }
        }
        return rows;
    }

    private static Map<String, Object> ofCopy(Progress progress) {
        long done = progress.count(Progress.Counter.TUPLES_DONE);
        long excluded = progress.count(Progress.Counter.TUPLES_EXCLUDED);
        return Map.of(
                "type",
                "PIPE",
                "bytes_processed",
                progress.count(Progress.Counter.BYTES),
                "bytes_total",
                0L,
                "tuples_processed",
                done + excluded == 0 ? progress.count(Progress.Counter.LINES_AHEAD) : done,
                "tuples_excluded",
                excluded);
    }

    private Map<String, Object> ofIndex(Session session, Progress.Task task) {
        long done = session.context().progress.count(Progress.Counter.TUPLES_DONE);
        // The total is an estimate.
        long total =
                Math.max(done, session.context().progress.count(Progress.Counter.TUPLES_TOTAL));
        var lockers = context.node.blockers(session.processId());
        var row = new HashMap<String, Object>();
        row.put("index_relid", Integer.toUnsignedLong(task.index()));
        row.put("phase", task.phase());
        row.put("lockers_total", (long) lockers.size());
        row.put("lockers_done", 0L);
        row.put("current_locker_pid", lockers.isEmpty() ? 0L : (long) lockers.getFirst());
        row.put("blocks_total", total);
        row.put("blocks_done", done);
        row.put("tuples_total", total);
        row.put("tuples_done", done);
        return row;
    }
}
