package dev.mainstay.sql.catalog;

import dev.mainstay.sql.kind.RelationKind;
import dev.mainstay.sql.type.Oids;
import java.util.ArrayList;
import java.util.List;

/// The computed relations of the schema `ha`, which show the cluster.
final class ClusterRelations {

    private static final int FIRST_OID = 14_000;
    private static final int DEFAULT_COLLATION = 100;

    private ClusterRelations() {}

    private record ColumnSpec(String name, int type) {}

    /// @param catalog the relations of `pg_catalog`
    static List<Relation> all(List<Relation> catalog) {
        var all = new ArrayList<>(present());
        all.addAll(past());
        all.add(
                relation(
                        9,
                        "sync_check",
                        text("name"),
                        new ColumnSpec("priority", Oids.INT4),
                        new ColumnSpec("is_member", Oids.BOOL),
                        new ColumnSpec("is_reachable", Oids.BOOL)));
        all.add(subscriptions());
        all.add(jobs());
        all.addAll(intake());
        all.addAll(load());
        all.addAll(archive());
        all.addAll(statementDetails());
        var statements = statements();
        all.add(statements);
        all.add(ofMembers(13, "stat_statements", statements.name(), List.of(statements)));
        all.add(ofMembers(7, "activity", "pg_stat_activity", catalog));
        all.add(ofMembers(8, "locks", "pg_locks", catalog));
        return all;
    }

    /// Defines a relation that shows a per-node view for all members.
    private static Relation ofMembers(
            int number, String name, String view, List<Relation> catalog) {
        var specs = new ArrayList<ColumnSpec>();
        specs.add(text("member"));
        for (var relation : catalog) {
            if (relation.name().equals(view)) {
                relation.columns()
                        .forEach(column -> specs.add(new ColumnSpec(column.name(), column.type())));
            }
        }
        return relation(number, name, specs.toArray(ColumnSpec[]::new));
    }

    private static List<Relation> present() {
        return List.of(
                relation(
                        0,
                        "members",
                        text("name"),
                        text("role"),
                        text("state"),
                        new ColumnSpec("term", Oids.INT8),
                        new ColumnSpec("applied_lsn", Oids.PG_LSN),
                        new ColumnSpec("lag_entries", Oids.INT8),
                        new ColumnSpec("lag_bytes", Oids.INT8),
                        text("version"),
                        text("sql_address"),
                        text("grpc_address"),
                        text("raft_address"),
                        text("http_address"),
                        new ColumnSpec("staleness_ms", Oids.INT8)),
                relation(1, "topology", text("name"), text("upstream"), text("role")),
                relation(
                        2,
                        "health",
                        text("status"),
                        new ColumnSpec("members", Oids.INT4),
                        new ColumnSpec("reachable", Oids.INT4),
                        new ColumnSpec("majority", Oids.INT4),
                        new ColumnSpec("failures_survived", Oids.INT4),
                        text("leader"),
                        text("detail")));
    }

    private static List<Relation> archive() {
        return List.of(
                relation(
                        20,
                        "recovery_window",
                        timestamp("oldest"),
                        timestamp("newest"),
                        new ColumnSpec("oldest_lsn", Oids.PG_LSN),
                        new ColumnSpec("newest_lsn", Oids.PG_LSN),
                        new ColumnSpec("base_backups", Oids.INT4),
                        timestamp("last_base_backup"),
                        text("timeline")),
                relation(
                        21,
                        "archive_verification",
                        text("timeline"),
                        timestamp("last_success"),
                        text("member"),
                        text("error")));
    }

    private static Relation samples(int number, String name) {
        var specs = new ArrayList<>(List.of(text("member"), timestamp("at")));
        add(specs, Oids.FLOAT8, "transactions_per_second errors_per_second commit_ms");
        add(specs, Oids.INT8, "disk_free_bytes");
        add(specs, Oids.FLOAT8, "statement_p50_ms statement_p99_ms commit_p50_ms commit_p99_ms");
        add(specs, Oids.FLOAT8, "cpu_cores");
        add(specs, Oids.INT8, "memory_bytes heap_bytes");
        add(specs, Oids.FLOAT8, "key_requests_per_second lease_requests_per_second");
        add(specs, Oids.FLOAT8, "watch_events_per_second");
        return relation(number, name, specs.toArray(ColumnSpec[]::new));
    }

    private static List<Relation> load() {
        return List.of(
                samples(31, "load_history"),
                samples(34, "load_by_minute"),
                relation(
                        35,
                        "index_scans",
                        text("member"),
                        new ColumnSpec("indexrelid", Oids.OID),
                        new ColumnSpec("idx_scan", Oids.INT8),
                        timestamp("since")),
                relation(
                        32,
                        "progress",
                        text("member"),
                        new ColumnSpec("pid", Oids.INT4),
                        text("datname"),
                        text("command"),
                        text("phase"),
                        new ColumnSpec("tuples_done", Oids.INT8),
                        new ColumnSpec("tuples_total", Oids.INT8),
                        text("query")));
    }

    private static Relation jobs() {
        return relation(
                33,
                "jobs",
                text("member"),
                text("name"),
                text("runs_on"),
                text("state"),
                timestamp("last_run"),
                new ColumnSpec("last_run_ms", Oids.FLOAT8),
                timestamp("last_success"),
                new ColumnSpec("failures", Oids.INT4),
                timestamp("failing_since"),
                timestamp("last_failure"),
                text("sqlstate"),
                text("error"));
    }

    private static Relation subscriptions() {
        return relation(
                30,
                "subscriptions",
                text("name"),
                text("database"),
                text("state"),
                new ColumnSpec("tables_to_copy", Oids.INT8),
                new ColumnSpec("remote_lsn", Oids.PG_LSN),
                text("error"),
                timestamp("failing_since"));
    }

    /// Defines `pg_stat_statements` with PostgreSQL's columns, except those about JIT.
    private static Relation statements() {
        var specs = new ArrayList<ColumnSpec>();
        add(specs, Oids.OID, "userid dbid");
        add(specs, Oids.BOOL, "toplevel");
        add(specs, Oids.INT8, "queryid");
        add(specs, Oids.TEXT, "query");
        add(specs, Oids.INT8, "plans");
        add(specs, Oids.FLOAT8, "total_plan_time min_plan_time max_plan_time mean_plan_time");
        add(specs, Oids.FLOAT8, "stddev_plan_time");
        add(specs, Oids.INT8, "calls");
        add(specs, Oids.FLOAT8, "total_exec_time min_exec_time max_exec_time mean_exec_time");
        add(specs, Oids.FLOAT8, "stddev_exec_time");
        add(specs, Oids.INT8, "rows");
        add(specs, Oids.INT8, "shared_blks_hit shared_blks_read shared_blks_dirtied");
        add(specs, Oids.INT8, "shared_blks_written local_blks_hit local_blks_read");
        add(specs, Oids.INT8, "local_blks_dirtied local_blks_written");
        add(specs, Oids.INT8, "temp_blks_read temp_blks_written");
        add(specs, Oids.FLOAT8, "blk_read_time blk_write_time");
        add(specs, Oids.FLOAT8, "temp_blk_read_time temp_blk_write_time");
        add(specs, Oids.INT8, "wal_records wal_fpi");
        add(specs, Oids.NUMERIC, "wal_bytes");
        return relation(12, "pg_stat_statements", specs.toArray(ColumnSpec[]::new));
    }

    private static List<Relation> statementDetails() {
        var calls = new ColumnSpec("calls", Oids.INT8);
        var total = new ColumnSpec("total_exec_time", Oids.FLOAT8);
        var max = new ColumnSpec("max_exec_time", Oids.FLOAT8);
        return List.of(
                ofStatements(40, "statement_texts", text("query")),
                ofStatements(
                        41,
                        "statement_history",
                        text("step"),
                        timestamp("at"),
                        calls,
                        new ColumnSpec("rows", Oids.INT8),
                        total,
                        max),
                ofStatements(
                        42,
                        "statement_waits",
                        text("step"),
                        timestamp("at"),
                        text("wait_event_type"),
                        text("wait_event"),
                        new ColumnSpec("sampled_time", Oids.FLOAT8)),
                ofStatements(
                        43,
                        "statement_plans",
                        new ColumnSpec("planid", Oids.INT8),
                        timestamp("first_call"),
                        timestamp("last_call"),
                        calls,
                        total,
                        max,
                        text("plan")));
    }

    /// Defines a relation whose first columns name an entry of `ha.stat_statements`.
    private static Relation ofStatements(int number, String name, ColumnSpec... own) {
        var specs = new ArrayList<>(List.of(text("member")));
        add(specs, Oids.OID, "userid dbid");
        add(specs, Oids.INT8, "queryid");
        specs.addAll(List.of(own));
        return relation(number, name, specs.toArray(ColumnSpec[]::new));
    }

    private static void add(List<ColumnSpec> specs, int type, String names) {
        for (var name : names.split(" ", -1)) {
            specs.add(new ColumnSpec(name, type));
        }
    }

    private static List<Relation> intake() {
        return List.of(
                relation(
                        10,
                        "upgrade_status",
                        text("name"),
                        text("version"),
                        new ColumnSpec("newest_format", Oids.INT4),
                        new ColumnSpec("cluster_format", Oids.INT4),
                        text("commit")),
                relation(
                        11,
                        "apply_stats",
                        text("name"),
                        new ColumnSpec("entries", Oids.INT8),
                        new ColumnSpec("revision", Oids.INT8),
                        new ColumnSpec("bytes", Oids.INT8),
                        new ColumnSpec("entries_waiting", Oids.INT8),
                        timestamp("last_commit")),
                relation(
                        14,
                        "replication_bandwidth",
                        text("name"),
                        new ColumnSpec("bytes_per_second", Oids.INT8),
                        new ColumnSpec("peak_bytes_per_second", Oids.INT8)));
    }

    private static List<Relation> past() {
        return List.of(
                relation(
                        3,
                        "events",
                        timestamp("at"),
                        text("event"),
                        text("member"),
                        new ColumnSpec("term", Oids.INT8),
                        text("detail")),
                relation(
                        4,
                        "failover_history",
                        new ColumnSpec("term", Oids.INT8),
                        text("leader"),
                        text("previous"),
                        text("reason"),
                        timestamp("started"),
                        timestamp("detected"),
                        timestamp("elected"),
                        timestamp("first_commit"),
                        new ColumnSpec("unavailable", Oids.INTERVAL),
                        new ColumnSpec("lost_off_commits", Oids.INT8)),
                relation(
                        5,
                        "commit_latency",
                        text("step"),
                        new ColumnSpec("count", Oids.INT8),
                        new ColumnSpec("mean", Oids.INTERVAL),
                        new ColumnSpec("p99", Oids.INTERVAL),
                        new ColumnSpec("max", Oids.INTERVAL)),
                relation(
                        6,
                        "lost_commits",
                        timestamp("noticed"),
                        text("member"),
                        new ColumnSpec("term", Oids.INT8),
                        new ColumnSpec("xid", Oids.XID8),
                        text("database"),
                        text("user_name"),
                        new ColumnSpec("pid", Oids.INT4),
                        timestamp("committed"),
                        text("outcome"),
                        new ColumnSpec("changes", Oids.TEXT_ARRAY)));
    }

    private static ColumnSpec timestamp(String name) {
        return new ColumnSpec(name, Oids.TIMESTAMPTZ);
    }

    private static ColumnSpec text(String name) {
        return new ColumnSpec(name, Oids.TEXT);
    }

    private static Relation relation(int number, String name, ColumnSpec... specs) {
        var columns = new ArrayList<Column>();
        for (var column : specs) {
            columns.add(
                    Column.of(columns.size() + 1, column.name, column.type)
                            .withCollation(column.type == Oids.TEXT ? DEFAULT_COLLATION : 0));
        }
        return Relation.of(
                        FIRST_OID + number,
                        BuiltInObjects.HA,
                        name,
                        RelationKind.VIEW,
                        BuiltInObjects.SUPERUSER)
                .withColumns(List.copyOf(columns));
    }
}
