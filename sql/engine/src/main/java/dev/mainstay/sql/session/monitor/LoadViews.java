package dev.mainstay.sql.session.monitor;

import dev.mainstay.sql.service.Cluster;
import dev.mainstay.sql.service.MemberRequest;
import dev.mainstay.sql.service.MemberRequest.SessionReport;
import dev.mainstay.sql.session.MemberRows;
import dev.mainstay.sql.session.SessionContext;
import dev.mainstay.sql.session.Sessions;
import dev.mainstay.sql.session.load.LoadHistory;
import dev.mainstay.sql.session.load.LoadHistory.Resolution;
import dev.mainstay.sql.txn.RelationCounts.Kind;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Builds `ha.load_history`, `ha.load_by_minute` and `ha.index_scans`, and copies the samples of
/// the other members.
public final class LoadViews {

    private LoadViews() {}

    /// Fetches the samples that another member has taken since the last call. A member that does
    /// not answer costs a second.
    public static void copy(LoadHistory history, Cluster cluster, String member) {
        for (var resolution : Resolution.values()) {
            long step = history.newest(member, resolution) / resolution.stepMicros;
            var request =
                    new MemberRequest.LoadSamples(resolution == Resolution.MINUTES, (int) step);
            var answer = cluster.ask(member, request);
            if (answer.length == 0) {
                return;
            }
            history.add(member, resolution, MemberRows.decode(answer));
        }
    }

    static List<Map<String, @Nullable Object>> answer(
            Sessions sessions, MemberRequest.LoadSamples request) {
        var resolution = request.isByMinute() ? Resolution.MINUTES : Resolution.SECONDS;
        return sessions.load().own(resolution, request.firstStep() * resolution.stepMicros);
    }

    /// Returns the rows of `ha.load_history`. The members are asked for their newest samples. One
    /// that does not answer has a row with only its name.
    static List<Map<String, @Nullable Object>> recent(SessionContext context) {
        var history = context.node.load();
        var cluster = context.env.engine().cluster();
        var rows = new ArrayList<Map<String, @Nullable Object>>();
        cluster.ask(SessionReport.LOAD_HISTORY)
                .forEach((member, answer) -> {
                    if (answer.length == 0) {
                        rows.add(new HashMap<>(Map.of("member", member)));
                    } else if (!member.equals(cluster.self())) {
                        long newest = history.newest(member, Resolution.SECONDS);
                        var samples = MemberRows.decode(answer);
                        samples.removeIf(row -> row.get("at") instanceof Long at && at <= newest);
                        history.add(member, Resolution.SECONDS, samples);
                    }
                });
        rows.addAll(history.rows(Resolution.SECONDS));
        return visible(rows, context);
    }

    static List<Map<String, @Nullable Object>> byMinute(SessionContext context) {
        return visible(context.node.load().rows(Resolution.MINUTES), context);
    }

    private static List<Map<String, @Nullable Object>> visible(
            List<Map<String, @Nullable Object>> rows, SessionContext context) {
        if (context.identity.isMemberOf(SessionViews.READ_ALL_STATS)) {
            return rows;
        }
        return new AbstractList<>() {
            @Override
            public Map<String, @Nullable Object> get(int index) {
                var row = rows.get(index);
                row.remove("disk_free_bytes");
                return row;
            }

            @Override
            public int size() {
                return rows.size();
            }
        };
    }

    /// Returns this node's rows of `ha.index_scans`: one for each index that it has scanned, and
    /// one without an index that says since when it counts.
    static List<Map<String, @Nullable Object>> indexScans(Sessions sessions, int database) {
        var rows = new ArrayList<Map<String, @Nullable Object>>();
        Object since =
                Objects.requireNonNullElse(
                        sessions.counters(database).atReset.get("stats_reset"),
                        sessions.startMicros());
        rows.add(Map.of("since", since));
        if (sessions.currentCatalog().database(database) == null) {
            return rows;
        }
        var activity = sessions.engine().activity(database);
        for (var table : sessions.currentCatalog(database).relations()) {
            for (var index : table.indexes()) {
                long scans = activity.count(index.oid(), Kind.SCANS);
                if (scans > 0) {
                    rows.add(
                            Map.of(
                                    "indexrelid",
                                    Integer.toUnsignedLong(index.oid()),
                                    "idx_scan",
                                    scans,
                                    "since",
                                    since));
                }
            }
        }
        return rows;
    }
}
