package dev.mainstay.sql.session.monitor;

import dev.mainstay.sql.access.RolePrivileges;
import dev.mainstay.sql.catalog.PgDatabase;
import dev.mainstay.sql.service.ArchiveService;
import dev.mainstay.sql.service.Backends.Activity;
import dev.mainstay.sql.service.MemberRequest;
import dev.mainstay.sql.service.MemberRequest.SessionReport;
import dev.mainstay.sql.service.ServerRows;
import dev.mainstay.sql.session.MemberRows;
import dev.mainstay.sql.session.SessionContext;
import dev.mainstay.sql.session.SessionSlots;
import dev.mainstay.sql.session.Sessions;
import dev.mainstay.sql.session.load.LoadHistory;
import dev.mainstay.sql.session.service.LoadedKeySignals;
import dev.mainstay.sql.session.service.OpenSnapshots;
import dev.mainstay.sql.session.service.SessionSignals;
import dev.mainstay.sql.session.service.SubscriptionSignals;
import dev.mainstay.sql.txn.RelationCounts.Kind;
import dev.mainstay.sql.type.Formats;
import dev.mainstay.sql.type.Numeric;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.PgArray;
import dev.mainstay.sql.type.Types;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Builds the system views about sessions: their activity, locks, cursors, prepared statements and
/// statistics.
public final class SessionViews implements ServerRows {

    private static final double MILLI = 1_000;

    /// The role `pg_read_all_stats`.
    static final int READ_ALL_STATS = 3375;

    /// The columns of other users' sessions that everyone may see.
    private static final Set<String> SEEN_BY_ALL =
            Set.of("member", "datid", "datname", "pid", "usesysid", "usename", "application_name");

    private static final String RESET = "stats_reset";

    private final SessionContext context;

    public SessionViews(SessionContext context) {
        this.context = context;
    }

    @Override
    public List<Map<String, @Nullable Object>> rows(String relation) {
        return switch (relation) {
            case "pg_cursors" -> cursors();
            case "pg_prepared_statements" -> preparedStatements();
            case "pg_stat_activity" -> completed(activities(context.node));
            case "pg_stat_replication" -> completed(senders());
            case "ha.activity" -> completed(fromAllMembers(SessionReport.ACTIVITY));
            case "ha.load_history" -> LoadViews.recent(context);
            case "ha.load_by_minute" -> LoadViews.byMinute(context);
            case "ha.index_scans" ->
                    fromAllMembers(new MemberRequest.IndexScans(context.view().databaseOid()));
            case "ha.jobs" ->
                    JobView.visible(
                            fromAllMembers(new MemberRequest.JobStates()),
                            context.identity.isSuperuser());
            case "ha.progress" ->
                    new ProgressViews(context)
                            .visible(fromAllMembers(SessionReport.RUNNING_COMMANDS));
            case "ha.locks" -> fromAllMembers(SessionReport.LOCKS);
            case "ha.pg_stat_statements" -> visible(context.node.statements.rows());
            case "ha.stat_statements" -> visible(fromAllMembers(SessionReport.STATEMENTS));
            case "pg_stat_progress_analyze",
                    "pg_stat_progress_cluster",
                    "pg_stat_progress_copy",
                    "pg_stat_progress_create_index" ->
                    new ProgressViews(context).rows(relation);
            case "pg_stat_ssl" -> encryption();
            case "pg_stat_archiver" -> List.of(archiver());
            case "pg_stat_bgwriter" -> List.of(Map.of(RESET, started()));
            case "pg_stat_wal" ->
                    List.of(
                            Map.of(
                                    "wal_bytes",
                                    Numeric.of(context.node.transactions().store().lsn()),
                                    RESET,
                                    started()));
            case "pg_stat_database" ->
                    context.view().databases().stream().map(this::database).toList();
            case "pg_stat_database_conflicts" ->
                    context.view().databases().stream().map(this::conflicts).toList();
            case "pg_locks" -> new LockView(context.node, context).rows();
            default -> List.of();
        };
    }

    @Override
    public Iterator<Map<String, @Nullable Object>> statementRows(
            MemberRequest.StatementDetails request) {
        return new StatementViews(context, request);
    }

    @Override
    public List<String> jobProblems(List<String> members) {
        return JobView.problems(
                context.env.engine().cluster().askEach(members, new MemberRequest.JobStates()));
    }

    private Map<String, @Nullable Object> archiver() {
        var archive = context.env.engine().cluster().archive();
        var counts =
                archive == null
                        ? new ArchiveService.Statistics(0, null, null, 0, null, null)
                        : archive.statistics();
        var row = new HashMap<String, @Nullable Object>();
        row.put("archived_count", counts.archived());
        row.put("last_archived_wal", counts.lastArchived());
        row.put("last_archived_time", counts.archivedMicros());
        row.put("failed_count", counts.failed());
        row.put("last_failed_wal", counts.lastFailed());
        row.put("last_failed_time", counts.failedMicros());
        row.put(RESET, started());
        return row;
    }

    private long started() {
        return context.node.startMicros();
    }

    private List<Map<String, @Nullable Object>> cursors() {
        var rows = new ArrayList<Map<String, @Nullable Object>>();
        for (var cursor : context.portals.all()) {
            rows.add(
                    Map.of(
                            "name", cursor.name(),
                            "statement", cursor.statement(),
                            "is_holdable", cursor.isHoldable(),
                            "is_binary", cursor.isBinary(),
                            "is_scrollable", cursor.isScrollable(),
                            "creation_time", cursor.createdMicros()));
        }
        return rows;
    }

    private List<Map<String, @Nullable Object>> preparedStatements() {
        var rows = new ArrayList<Map<String, @Nullable Object>>();
        for (var prepared : context.statements.all()) {
            var row =
                    new HashMap<String, @Nullable Object>(
                            Map.of(
                                    "name", prepared.name(),
                                    "statement", prepared.statement(),
                                    "prepare_time", prepared.preparedMicros(),
                                    "parameter_types", regtypes(prepared.types()),
                                    "from_sql", prepared.isFromSql(),
                                    "generic_plans", prepared.genericPlans(),
                                    "custom_plans", prepared.customPlans()));
            row.put(
                    "result_types",
                    prepared.resultTypes() == null ? null : regtypes(prepared.resultTypes()));
            rows.add(row);
        }
        return rows;
    }

    private static PgArray regtypes(List<Integer> types) {
        return PgArray.of(
                Types.get(Oids.REGTYPE), types.stream().map(Integer::toUnsignedLong).toArray());
    }

    /// Answers a request about this node's sessions.
    public static List<Map<String, @Nullable Object>> rowsFor(
            Sessions sessions, MemberRequest.AboutSessions request) {
        return switch (request) {
            case SessionReport.ACTIVITY -> activities(sessions);
            case SessionReport.LOCKS -> new LockView(sessions, null).rows();
            case SessionReport.STATEMENTS -> sessions.statements.shortRows();
            case MemberRequest.StatementDetails details -> sessions.statements.page(details);
            case SessionReport.SUBSCRIPTIONS -> SubscriptionSignals.handle(sessions, request);
            case SessionReport.LOAD_HISTORY ->
                    sessions.load().own(LoadHistory.Resolution.SECONDS, 0);
            case MemberRequest.LoadSamples samples -> LoadViews.answer(sessions, samples);
            case MemberRequest.IndexScans(var database) -> LoadViews.indexScans(sessions, database);
            case SessionReport.RUNNING_COMMANDS -> ProgressViews.tasks(sessions);
            case SessionReport.ACTIVE_SLOTS -> SessionSlots.activeRows(sessions);
            case SessionReport.OPEN_SNAPSHOTS -> OpenSnapshots.rows(sessions);
            case SessionReport.OPEN_SNAPSHOTS_BEFORE_SWAP -> OpenSnapshots.rowsBeforeSwap(sessions);
            case MemberRequest.SignalSession signal -> SessionSignals.handle(sessions, signal);
            case MemberRequest.StopSubscription stop -> SubscriptionSignals.handle(sessions, stop);
            case MemberRequest.LoadedKeys keys -> LoadedKeySignals.handle(sessions, keys);
        };
    }

    /// Collects a view's rows from all members. A member that does not respond gets one row with
    /// only its name.
    private List<Map<String, @Nullable Object>> fromAllMembers(MemberRequest request) {
        var rows = new ArrayList<Map<String, @Nullable Object>>();
        var answers = context.env.engine().cluster().ask(request);
        answers.forEach((member, told) -> {
            var known = told.length == 0 ? List.of(noRow()) : MemberRows.decode(told);
            for (var row : known) {
                row.put("member", member);
                rows.add(row);
            }
        });
        return rows;
    }

    private static Map<String, @Nullable Object> noRow() {
        return new HashMap<>();
    }

    private static List<Map<String, @Nullable Object>> activities(Sessions sessions) {
        var rows = new ArrayList<Map<String, @Nullable Object>>();
        for (var session : sessions.open()) {
            if (!session.context().client.isListed()) {
                continue;
            }
            var row = row(session.activity.now());
            var client = session.context().client.isConsole() ? "console" : "client backend";
            var type = session.context().replication == null ? client : "walsender";
            row.put(
                    "backend_type",
                    sessions.subscriptions.containsKey(session.processId())
                            ? "logical replication worker"
                            : type);
            rows.add(row);
        }
        return rows;
    }

    /// Returns the rows of `pg_stat_replication` for this node's replication connections.
    private List<Map<String, @Nullable Object>> senders() {
        var rows = new ArrayList<Map<String, @Nullable Object>>();
        for (var session : context.node.open()) {
            var replication = session.context().replication;
            if (replication != null) {
                var row = row(session.activity.now());
                row.putAll(replication.status());
                rows.add(row);
            }
        }
        return rows;
    }

    private static Map<String, @Nullable Object> row(Activity session) {
        var row = new HashMap<String, @Nullable Object>();
        row.put("datid", Integer.toUnsignedLong(session.databaseOid()));
        row.put("datname", session.database());
        row.put("pid", session.processId());
        row.put("usesysid", Integer.toUnsignedLong(session.role()));
        row.put("usename", session.user());
        row.put("application_name", session.applicationName());
        row.put("client_addr", session.clientAddress());
        row.put("client_port", session.clientPort());
        row.put("backend_start", session.startMicros());
        row.put("xact_start", moment(session.transactionMicros()));
        row.put("query_start", moment(session.queryMicros()));
        row.put("state_change", session.stateMicros());
        row.put("state", session.state());
        row.put("wait_event_type", session.waitEventType());
        row.put("wait_event", session.waitEvent());
        row.put("query_id", session.queryId() == 0 ? null : session.queryId());
        row.put("query", session.query());

        return row;
    }

    /// Fills in role names and addresses, and hides what the current user may not see.
    private List<Map<String, @Nullable Object>> completed(
            List<Map<String, @Nullable Object>> rows) {
        var self = context.view().role(context.identity.currentRole());
        var privileges = self == null ? null : new RolePrivileges(context.view(), self);
        boolean seesAll = privileges != null && privileges.hasPrivilegesOf(READ_ALL_STATS);
        for (var row : rows) {
            var role = MemberRows.roleOf(row, context.view());
            if (role != null) {
                row.put("usename", role.name());
            }
            row.put("client_addr", address((String) row.get("client_addr")));
            boolean isOwn =
                    privileges != null && role != null && privileges.hasPrivilegesOf(role.oid());
            if (!seesAll && !isOwn && row.containsKey("pid")) {
                row.keySet().retainAll(SEEN_BY_ALL);
                row.put("query", "<insufficient privilege>");
            }
        }
        return rows;
    }

    /// Hides the query texts of users whose sessions the current user may not see.
    private List<Map<String, @Nullable Object>> visible(List<Map<String, @Nullable Object>> rows) {
        var self = context.view().role(context.identity.currentRole());
        var privileges = self == null ? null : new RolePrivileges(context.view(), self);
        for (var row : rows) {
            if (!row.containsKey("query")) {
                continue;
            }
            boolean isOwn =
                    privileges != null
                            && row.get("userid") instanceof Long role
                            && privileges.hasPrivilegesOf(role.intValue());
            if (!isOwn && (privileges == null || !privileges.hasPrivilegesOf(READ_ALL_STATS))) {
                row.remove("queryid");
                row.put("query", "<insufficient privilege>");
            }
        }
        return rows;
    }

    private static @Nullable Object address(@Nullable String text) {
        return text == null ? null : Types.get(Oids.INET).codec().parse(text, -1, Formats.DEFAULT);
    }

    private static @Nullable Long moment(long micros) {
        return micros == 0 ? null : micros;
    }

    private List<Map<String, @Nullable Object>> encryption() {
        var rows = new ArrayList<Map<String, @Nullable Object>>();
        for (var session : context.node.open()) {
            if (session.context().client.isListed()
                    && !context.node.subscriptions.containsKey(session.processId())
                    && maySee(context, session.activity.now().role())) {
                rows.add(EncryptionView.row(session.context()));
            }
        }
        return rows;
    }

    /// Returns whether the current user may see what the sessions of a role do.
    static boolean maySee(SessionContext context, int role) {
        return context.identity.isMemberOf(READ_ALL_STATS) || context.identity.isMemberOf(role);
    }

    @Override
    public void resetDatabaseCounters() {
        var row = totals(context.databaseOid);
        row.put(RESET, context.env.statementMicros());
        context.node.counters(context.databaseOid).atReset = row;
    }

    /// Builds a row of `pg_stat_database` from this node's counters.
    private Map<String, @Nullable Object> database(PgDatabase database) {
        var atReset = context.node.counters(database.oid()).atReset;
        var row = totals(database.oid());
        row.replaceAll((column, now) -> difference(now, atReset.get(column)));
        row.put(RESET, atReset.getOrDefault(RESET, started()));
        row.put("datid", Integer.toUnsignedLong(database.oid()));
        row.put("datname", database.name());
        row.put("numbackends", context.node.connectedTo(database.oid()).size());
        return row;
    }

    private static @Nullable Object difference(@Nullable Object now, @Nullable Object before) {
        if (now instanceof Long count && before instanceof Long old) {
            return count - old;
        }
        return now instanceof Double time && before instanceof Double old
                ? (Object) Math.max(0, time - old)
                : now;
    }

    /// Returns the counters of `pg_stat_database` since the node started.
    private Map<String, @Nullable Object> totals(int database) {
        var counters = context.node.counters(database);
        var times = context.node.times(database);
        var row = new HashMap<String, @Nullable Object>();
        row.put("xact_commit", counters.commits.sum());
        row.put("xact_rollback", counters.rollbacks.sum());
        var tables = context.engine().activity(database);
        row.put("tup_returned", tables.total(Kind.READ) + tables.total(Kind.FETCHED));
        row.put("tup_fetched", tables.total(Kind.FETCHED));
        row.put("temp_files", counters.tempFiles.sum());
        row.put("temp_bytes", counters.tempBytes.sum());
        row.put("tup_inserted", tables.total(Kind.INSERTED));
        row.put("tup_updated", tables.total(Kind.UPDATED));
        row.put("tup_deleted", tables.total(Kind.DELETED));
        row.put("conflicts", counters.oldSnapshots.sum());
        row.put("deadlocks", counters.deadlocks.sum());
        row.put("session_time", times.session / MILLI);
        row.put("active_time", times.active / MILLI);
        row.put("idle_in_transaction_time", times.idleInTransaction / MILLI);
        row.put("sessions", counters.sessions.sum());
        row.put("sessions_abandoned", counters.abandonedSessions.sum());
        row.put("sessions_fatal", counters.fatalSessions.sum());
        row.put("sessions_killed", counters.killedSessions.sum());
        return row;
    }

    /// Builds a row of `pg_stat_database_conflicts`. Replay never cancels a query, since each query
    /// has its own snapshot; only expired snapshots count.
    private Map<String, @Nullable Object> conflicts(PgDatabase database) {
        return Map.of(
                "datid", Integer.toUnsignedLong(database.oid()),
                "datname", database.name(),
                "confl_tablespace", 0L,
                "confl_lock", 0L,
                "confl_snapshot", Objects.requireNonNull(database(database).get("conflicts")),
                "confl_bufferpin", 0L,
                "confl_deadlock", 0L);
    }
}
