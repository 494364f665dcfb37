package dev.mainstay.server.sql;

import dev.mainstay.consensus.Identity;
import dev.mainstay.consensus.LeadershipOffer;
import dev.mainstay.server.archive.Archiver;
import dev.mainstay.server.cluster.DigestCheck;
import dev.mainstay.server.cluster.EventLog;
import dev.mainstay.server.cluster.LeaderHistory;
import dev.mainstay.server.cluster.LeaderHistoryFile;
import dev.mainstay.server.cluster.LogStatistics;
import dev.mainstay.server.cluster.MemberPoll;
import dev.mainstay.server.cluster.NodeCluster;
import dev.mainstay.server.config.MemoryPlan;
import dev.mainstay.server.config.NodeConfig;
import dev.mainstay.server.gateway.ClockComparison;
import dev.mainstay.server.gateway.FormatGate;
import dev.mainstay.server.gateway.Gateway;
import dev.mainstay.server.gateway.MemberConditions;
import dev.mainstay.server.job.Jobs;
import dev.mainstay.server.kv.EtcdAccounts;
import dev.mainstay.server.pgwire.CancelForwarder;
import dev.mainstay.server.pgwire.PasswordLogin;
import dev.mainstay.server.pgwire.PgPort;
import dev.mainstay.server.security.AccessControl;
import dev.mainstay.server.security.hba.HbaFile;
import dev.mainstay.server.sql.commit.AsyncCommitTracker;
import dev.mainstay.server.sql.commit.GatewayStore;
import dev.mainstay.server.sql.commit.LeaderWait;
import dev.mainstay.server.sql.grpc.SqlService;
import dev.mainstay.server.sql.remote.LeaderLink;
import dev.mainstay.server.sql.remote.RemoteSessionService;
import dev.mainstay.server.subscription.JdbcPublishers;
import dev.mainstay.server.telemetry.FileHandles;
import dev.mainstay.server.telemetry.KeyValueLoad;
import dev.mainstay.server.telemetry.Metrics;
import dev.mainstay.server.trust.ConfiguredTls;
import dev.mainstay.sql.catalog.CatalogStore;
import dev.mainstay.sql.engine.SqlEngine;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.service.Cluster;
import dev.mainstay.sql.session.Sessions;
import dev.mainstay.sql.spill.TempDirectory;
import dev.mainstay.sql.txn.TransactionManager;
import dev.mainstay.sql.txn.store.Recency;
import dev.mainstay.support.Deadline;
import dev.mainstay.support.Threads;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The SQL side of a node: connects the engine to the gateway and to the PostgreSQL port. Its
/// background work is in [SqlUpkeep], and [MemberRequestHandler] answers the other members.
public final class SqlServer implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(SqlServer.class);

    /// How long to wait for another member's answer to a request.
    private static final long MEMBER_TIMEOUT_MILLIS = MemberConditions.BUSY_ANSWER_TIME.toMillis();

    /// How long a switchover may hold back lock requests. No transaction writes meanwhile.
    private static final Duration HOLD_BACK = Duration.ofMillis(700);

    private final Gateway gateway;
    private final AsyncCommitTracker asyncCommits;
    private final TransactionManager transactions;
    private final Sessions sessions;
    private final PgPort port;
    private final SqlService grpc;
    private final SqlUpkeep upkeep;

    /// The term in which this node led at the last [#followRole], or 0. Timer thread only.
    private long term;

    private SqlServer(
            Gateway gateway,
            AsyncCommitTracker asyncCommits,
            Sessions sessions,
            PgPort port,
            SqlService grpc,
            SqlUpkeep upkeep) {
        this.gateway = gateway;
        this.asyncCommits = asyncCommits;
        this.transactions = sessions.transactions();
        this.sessions = sessions;
        this.port = port;
        this.grpc = grpc;
        grpc.open(sessions, port, gateway);
        this.upkeep = upkeep;
        sessions.admission().watchStarvation(() -> gateway.conditions().isSelfStarved());
    }

    /// What SQL needs from the rest of the node, besides the gateway.
    ///
    /// @param link the client side of requests to the leader
    /// @param remoteSessions serves the other nodes' requests
    /// @param commitAwaited see [dev.mainstay.consensus.ReplicatedLog#commitAwaited]
    /// @param silentMillis see [dev.mainstay.consensus.ReplicatedLog#leaderSilentMillis]
    /// @param offer see [dev.mainstay.consensus.ReplicatedLog#offer]
    /// @param renew has this node's state replaced, because it has diverged
    /// @param isCopying whether this node is fetching a checkpoint from the leader
    /// @param gauges the log's metrics
    public record Dependencies(
            LeaderLink link,
            RemoteSessionService remoteSessions,
            SqlService grpc,
            Runnable commitAwaited,
            LongSupplier silentMillis,
            Supplier<LeadershipOffer> offer,
            Runnable renew,
            BooleanSupplier isCopying,
            Supplier<Map<String, Double>> gauges,
            ClockComparison clocks,
            KeyValueLoad keyValueLoad,
            Archiver archiver,
            Jobs jobs) {}

    public static SqlServer open(
            NodeConfig config,
            Identity identity,
            Gateway gateway,
            Dependencies dependencies,
            AccessControl access,
            SqlAccounts accounts)
            throws IOException {
        var rules = access.hbaFile();
        var formats = new FormatGate(gateway);
        var asyncCommits =
                new AsyncCommitTracker(gateway, identity.directory().resolve("promised"));
        var timeout = config.limits().requestTimeout();
        var store = new GatewayStore(gateway, formats, dependencies.link, asyncCommits, timeout);
        var temp =
                TempDirectory.open(
                        identity.directory().resolve("temp"), config.raft().diskReserveBytes());
        var transactions = new TransactionManager(store, temp);
        var leaders = new LeaderHistory(config.raft().electionTimeout(), gateway.clock()::micros);
        var eventLog = eventLog(identity, gateway, dependencies, leaders);
        var digestCheck = new DigestCheck(gateway, dependencies.renew);
        var log = new LogStatistics(dependencies.gauges, identity.entryDirectory(), store.times());
        var local = describeNode(config, dependencies, access, gateway);
        var cluster =
                new NodeCluster(
                        gateway,
                        local,
                        transport(identity, dependencies),
                        eventLog,
                        digestCheck,
                        log);
        var engine = engine(gateway, dependencies.link, transactions, cluster);
        int number = CancelForwarder.number(identity.member());
        var catalogs = new CatalogStore(identity.member().name());
        var sessions = new Sessions(transactions, catalogs, engine, number, defaultConnections());
        var jobs = dependencies.jobs;
        Supplier<byte[]> progress =
                () -> cluster.reportProgress(store.replay(), dependencies.isCopying.getAsBoolean());
        var ranges = engine.rangeServer(sessions);
        var requests = new MemberRequestHandler(sessions, ranges, jobs, leaders, progress);
        dependencies.remoteSessions.open(
                service(dependencies, store, transactions, engine, requests::answer));
        accounts.open(sessions);
        var others = new CancelForwarder(gateway::membership, identity.member());
        var port = openPort(config, sessions, access, others);
        var leaderWait = leaderWait(config, gateway, dependencies);
        store.watchLeader(leaderWait::isLed);
        port.setConnectionWaits(store::admit, leaderWait::await);
        var analyze = engine.autoAnalyze(sessions, catalogs);
        var upkeep = new SqlUpkeep(gateway, formats, transactions, cluster, sessions, analyze);
        var grpc = dependencies.grpc;
        var server = new SqlServer(gateway, asyncCommits, sessions, port, grpc, upkeep);
        upkeep.addJobs(jobs, eventLog, dependencies, identity, config.initialVersion());
        upkeep.addVectorJob(jobs, engine, identity, config.raft().diskReserveBytes());
        jobs.everywhere("compare digests", digestCheck::runUpkeep).mayRunLong();
        server.addJobs(dependencies, leaderWait, eventLog, rules);
        return server;
    }

    /// Creates the event log, with the job that keeps its knowledge of outages.
    private static EventLog eventLog(
            Identity identity, Gateway gateway, Dependencies dependencies, LeaderHistory leaders) {
        var file = new LeaderHistoryFile(identity.directory().resolve("leaders"), leaders);
        var transport = transport(identity, dependencies);
        var log =
                new EventLog(
                        gateway, dependencies.silentMillis, dependencies.offer, leaders, transport);
        Jobs.Task task =
                () -> {
                    log.completeOutage();
                    file.save();
                };
        dependencies
                .jobs
                .everywhere("measure outages", task)
                .every(() -> Duration.ofMillis(log.isOutageIncomplete() ? 200 : 1_000));
        return log;
    }

    private static int defaultConnections() {
        return MemoryPlan.connectionsFor(
                Runtime.getRuntime().maxMemory(), FileHandles.OF_PROCESS.connectionsMax());
    }

    private static NodeCluster.LocalNode describeNode(
            NodeConfig config, Dependencies dependencies, AccessControl access, Gateway gateway) {
        return new NodeCluster.LocalNode(
                dependencies.archiver.service(),
                () -> HbaFileRules.of(access),
                config.asPostgresSettings(),
                () -> ConfiguredTls.joinOptions(config),
                dependencies.clocks::problems,
                oid -> {
                    try (var view = gateway.store().openReadView()) {
                        return EtcdAccounts.rolesOf(oid, view);
                    }
                });
    }

    private static MemberPoll.Transport transport(Identity identity, Dependencies dependencies) {
        return (member, request) ->
                member.id().equals(identity.member())
                        ? dependencies.remoteSessions.answerLocally(request.encode())
                        : dependencies.link.sessions(
                                member, request.encode(), MEMBER_TIMEOUT_MILLIS);
    }

    private static SqlEngine engine(
            Gateway gateway, LeaderLink link, TransactionManager transactions, Cluster cluster) {
        return new SqlEngine(
                transactions, cluster, new JdbcPublishers(), new ScanRangeCalls(gateway, link));
    }

    private static LeaderWait leaderWait(
            NodeConfig config, Gateway gateway, Dependencies dependencies) {
        return new LeaderWait(
                gateway::status,
                gateway::isCutOff,
                dependencies.silentMillis,
                config.raft().electionTimeout());
    }

    private static RemoteSessionService.Service service(
            Dependencies dependencies,
            GatewayStore store,
            TransactionManager transactions,
            SqlEngine engine,
            UnaryOperator<byte[]> answers) {
        return new RemoteSessionService.Service(
                transactions.lockOwners(),
                engine::serveSequenceRequest,
                dependencies.commitAwaited,
                store.localLog(),
                store::progress,
                answers,
                () -> store.open(Recency.STRICT),
                transactions::exported,
                store::awaitTerm);
    }

    private static PgPort openPort(
            NodeConfig config, Sessions sessions, AccessControl access, CancelForwarder others)
            throws IOException {
        return PgPort.open(
                config.listen().host(),
                config.listen().sqlPort(),
                sessions,
                others,
                new PgPort.AuthConfig(access, config.security()::needsTlsForSql));
    }

    /// Adds the jobs that look after connections, and those that follow a change of leader.
    private void addJobs(
            Dependencies dependencies,
            LeaderWait leaderWait,
            EventLog eventLog,
            @Nullable HbaFile rules) {
        var jobs = dependencies.jobs;
        jobs.everywhere("resolve async commits", asyncCommits::runUpkeep);
        if (rules != null) {
            jobs.everywhere("reload hba rules", rules::reload);
        }
        jobs.onTimer(
                        "follow leader",
                        () -> {
                            leaderWait.poll();
                            eventLog.sample();
                            dependencies.link.followLeader();
                        })
                .every(Jobs.TICK);
        jobs.onTimer("renew locks", port::renewLocks).every(Jobs.TICK);
        jobs.onTimer("check sql clients", this::checkClients).every(Jobs.TICK);
        jobs.onTimer("announce role", () -> followRole(jobs)).every(Jobs.TICK);
    }

    private void checkClients() {
        port.checkClients(System.nanoTime());
        grpc.checkCalls();
    }

    /// Tells idle clients and the jobs when this node's role has changed.
    private void followRole(Jobs jobs) {
        long now = transactions.store().term();
        if (now != term) {
            term = now;
            jobs.retryFailed();
            port.announceRole();
        }
    }

    public void registerMetrics(Metrics metrics) {
        upkeep.registerMetrics(metrics);
        new SqlMetrics(metrics, sessions, transactions, gateway).register();
    }

    /// Returns whether this node leads a cluster that takes writes.
    public boolean leads() {
        return !transactions.store().isStandby();
    }

    public Sessions sessions() {
        return sessions;
    }

    public PasswordLogin passwordLogin() {
        return new PasswordLogin(port);
    }

    /// See [SqlWarmup#run].
    public void warmUp() {
        SqlWarmup.run(sessions);
    }

    /// Closes connections whose client certificate is no longer trusted.
    public void closeUntrusted() {
        port.closeUntrusted();
    }

    /// See [dev.mainstay.sql.txn.owner.LeaderLocks#prepareSwitchover].
    public Runnable holdBack() {
        var self = gateway.status().self();
        if (gateway.conditions().isSlow(self) || gateway.conditions().hasSlowNetwork(self)) {
            // A slow leader may need seconds to finish its open transactions and to confirm that it
            // leads. Nobody else could write meanwhile, so it waits only briefly.
            var release = transactions.locks().prepareSwitchover(Duration.ZERO);
            var proof = Threads.virtual("sql-leadership").start(this::proveLeadership);
            var _ = Deadline.in(HOLD_BACK).awaitRoundTrip(() -> !proof.isAlive());
            return release;
        }
        var release = transactions.locks().prepareSwitchover(HOLD_BACK);
        proveLeadership();
        return release;
    }

    private void proveLeadership() {
        try {
            transactions.leaderSnapshots().prove();
        } catch (SqlException | IllegalStateException e) {
            // A node that is stopping may have closed its log.
            LOG.debug("no majority has confirmed the leader before its switchover", e);
        }
    }

    /// Lets open transactions finish before a shutdown. Called after the leadership was
    /// transferred.
    public void drain() {
        var deadline = Deadline.in(sessions.drainTimeout());
        grpc.beginDrain();
        port.drain(deadline.remaining());
        grpc.awaitNoCalls(deadline);
    }

    @Override
    public void close() {
        upkeep.close();
        port.close();
        grpc.close();
        sessions.close();
        asyncCommits.close();
    }
}
