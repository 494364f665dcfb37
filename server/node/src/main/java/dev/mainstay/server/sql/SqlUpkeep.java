package dev.mainstay.server.sql;

import dev.mainstay.consensus.Identity;
import dev.mainstay.consensus.LeaseMode;
import dev.mainstay.server.archive.Archiver;
import dev.mainstay.server.cluster.EventLog;
import dev.mainstay.server.cluster.NodeCluster;
import dev.mainstay.server.gateway.FormatGate;
import dev.mainstay.server.gateway.Gateway;
import dev.mainstay.server.gateway.HistoryLimits;
import dev.mainstay.server.job.Jobs;
import dev.mainstay.server.sql.remote.RemoteSessionService;
import dev.mainstay.server.subscription.SubscriptionLauncher;
import dev.mainstay.server.telemetry.Metrics;
import dev.mainstay.server.transport.Halt;
import dev.mainstay.sql.catalog.BuiltInObjects;
import dev.mainstay.sql.catalog.CatalogStore;
import dev.mainstay.sql.catalog.RoleSettings;
import dev.mainstay.sql.change.ChangeLogFloor;
import dev.mainstay.sql.change.ChangeLogSwitch;
import dev.mainstay.sql.change.IdleSlots;
import dev.mainstay.sql.change.SlotStore;
import dev.mainstay.sql.engine.SqlEngine;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.maintenance.AutoAnalyze;
import dev.mainstay.sql.maintenance.IndexUpgrade;
import dev.mainstay.sql.session.Sessions;
import dev.mainstay.sql.session.service.OpenSnapshots;
import dev.mainstay.sql.setting.SettingRules;
import dev.mainstay.sql.txn.ReplacedDefinitions;
import dev.mainstay.sql.txn.RetainedRanges;
import dev.mainstay.sql.txn.TransactionManager;
import dev.mainstay.statemachine.mvcc.CatalogPrefix;
import dev.mainstay.support.BackgroundPacer;
import dev.mainstay.support.Deadline;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.ToLongFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The background jobs of the SQL side of a node. [Jobs] runs each method here on one thread at a
/// time, and a field that changes belongs to one job.
final class SqlUpkeep implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(SqlUpkeep.class);

    private static final Duration CLEANUP_MAX = Duration.ofSeconds(2);

    private final Gateway gateway;
    private final FormatGate formats;
    private final TransactionManager transactions;
    private final NodeCluster cluster;
    private final Sessions sessions;
    private final AutoAnalyze autoAnalyze;
    private final IndexUpgrade indexUpgrade;
    private final SubscriptionLauncher subscriptions;
    private final RetainedRanges retained;
    private final ChangeLogFloor logFloor;
    private final IdleSlots idleSlots;
    private boolean isCatalogChecked;

    SqlUpkeep(
            Gateway gateway,
            FormatGate formats,
            TransactionManager transactions,
            NodeCluster cluster,
            Sessions sessions,
            AutoAnalyze autoAnalyze) {
        this.gateway = gateway;
        this.formats = formats;
        this.transactions = transactions;
        this.cluster = cluster;
        this.sessions = sessions;
        this.autoAnalyze = autoAnalyze;
        transactions.setOldestStatement(
                () -> OpenSnapshots.ofCluster(sessions, cluster).oldestStatementNanos());
        retained = new RetainedRanges(transactions);
        logFloor = new ChangeLogFloor(transactions.store());
        idleSlots = new IdleSlots(transactions, System::nanoTime);
        subscriptions = new SubscriptionLauncher(sessions, transactions, cluster::id);
        indexUpgrade = new IndexUpgrade(transactions, sessions);
    }

    void addJobs(
            Jobs jobs,
            EventLog eventLog,
            SqlServer.Dependencies node,
            Identity identity,
            int initialVersion) {
        boolean isFounder = identity.isNew() && !identity.founders().isEmpty();
        jobs.everywhere("raise format", () -> raiseFormat(isFounder, initialVersion))
                .every(formats::pause);
        jobs.everywhere("sample position", cluster::samplePosition);
        new LoadRecorder(
                        sessions.load(),
                        gateway,
                        cluster,
                        node.keyValueLoad(),
                        identity.directory())
                .addJobs(jobs, identity.member().name());
        new WaitSampler(sessions).addJob(jobs);
        jobs.everywhere("discard intents", transactions.store()::runUpkeep);
        jobs.everywhere("delay replay", this::delayReplay);
        jobs.everywhere("watch sessions", () -> watchSessions(node.remoteSessions()));
        jobs.everywhere("apply settings", () -> applySettings(node.archiver()));
        jobs.everywhere("launch subscriptions", subscriptions::runUpkeep);
        jobs.everywhere("analyze tables", this::analyzeTables).every(this::naptime).mayRunLong();
        jobs.onLeader("record events", withSql(() -> eventLog.recordChanges(settings())));
        jobs.onLeader("limit slots", withSql(this::limitSlots));
        var changeLogs = new ChangeLogSwitch(transactions);
        jobs.onLeader("switch change logs", changeLogs::runUpkeep).mayRunLong();
        jobs.onLeader(
                        "delete old definitions",
                        () -> ReplacedDefinitions.deleteUnneeded(transactions))
                .every(Duration.ofSeconds(30))
                .mayRunLong();
        jobs.onLeader("limit history", withSql(this::publishHistoryLimits));
        jobs.onLeader("delete dropped data", withSql(this::deleteDroppedData));
        jobs.onLeader("repair catalog", this::repairCatalog).mayRunLong();
        jobs.onLeader("upgrade indexes", this::upgradeIndexes).mayRunLong();
    }

    /// Adds the job that gives vector indexes their graphs, in at most a quarter of the heap.
    void addVectorJob(Jobs jobs, SqlEngine engine, Identity identity, long diskReserveBytes) {
        var vectors =
                engine.vectorUpkeep(
                        sessions, identity.directory().resolve("graphs"), diskReserveBytes);
        long heapBytes = Runtime.getRuntime().maxMemory() / 4;
        var hasWork = new AtomicBoolean();
        Runnable work = () -> hasWork.set(vectors.run(heapBytes, SqlUpkeep::warnOfNoGraph));
        jobs.everywhere("build vector graphs", withSql(work))
                .every(() -> Duration.ofMillis(hasWork.get() ? 10 : 1_000))
                .mayRunLong();
    }

    private static void warnOfNoGraph(String index) {
        LOG.warn(
                "the graph of the vector index {} does not fit into memory, so each search reads"
                        + " the whole index: raise memory.total",
                index);
    }

    /// Returns a task that does nothing until the cluster has a format in which this build writes.
    private Jobs.Task withSql(Runnable work) {
        return () -> {
            if (formats.isSupported()) {
                work.run();
            }
        };
    }

    private void raiseFormat(boolean isFounder, int initialVersion) {
        var refusal = FormatGate.refusal(gateway.store());
        if (refusal != null) {
            Halt.now(refusal);
        }
        formats.advance(cluster::runningFormat, isFounder, initialVersion);
    }

    private void delayReplay() {
        var replay = transactions.store().replay();
        // First, because reading the setting may fail.
        replay.resumeIfForced();
        long delay = cluster.isReplica() ? sessions.setting("recovery_min_apply_delay") : 0;
        replay.delay(System.nanoTime(), TimeUnit.MILLISECONDS.toNanos(delay));
    }

    private void watchSessions(RemoteSessionService remoteSessions) {
        int evicted = sessions.evictSnapshots(gateway.isDiskFull(), System.nanoTime());
        if (evicted > 0) {
            LOG.warn("the disk is nearly full: the oldest snapshots are ended ({})", evicted);
        }
        remoteSessions.closeViewsOlderThan(sessions.snapshotAgeLimitNanos());
        sessions.runWatchdog();
    }

    private void applySettings(Archiver archiver) {
        gateway.conditions().setLeaderPriorities(leaderPriorities());
        if (!gateway.isStarting()) {
            gateway.limitInflightBytes(sessions.setting("ha.max_inflight_bytes"));
            gateway.members().setLeaseMode(leaseMode());
            archiver.configure(sessions.systemValues());
        }
    }

    private LeaseMode leaseMode() {
        var values = new HashMap<>(cluster.nodeSettings());
        values.putAll(sessions.systemValues());
        return LeaseMode.valueOf(
                SettingRules.value("ha.read_leases", values).toUpperCase(Locale.ROOT));
    }

    /// Reads the value that [#applySettings] has last seen, and so does not block.
    private Duration naptime() {
        return Duration.ofSeconds(
                SettingRules.number("autovacuum_naptime", sessions.systemValues()));
    }

    /// Fails after the round if a table has failed, unless DDL on the table was the reason.
    private void analyzeTables() {
        var failures = new ArrayList<SqlException>();
        autoAnalyze.run((what, error) -> {
            if (error.state() != SqlState.T_R_SERIALIZATION_FAILURE) {
                failures.add(error.prefixed(what + ": "));
            }
        });
        if (!failures.isEmpty()) {
            var first = failures.getFirst();
            throw failures.size() == 1
                    ? first
                    : first.prefixed(failures.size() + " failures, the first in ");
        }
    }

    private Map<String, Integer> leaderPriorities() {
        var priorities = new TreeMap<String, Integer>();
        var system = sessions.currentCatalog().system();
        for (var voter : gateway.membership().voters()) {
            var name = voter.id().name();
            var values = RoleSettings.onMember(system, name);
            priorities.put(name, (int) SettingRules.number("ha.leader_priority", values));
        }
        return priorities;
    }

    /// Repairs the catalog once, as soon as no member runs an old build that can damage it.
    private void repairCatalog() {
        if (!isCatalogChecked && formats.isSupported()) {
            SqlEngine.repair(transactions, new CatalogStore()).forEach(LOG::warn);
            isCatalogChecked = true;
        }
    }

    private void upgradeIndexes() {
        if (formats.isSupported() && indexUpgrade.isNeeded()) {
            indexUpgrade.run(LOG::warn);
        }
    }

    private void limitSlots() {
        long bytes = sessions.setting("max_slot_wal_keep_size") << 20;
        var idle = idleSlots.find(sessions.setting("idle_replication_slot_timeout"));
        var slots = new SlotStore(transactions);
        slots.dropAbandoned();
        for (var name : slots.limit(bytes, idle)) {
            LOG.warn(
                    "the replication slot {} is lost: it was too far behind, or idle for too long",
                    name);
        }
    }

    private void publishHistoryLimits() {
        var set =
                RoleSettings.onMember(
                        sessions.currentCatalog().system(), gateway.status().self().name());
        ToLongFunction<String> limit =
                name -> set.containsKey(name) ? SettingRules.number(name, set) : 0;
        long bytes = limit.applyAsLong("ha.history_retention_bytes") << 20;
        new HistoryLimits(limit.applyAsLong("ha.history_retention"), bytes).publish(gateway);
    }

    private void deleteDroppedData() {
        if (retained.isDue()) {
            var limits = gateway.limitDroppedRows(retained.bytes());
            // Dropped rows take no more of the disk than they leave free.
            long room = Math.max(0, transactions.tempDirectory().spareBytes());
            retained.release(limits.floor(), logFloor.get(), Math.min(limits.bytes(), room));
        }
        var end = Deadline.in(CLEANUP_MAX);
        long piece = System.nanoTime();
        while (transactions.deleteGarbage()) {
            if (end.hasPassed()) {
                return;
            }
            BackgroundPacer.paceCommand(System.nanoTime() - piece);
            piece = System.nanoTime();
        }
    }

    /// Returns what ALTER SYSTEM, ALTER DATABASE and ALTER ROLE ALL have set, without the values
    /// that are refused.
    private Map<String, String> settings() {
        var settings = new TreeMap<String, String>();
        var catalog = sessions.currentCatalog();
        for (var object : catalog.objects(CatalogPrefix.ROLE_SETTINGS)) {
            if (object instanceof RoleSettings known && known.role() == 0) {
                var whose =
                        switch (known.database()) {
                            case RoleSettings.SYSTEM -> "";
                            case 0 -> "for all roles: ";
                            case BuiltInObjects.FIRST_DATABASE -> "for the database: ";
                            default ->
                                    "for the database "
                                            + Objects.requireNonNull(
                                                            catalog.database(known.database()))
                                                    .name()
                                            + ": ";
                        };
                known.values().forEach((name, value) -> settings.put(whose + name, value));
            }
        }
        return settings;
    }

    void registerMetrics(Metrics metrics) {
        metrics.add("subscriptions", subscriptions::gauges);
    }

    @Override
    public void close() {
        subscriptions.close();
    }
}
