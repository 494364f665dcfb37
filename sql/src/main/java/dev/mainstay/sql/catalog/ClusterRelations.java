package dev.mainstay.sql.catalog;

import dev.mainstay.sql.catalog.Relation.Column;
import dev.mainstay.sql.kind.IdentityKind;
import dev.mainstay.sql.kind.RelationKind;
import dev.mainstay.sql.type.Oids;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// The computed relations of the schema `ha`, which show the cluster.
final class ClusterRelations {

    private static final int FIRST_OID = 14_000;
    private static final int DEFAULT_COLLATION = 100;

    private ClusterRelations() {}

    private record Shown(String name, int type) {}

    /// @param catalog the relations of `pg_catalog`
    static List<Relation> all(List<Relation> catalog) {
        var all = new ArrayList<>(present());
        all.addAll(past());
        all.add(
                relation(
                        9,
                        "sync_check",
                        text("name"),
                        new Shown("priority", Oids.INT4),
                        new Shown("is_member", Oids.BOOL),
                        new Shown("is_reachable", Oids.BOOL)));
        all.addAll(intake());
        var statements = statements();
        all.add(statements);
        all.add(ofMembers(13, "stat_statements", statements.name(), List.of(statements)));
        all.add(ofMembers(7, "activity", "pg_stat_activity", catalog));
        all.add(ofMembers(8, "locks", "pg_locks", catalog));
        return all;
    }

    /// A view of one node, for all members.
    private static Relation ofMembers(
            int number, String name, String view, List<Relation> catalog) {
        var shown = new ArrayList<Shown>();
        shown.add(text("member"));
        for (var relation : catalog) {
            if (relation.name().equals(view)) {
                relation.columns()
                        .forEach(column -> shown.add(new Shown(column.name(), column.type())));
            }
        }
        return relation(number, name, shown.toArray(Shown[]::new));
    }

    private static List<Relation> present() {
        return List.of(
                relation(
                        0,
                        "members",
                        text("name"),
                        text("role"),
                        text("state"),
                        new Shown("term", Oids.INT8),
                        new Shown("applied_lsn", Oids.PG_LSN),
                        new Shown("lag_entries", Oids.INT8),
                        new Shown("lag_bytes", Oids.INT8),
                        text("version"),
                        text("sql_address"),
                        text("grpc_address"),
                        text("raft_address"),
                        text("http_address"),
                        new Shown("staleness_ms", Oids.INT8)),
                relation(1, "topology", text("name"), text("upstream"), text("role")),
                relation(
                        2,
                        "health",
                        text("status"),
                        new Shown("members", Oids.INT4),
                        new Shown("reachable", Oids.INT4),
                        new Shown("majority", Oids.INT4),
                        new Shown("failures_survived", Oids.INT4),
                        text("leader"),
                        text("detail")));
    }

    /// With the columns of PostgreSQL's, but for those about its compiler.
    private static Relation statements() {
        var shown = new ArrayList<Shown>();
        add(shown, Oids.OID, "userid dbid");
        add(shown, Oids.BOOL, "toplevel");
        add(shown, Oids.INT8, "queryid");
        add(shown, Oids.TEXT, "query");
        add(shown, Oids.INT8, "plans");
        add(shown, Oids.FLOAT8, "total_plan_time min_plan_time max_plan_time mean_plan_time");
        add(shown, Oids.FLOAT8, "stddev_plan_time");
        add(shown, Oids.INT8, "calls");
        add(shown, Oids.FLOAT8, "total_exec_time min_exec_time max_exec_time mean_exec_time");
        add(shown, Oids.FLOAT8, "stddev_exec_time");
        add(shown, Oids.INT8, "rows");
        add(shown, Oids.INT8, "shared_blks_hit shared_blks_read shared_blks_dirtied");
        add(shown, Oids.INT8, "shared_blks_written local_blks_hit local_blks_read");
        add(shown, Oids.INT8, "local_blks_dirtied local_blks_written");
        add(shown, Oids.INT8, "temp_blks_read temp_blks_written");
        add(shown, Oids.FLOAT8, "blk_read_time blk_write_time");
        add(shown, Oids.FLOAT8, "temp_blk_read_time temp_blk_write_time");
        add(shown, Oids.INT8, "wal_records wal_fpi");
        add(shown, Oids.NUMERIC, "wal_bytes");
        return relation(12, "pg_stat_statements", shown.toArray(Shown[]::new));
    }

    private static void add(List<Shown> shown, int type, String names) {
        for (var name : names.split(" ", -1)) {
            shown.add(new Shown(name, type));
        }
    }

    private static List<Relation> intake() {
        return List.of(
                relation(
                        10,
                        "upgrade_status",
                        text("name"),
                        text("version"),
                        new Shown("newest_format", Oids.INT4),
                        new Shown("cluster_format", Oids.INT4)),
                relation(
                        11,
                        "apply_stats",
                        text("name"),
                        new Shown("entries", Oids.INT8),
                        new Shown("revision", Oids.INT8),
                        new Shown("bytes", Oids.INT8),
                        new Shown("entries_waiting", Oids.INT8),
                        moment("last_commit")),
                relation(
                        14,
                        "replication_bandwidth",
                        text("name"),
                        new Shown("bytes_per_second", Oids.INT8),
                        new Shown("peak_bytes_per_second", Oids.INT8)));
    }

    private static List<Relation> past() {
        return List.of(
                relation(
                        3,
                        "events",
                        moment("at"),
                        text("event"),
                        text("member"),
                        new Shown("term", Oids.INT8),
                        text("detail")),
                relation(
                        4,
                        "failover_history",
                        new Shown("term", Oids.INT8),
                        text("leader"),
                        text("previous"),
                        text("reason"),
                        moment("started"),
                        moment("detected"),
                        moment("elected"),
                        moment("first_commit"),
                        new Shown("unavailable", Oids.INTERVAL),
                        new Shown("lost_off_commits", Oids.INT8)),
                relation(
                        5,
                        "commit_latency",
                        text("step"),
                        new Shown("count", Oids.INT8),
                        new Shown("mean", Oids.INTERVAL),
                        new Shown("p99", Oids.INTERVAL),
                        new Shown("max", Oids.INTERVAL)),
                relation(
                        6,
                        "lost_commits",
                        moment("noticed"),
                        text("member"),
                        new Shown("term", Oids.INT8),
                        new Shown("xid", Oids.XID8),
                        text("database"),
                        text("user_name"),
                        new Shown("pid", Oids.INT4),
                        moment("committed"),
                        text("outcome"),
                        new Shown("changes", Oids.TEXT_ARRAY)));
    }

    private static Shown moment(String name) {
        return new Shown(name, Oids.TIMESTAMPTZ);
    }

    private static Shown text(String name) {
        return new Shown(name, Oids.TEXT);
    }

    private static Relation relation(int number, String name, Shown... shown) {
        var columns = new ArrayList<Column>();
        for (var column : shown) {
            columns.add(
                    new Column(
                            columns.size() + 1,
                            column.name,
                            column.type,
                            -1,
                            false,
                            null,
                            IdentityKind.NONE,
                            false,
                            false,
                            null,
                            column.type == Oids.TEXT ? DEFAULT_COLLATION : 0,
                            0,
                            Map.of()));
        }
        return new Relation(
                FIRST_OID + number,
                BuiltInObjects.HA,
                name,
                RelationKind.VIEW,
                BuiltInObjects.SUPERUSER,
                List.copyOf(columns),
                List.of(),
                List.of(),
                0,
                null,
                null,
                0,
                0,
                0,
                false,
                true,
                Map.of(),
                0,
                List.of());
    }
}
