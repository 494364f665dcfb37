package dev.mainstay.server.sql;

import dev.mainstay.consensus.Identity;
import dev.mainstay.consensus.LeadershipOffer;
import dev.mainstay.server.archive.Archiver;
import dev.mainstay.server.cluster.DigestCheck;
import dev.mainstay.server.cluster.EventLog;
import dev.mainstay.server.cluster.LogStatistics;
import dev.mainstay.server.cluster.NodeCluster;
import dev.mainstay.server.config.NodeConfig;
import dev.mainstay.server.gateway.FormatGate;
import dev.mainstay.server.gateway.Gateway;
import dev.mainstay.server.gateway.HistoryLimits;
import dev.mainstay.server.pgwire.CancelForwarder;
import dev.mainstay.server.pgwire.PasswordLogin;
import dev.mainstay.server.pgwire.PgPort;
import dev.mainstay.server.security.Authenticators;
import dev.mainstay.server.security.hba.HbaFile;
import dev.mainstay.server.sql.commit.AsyncCommitTracker;
import dev.mainstay.server.sql.commit.GatewayStore;
import dev.mainstay.server.sql.commit.LeaderWait;
import dev.mainstay.server.sql.remote.LeaderLink;
import dev.mainstay.server.sql.remote.RemoteSessionService;
import dev.mainstay.server.subscription.JdbcPublishers;
import dev.mainstay.server.subscription.SubscriptionLauncher;
import dev.mainstay.server.telemetry.Metrics;
import dev.mainstay.server.transport.Halt;
import dev.mainstay.server.trust.ConfiguredTls;
import dev.mainstay.sql.AutoAnalyze;
import dev.mainstay.sql.IndexUpgrade;
import dev.mainstay.sql.SqlEngine;
import dev.mainstay.sql.catalog.BuiltInObjects;
import dev.mainstay.sql.catalog.CatalogStore;
import dev.mainstay.sql.catalog.RoleSettings;
import dev.mainstay.sql.change.SlotStore;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.service.Cluster;
import dev.mainstay.sql.session.Sessions;
import dev.mainstay.sql.setting.SettingRules;
import dev.mainstay.sql.spill.TempFile;
import dev.mainstay.sql.txn.Feature;
import dev.mainstay.sql.txn.Recency;
import dev.mainstay.sql.txn.RetainedRanges;
import dev.mainstay.sql.txn.TransactionManager;
import dev.mainstay.statemachine.mvcc.CatalogPrefix;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The SQL side of a node: connects the engine to the gateway and to the PostgreSQL port, and runs
/// SQL's background work.
public final class SqlServer implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(SqlServer.class);
    private static final int SESSIONS_MAX = 500;

    /// How long to wait for another member's answer about its sessions.
    private static final long MEMBER_TIMEOUT_MILLIS = 1_000;

    /// After deleting one batch of a dropped table, pause this many times as long, so that other
    /// writers get the log.
    private static final int PAUSE_FACTOR = 3;

    private static final long CLEANUP_NANOS_MAX = Duration.ofSeconds(2).toNanos();

    /// How long a switchover may hold back lock requests. No transaction writes meanwhile.
    private static final Duration HOLD_BACK = Duration.ofMillis(700);

    private final Gateway gateway;
    private final LeaderLink link;
    private final Archiver archiver;
    private final FormatGate formats;
    private final AsyncCommitTracker asyncCommits;
    private final TransactionManager transactions;
    private final NodeCluster cluster;
    private final EventLog eventLog;
    private final DigestCheck digestCheck;
    private final Sessions sessions;
    private final PgPort port;
    private final LeaderWait leaderWait;
    private final @Nullable HbaFile rules;

    /// The term in which this node led at the last [#tick], or 0. Timer thread only.
    private long term;

    /// Whether this node has checked the catalog. The thread of [#runUpkeep] only.
    private boolean isCatalogChecked;

    private final IndexUpgrade indexUpgrade;

    /// The thread that last ran [#indexUpgrade]. The thread of [#runUpkeep] only.
    private @Nullable Thread indexBuilder;

    private final AutoAnalyzeWorker autoAnalyze;
    private final SubscriptionLauncher subscriptions;
    private final RetainedRanges retained;

    private SqlServer(
            Gateway gateway,
            Dependencies dependencies,
            FormatGate formats,
            AsyncCommitTracker asyncCommits,
            TransactionManager transactions,
            NodeCluster cluster,
            EventLog eventLog,
            DigestCheck digestCheck,
            Sessions sessions,
            AutoAnalyze autoAnalyze,
            PgPort port,
            LeaderWait leaderWait,
            @Nullable HbaFile rules) {
        this.gateway = gateway;
        link = dependencies.link;
        archiver = dependencies.archiver;
        this.leaderWait = leaderWait;
        this.formats = formats;
        this.asyncCommits = asyncCommits;
        this.transactions = transactions;
        this.cluster = cluster;
        this.eventLog = eventLog;
        this.digestCheck = digestCheck;
        this.sessions = sessions;
        this.autoAnalyze = new AutoAnalyzeWorker(autoAnalyze);
        this.port = port;
        this.rules = rules;
        retained = new RetainedRanges(transactions);
        subscriptions = new SubscriptionLauncher(sessions, transactions, cluster::id);
        indexUpgrade = new IndexUpgrade(transactions, sessions, new DiscardingClient());
    }

    /// What SQL needs from the rest of the node, besides the gateway.
    ///
    /// @param link the client side of requests to the leader
    /// @param remoteSessions serves the other nodes' requests
    /// @param commitAwaited see [dev.mainstay.consensus.ReplicatedLog#commitAwaited]
    /// @param silentMillis see [dev.mainstay.consensus.ReplicatedLog#leaderSilentMillis]
    /// @param offer see [dev.mainstay.consensus.ReplicatedLog#offer]
    /// @param renew see [dev.mainstay.consensus.ReplicatedLog#replaceState]
    /// @param isCopying whether this node is fetching a checkpoint from the leader
    /// @param gauges the log's metrics
    public record Dependencies(
            LeaderLink link,
            RemoteSessionService remoteSessions,
            Runnable commitAwaited,
            LongSupplier silentMillis,
            Supplier<LeadershipOffer> offer,
            Runnable renew,
            BooleanSupplier isCopying,
            Supplier<Map<String, Double>> gauges,
            Archiver archiver) {}

    public static SqlServer open(
            NodeConfig config,
            Identity identity,
            Gateway gateway,
            Dependencies dependencies,
            Authenticators authenticators,
            SqlAccounts accounts)
            throws IOException {
        var rules = authenticators.hbaFile();
        var formats = new FormatGate(gateway);
        var asyncCommits =
                new AsyncCommitTracker(gateway, identity.directory().resolve("promised"));
        var timeout = config.limits().requestTimeout();
        var store = new GatewayStore(gateway, formats, dependencies.link, asyncCommits, timeout);
        TempFile.useDirectory(
                identity.directory().resolve("temp"), config.raft().diskReserveBytes());
        var transactions = new TransactionManager(store);
        var eventLog = new EventLog(gateway, dependencies.silentMillis, dependencies.offer);
        var digestCheck = new DigestCheck(gateway, dependencies.renew);
        var log = new LogStatistics(dependencies.gauges, identity.entryDirectory(), store.times());
        var cluster = new NodeCluster(gateway, eventLog, digestCheck, log);
        cluster.setArchive(dependencies.archiver.service());
        cluster.setHbaRules(() -> HbaFileRules.of(rules));
        cluster.setNodeSettings(config.asPostgresSettings());
        cluster.setJoinOptions(() -> ConfiguredTls.joinOptions(config));
        var engine = engine(gateway, dependencies.link, transactions, cluster);
        int number = CancelForwarder.number(identity.member());
        var catalogs = new CatalogStore(identity.member().name());
        var sessions = new Sessions(transactions, catalogs, engine, number, SESSIONS_MAX);
        var requests = ScanRangeCalls.handler(engine, sessions);
        var answers = cluster.requestHandler(store.replay(), dependencies.isCopying, requests);
        dependencies.remoteSessions.open(
                service(gateway, dependencies, store, transactions, engine, answers));
        cluster.setTransport((member, question) ->
                member.id().equals(identity.member())
                        ? answers.apply(question)
                        : dependencies.link.sessions(member, question, MEMBER_TIMEOUT_MILLIS));
        accounts.open(sessions);
        var others = new CancelForwarder(gateway::membership, identity.member());
        var port = openPort(config, sessions, authenticators, rules, others);
        var leaderWait = leaderWait(config, gateway, dependencies);
        port.setConnectionWaits(store::admit, leaderWait::await);
        return new SqlServer(
                gateway,
                dependencies,
                formats,
                asyncCommits,
                transactions,
                cluster,
                eventLog,
                digestCheck,
                sessions,
                engine.autoAnalyze(sessions, catalogs),
                port,
                leaderWait,
                rules);
    }

    private static SqlEngine engine(
            Gateway gateway, LeaderLink link, TransactionManager transactions, Cluster cluster) {
        return new SqlEngine(
                transactions, cluster, new JdbcPublishers(), new ScanRangeCalls(gateway, link));
    }

    private static LeaderWait leaderWait(
            NodeConfig config, Gateway gateway, Dependencies dependencies) {
        return new LeaderWait(
                gateway::status, dependencies.silentMillis, config.raft().electionTimeout());
    }

    private static RemoteSessionService.Service service(
            Gateway gateway,
            Dependencies dependencies,
            GatewayStore store,
            TransactionManager transactions,
            SqlEngine engine,
            UnaryOperator<byte[]> answers) {
        return new RemoteSessionService.Service(
                transactions.locks(),
                engine::serveSequenceRequest,
                dependencies.commitAwaited,
                () -> gateway.store().position().revision(),
                store::progress,
                answers,
                () -> store.open(Recency.STRICT),
                transactions::exported,
                term -> {
                    store.awaitTerm(term);
                    transactions.lockOwners().reclaimAll();
                });
    }

    private static PgPort openPort(
            NodeConfig config,
            Sessions sessions,
            Authenticators authenticators,
            @Nullable HbaFile rules,
            CancelForwarder others)
            throws IOException {
        return PgPort.open(
                config.listen().host(),
                config.listen().sqlPort(),
                sessions,
                others,
                PgPort.AuthConfig.of(
                        authenticators.tls(),
                        config.security().isTlsRequired() && !config.security().isSqlTlsOptional(),
                        rules,
                        authenticators.throttle()));
    }

    /// Does the frequent, non-blocking work: notices a change of leader, renews lock leases, checks
    /// client timeouts, and tells idle clients when this node's role has changed.
    public void tick() {
        leaderWait.poll();
        eventLog.sample();
        link.followLeader();
        port.renewLocks();
        port.checkClients(System.nanoTime());
        long now = transactions.store().term();
        if (now != term) {
            term = now;
            port.announceRole();
        }
    }

    public void registerMetrics(Metrics metrics) {
        metrics.add("subscriptions", subscriptions::gauges);
        new SqlMetrics(metrics, sessions, transactions, gateway).register();
    }

    public Sessions sessions() {
        return sessions;
    }

    public PasswordLogin passwordLogin() {
        return new PasswordLogin(port);
    }

    /// See [SqlWarmup#run].
    public void warmUp(BooleanSupplier isStopping) {
        SqlWarmup.run(sessions, isStopping);
    }

    /// Closes connections whose client certificate is no longer trusted.
    public void closeUntrusted() {
        port.closeUntrusted();
    }

    /// Does the periodic work that may block. Called by one thread at a time.
    public void runUpkeep() {
        if (rules != null) {
            rules.reload();
        }
        var refusal = FormatGate.refusal(gateway.store());
        if (refusal != null) {
            Halt.now(refusal);
        }
        formats.advance(cluster::runningFormat);
        cluster.samplePosition();
        digestCheck.runUpkeep();
        asyncCommits.runUpkeep();
        transactions.store().runUpkeep();
        superviseSessions();
        if (transactions.store().isStandby() || !formats.allows(Feature.SQL)) {
            return;
        }
        try {
            eventLog.recordChanges(settings());
            limitSlots();
            publishHistoryLimits();
            deleteDroppedData();
            repairCatalog();
            upgradeIndexes();
        } catch (SqlException e) {
            LOG.debug("rows of dropped tables are deleted later", e);
        }
    }

    private void superviseSessions() {
        try {
            // First, because the later steps may fail.
            transactions.store().replay().resumeIfForced();
            long delay = cluster.isReplica() ? sessions.setting("recovery_min_apply_delay") : 0;
            transactions
                    .store()
                    .replay()
                    .delay(System.nanoTime(), TimeUnit.MILLISECONDS.toNanos(delay));
            sessions.runWatchdog();
            gateway.members().preferLeaders(leaderPriorities());
            autoAnalyze.startIfDue();
            subscriptions.runUpkeep();
            if (!gateway.isStarting()) {
                gateway.limitInflightBytes(sessions.setting("ha.max_inflight_bytes"));
                archiver.configure(sessions.systemValues());
            }
        } catch (SqlException e) {
            LOG.debug("sessions are looked after later", e);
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
        if (!isCatalogChecked && formats.allows(Feature.FENCED_LOCKS)) {
            SqlEngine.repair(transactions, new CatalogStore()).forEach(LOG::warn);
            isCatalogChecked = true;
        }
    }

    /// A build can take minutes, so it has a thread of its own, which also pauses between tries.
    private void upgradeIndexes() {
        if ((indexBuilder == null || !indexBuilder.isAlive())
                && formats.allows(Feature.MORE_KEY_TYPES)
                && indexUpgrade.isNeeded()) {
            indexBuilder =
                    Thread.ofPlatform()
                            .daemon()
                            .name("index-upgrade")
                            .start(() -> {
                                try {
                                    indexUpgrade.run(LOG::warn);
                                } catch (SqlException e) {
                                    LOG.debug("indexes are upgraded later", e);
                                }
                                LockSupport.parkNanos(TimeUnit.SECONDS.toNanos(5));
                            });
        }
    }

    private void limitSlots() {
        long bytes = sessions.setting("max_slot_wal_keep_size") << 20;
        long millis = TimeUnit.SECONDS.toMillis(sessions.setting("idle_replication_slot_timeout"));
        var slots = new SlotStore(transactions);
        slots.dropAbandoned();
        for (var name : slots.limit(bytes, millis)) {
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
            long room = Math.max(0, TempFile.spareBytes());
            retained.release(limits.floor(), Math.min(limits.bytes(), room));
        }
        long begun = System.nanoTime();
        long piece = begun;
        while (transactions.deleteGarbage()) {
            long now = System.nanoTime();
            if (now - begun > CLEANUP_NANOS_MAX) {
                return;
            }
            LockSupport.parkNanos(PAUSE_FACTOR * (now - piece));
            piece = System.nanoTime();
        }
    }

    /// Returns what ALTER SYSTEM, ALTER DATABASE and ALTER ROLE ALL have set.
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

    /// See [dev.mainstay.sql.txn.LeaderLocks#prepareSwitchover].
    public Runnable holdBack() {
        var release = transactions.locks().prepareSwitchover(HOLD_BACK);
        try {
            transactions.leaderSnapshots().prove();
        } catch (SqlException e) {
            LOG.debug("no majority has confirmed the leader before its switchover", e);
        }
        return release;
    }

    /// Lets open transactions finish before a shutdown. Called after the leadership was
    /// transferred.
    public void drain() {
        port.drain(sessions.drainTimeout());
    }

    @Override
    public void close() {
        subscriptions.close();
        autoAnalyze.close();
        port.close();
        sessions.close();
        asyncCommits.close();
    }
}
