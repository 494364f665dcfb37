package dev.mainstay.server.node;

import com.google.common.annotations.VisibleForTesting;
import dev.mainstay.consensus.Ballast;
import dev.mainstay.consensus.CannotStartException;
import dev.mainstay.consensus.Identity;
import dev.mainstay.consensus.LogOperationException;
import dev.mainstay.consensus.MemberId;
import dev.mainstay.consensus.ThreadPriority;
import dev.mainstay.server.admin.AdminService;
import dev.mainstay.server.admin.JoinService;
import dev.mainstay.server.admin.http.HttpPort;
import dev.mainstay.server.archive.Archiver;
import dev.mainstay.server.backup.BackupService;
import dev.mainstay.server.backup.EtcdSnapshot;
import dev.mainstay.server.cluster.Switchover;
import dev.mainstay.server.config.NodeConfig;
import dev.mainstay.server.console.Console;
import dev.mainstay.server.gateway.GroupGateway;
import dev.mainstay.server.job.Jobs;
import dev.mainstay.server.kv.EtcdServices;
import dev.mainstay.server.kv.SnapshotSource;
import dev.mainstay.server.kv.json.JsonGateway;
import dev.mainstay.server.kv.json.PortUnification;
import dev.mainstay.server.kv.watch.WatchService;
import dev.mainstay.server.kv.watch.WatchSettings;
import dev.mainstay.server.peer.PeerService;
import dev.mainstay.server.security.AccessControl;
import dev.mainstay.server.security.Authenticators;
import dev.mainstay.server.security.Tls;
import dev.mainstay.server.site.RoleChange;
import dev.mainstay.server.site.SuccessorWatch;
import dev.mainstay.server.sql.SqlAccounts;
import dev.mainstay.server.sql.SqlServer;
import dev.mainstay.server.sql.grpc.SqlService;
import dev.mainstay.server.sql.remote.LeaderLink;
import dev.mainstay.server.sql.remote.RemoteSessionService;
import dev.mainstay.server.telemetry.FileHandles;
import dev.mainstay.server.telemetry.KeyValueLoad;
import dev.mainstay.server.telemetry.Metrics;
import dev.mainstay.server.transport.GrpcPort;
import dev.mainstay.server.transport.GrpcTls;
import dev.mainstay.server.transport.Halt;
import dev.mainstay.server.transport.NodeThreads;
import dev.mainstay.server.trust.AuthorityReplication;
import dev.mainstay.server.trust.ConfiguredTls;
import dev.mainstay.server.trust.SharedRevocations;
import dev.mainstay.server.warmup.IdleWarmup;
import dev.mainstay.sql.memory.SqlThreads;
import dev.mainstay.statemachine.tuning.Thresholds;
import dev.mainstay.support.BackgroundBudget;
import dev.mainstay.support.Deadline;
import io.grpc.MethodDescriptor;
import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import io.grpc.protobuf.services.HealthStatusManager;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// One running node: creates and wires its parts, starts them in order, schedules their background
/// work, and stops them in reverse.
public final class Node implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(Node.class);
    private static final Duration TRANSFER_TIMEOUT = Duration.ofSeconds(5);
    private static final long DRAIN_SECONDS = 5;

    private final NodeConfig config;
    private final Identity identity;
    private final NodeThreads threads = new NodeThreads();
    private final Jobs jobs =
            new Jobs(
                    System::nanoTime,
                    this::leads,
                    threads.owner()::isStopping,
                    failure ->
                            Halt.now("a background job met a failing disk: " + failure, failure));
    private final Metrics metrics = new Metrics();
    private final KeyValueLoad keyValueLoad = new KeyValueLoad();
    private final NodeReplication core;
    private final GroupGateway gateway;
    private final WatchService watches;
    private final GrpcPort grpc;
    private final HttpPort http;
    private final SqlServer.Dependencies sqlDependencies;
    private final SqlServer sql;
    private final Archiver archiver;
    private final IdleWarmup warmup;
    private final @Nullable Tls tls;
    private final Authenticators authenticators;
    private final AuthorityReplication certificates;
    private final SqlAccounts accounts = new SqlAccounts();

    private Node(NodeConfig config, Identity identity, Runnable restart)
            throws IOException, CannotStartException {
        this.config = config;
        this.identity = identity;
        try (var _ = threads.owner().bind()) {
            threads.eventLoop().execute(ThreadPriority::tryRaise);
            releaseBallast(config);
            warnOfSignals(config);
            tls = ConfiguredTls.open(config);
            authenticators = ConfiguredTls.authenticators(config, tls);
            certificates = new AuthorityReplication(config, tls);
            grpc =
                    new GrpcPort(
                            threads,
                            identity.group(),
                            metrics.calls(),
                            GrpcTls.of(tls, config.security()));
            core = new NodeReplication(config, identity, threads, grpc, tls, restart);
            gateway = core.gateway;
            archiver = new Archiver(gateway, core.log, core.source, core.holds, config);
            watches =
                    new WatchService(
                            gateway,
                            WatchSettings.DEFAULT.withProgressInterval(
                                    config.limits().watchProgressInterval()),
                            PortUnification::hangUp);
            sqlDependencies = createSqlDependencies();
            var access = openGrpc();
            sql = SqlServer.open(config, identity, gateway, sqlDependencies, access, accounts);
            // The health checks open last, so that a node that is ready accepts every client.
            http =
                    HttpPort.open(
                            config, gateway, metrics, new HttpPort.Security(access, httpTls()));
            http.serve(Console.PATH, new Console(config, sql.sessions(), sql.passwordLogin()));
            warmup = createWarmup();
            startJobs();
            registerGauges();
        }
    }

    /// Starts a node that changes its role only at its next start.
    public static Node start(NodeConfig config) throws IOException, CannotStartException {
        return start(config, () -> {});
    }

    /// Starts a node in its data directory, which the caller has locked.
    ///
    /// @param restart asks the caller to close the node and start it again, because it has recorded
    ///   a [RoleChange]. It must not block
    public static Node start(NodeConfig config, Runnable restart)
            throws IOException, CannotStartException {
        // Passwords cannot replace certificates, because the ports between nodes ask for none.
        if (config.isOpenToAll()) {
            throw new CannotStartException(config.exposureMessage());
        }
        SuccessorWatch.checkMarker(config.directory());
        RoleChange.finish(config.directory());
        var identity = Identity.claim(config.directory());
        if (config.group() != 0 && config.group() != identity.group()) {
            throw new CannotStartException(
                    "the data directory %s belongs to another cluster: group %s, not %s"
                            .formatted(
                                    config.directory(),
                                    HexFormat.of().toHexDigits(identity.group()),
                                    HexFormat.of().toHexDigits(config.group())));
        }
        if (!identity.member().name().equals(config.name())) {
            throw new CannotStartException(
                    "the data directory %s belongs to member %s, not to a node called '%s'"
                            .formatted(config.directory(), identity.member(), config.name()));
        }
        new UpgradeCheck(config, identity).beforeStart();
        LOG.info(
                "starts with a heap of {} MiB, a block cache of {} MiB and write buffers of {} MiB",
                Runtime.getRuntime().maxMemory() >> 20,
                config.storage().blockCacheBytes() >> 20,
                config.storage().writeBufferBytes() >> 20);
        if (config.storage().bypassesCaches()) {
            LOG.info("reads rows without its own caches, because memory.bypass_caches is set");
        }
        if (Thresholds.areTiny()) {
            LOG.warn("runs with -D{}=tiny, which is slow and only for tests", Thresholds.PROPERTY);
        }
        var node = new Node(config, identity, restart);
        node.core.log.beforeTransfer(node.sql::holdBack);
        LOG.info(
                "ready to accept read-only connections: {} at {}:{}",
                identity.member(),
                config.advertise().host(),
                config.advertise().grpcPort());
        return node;
    }

    public MemberId member() {
        return identity.member();
    }

    /// Releases ballast if the disk is full, because starting needs to write.
    private static void releaseBallast(NodeConfig config) throws IOException {
        var directory = config.directory();
        var ballast = new Ballast(directory, config.raft().diskReserveBytes());
        while (ballast.release(Files.getFileStore(directory).getUsableSpace())) {
            LOG.warn("the disk is full: starts in the space of {}/ballast", directory);
        }
    }

    /// Warns about PostgreSQL's signal files, which scripts written for it may create.
    private static void warnOfSignals(NodeConfig config) {
        for (var name : List.of("standby.signal", "recovery.signal")) {
            if (Files.exists(config.directory().resolve(name))) {
                LOG.warn("{} is ignored: the members elect their leader", name);
            }
        }
    }

    private SqlServer.Dependencies createSqlDependencies() {
        return new SqlServer.Dependencies(
                new LeaderLink(identity.group(), core.links::channel, threads.eventLoop()),
                new RemoteSessionService(identity.group(), threads.eventLoop()),
                new SqlService(),
                core.log::commitAwaited,
                core.log::leaderSilentMillis,
                core.log::offer,
                core.diverged::requestReplacement,
                core.links::isFetching,
                core.log::gauges,
                core.clocks,
                keyValueLoad,
                archiver,
                jobs);
    }

    private @Nullable Tls httpTls() {
        return tls != null && config.security().isHttpEncrypted() ? tls : null;
    }

    /// Opens the gRPC port, and returns the access control that the other ports share.
    private AccessControl openGrpc() throws IOException {
        var scratch = config.directory().resolve("outgoing");
        var snapshot =
                new EtcdSnapshot(core.incomplete::forBackup, accounts, identity.group(), scratch);
        var etcd =
                new EtcdServices(
                        gateway,
                        accounts,
                        config.limits(),
                        () -> made(snapshot.create()),
                        authenticators);
        jobs.onTimer("check divergence", etcd::checkDivergence);
        jobs.onTimer("check etcd clients", () -> etcd.checkSlowClients(System.nanoTime()));
        jobs.onTimer("check etcd leader", etcd::checkLeader).every(config.raft().electionTimeout());
        jobs.everywhere("prepare etcd tokens", etcd::prepareTokenKey);
        var json = new ArrayList<ServerServiceDefinition>(etcd.definitions());
        json.add(etcd.guarded(watches));
        json.replaceAll(service -> ServerInterceptors.intercept(service, keyValueLoad));
        var services = new ArrayList<ServerServiceDefinition>(json);
        ownServices(etcd, scratch).forEach(service -> services.add(etcd.authorized(service)));
        grpc.addFilter(SqlService.connectionFilter());
        grpc.holdConnectionsWhile(gateway::hasBacklog);
        grpc.open(
                new InetSocketAddress(config.listen().host(), config.listen().grpcPort()),
                services,
                json,
                Math.max(etcd.transportBytesMax(), PeerService.MESSAGE_BYTES_MAX),
                channel ->
                        new JsonGateway(
                                channel,
                                gateway,
                                metrics::scrape,
                                etcd.messageBytesMax(),
                                etcd.access()));
        return etcd.access();
    }

    /// Returns the gRPC services that are not part of etcd's API.
    private List<ServerServiceDefinition> ownServices(EtcdServices etcd, Path scratch) {
        var machine = core.machine;
        var services =
                new ArrayList<>(
                        List.of(
                                new AdminService(gateway, machine.appliedIndex()).bindService(),
                                etcd.unlessDiverged(
                                        new BackupService(
                                                        core.incomplete::forBackup,
                                                        () ->
                                                                core.incomplete.caughtUp(
                                                                        gateway,
                                                                        config.limits()
                                                                                .requestTimeout()),
                                                        identity.group(),
                                                        scratch)
                                                .definition()),
                                new JoinService(gateway, config.directory()).definition(),
                                new HealthStatusManager().getHealthService().bindService(),
                                sqlDependencies.remoteSessions().definition()));
        services.add(sqlDependencies.grpc().definition());
        services.addAll(GrpcPort.reflection());
        services.addAll(core.peerServices());
        services.addAll(certificates.services());
        return services;
    }

    /// Returns every method that the gRPC port serves.
    public List<MethodDescriptor<?, ?>> grpcMethods() {
        return grpc.methods();
    }

    /// Returns how many round trips to other nodes this node has begun: rounds for a read index,
    /// requests to a leader and, if it leads, entries of the log. For tests.
    public long roundTrips() {
        return core.log.gauges().getOrDefault("readindex.rounds", 0.0).longValue()
                + sqlDependencies.link().requests()
                + (leads() ? core.log.committed().value() : 0);
    }

    private static SnapshotSource.SnapshotFile made(EtcdSnapshot.SnapshotFile snapshot) {
        return new SnapshotSource.SnapshotFile(snapshot.file(), snapshot.revision());
    }

    private void registerGauges() {
        metrics.registerBuildInfo(identity.member().name());
        metrics.add("log", core.log::gauges);
        metrics.add("store", () -> core.machine.store().gauges());
        metrics.add("gateway", gateway::gauges);
        metrics.add("clock", core.clocks::gauges);
        metrics.add("links", core.links::gauges);
        metrics.add("archive", archiver::gauges);
        metrics.add("jobs", jobs::gauges);
        metrics.add("background", BackgroundBudget.OF_PROCESS::gauges);
        metrics.add("file_handles", FileHandles.OF_PROCESS::gauges);
        sql.registerMetrics(metrics);
        metrics.gauges(
                "copy_lag_seconds",
                "How long a standby node or a replica has been silent, or how far a standby node is"
                        + " behind.",
                "copy",
                core.copies::lagSeconds);
        metrics.gauges(
                "member_unreliable",
                "1 for a member that answers, but is too slow or too badly connected to count for a"
                        + " majority.",
                "member",
                core.conditions::unreliableByName);
        metrics.gauge(
                "member_problems",
                "The lasting faults and warnings of members that ha.health names.",
                () -> core.conditions.problems().size());
        var disk = config.directory().toFile();
        metrics.gauge(
                "disk_free_bytes",
                "Free space on the data directory's disk.",
                disk::getUsableSpace);
        metrics.gauge("disk_size_bytes", "Size of the data directory's disk.", disk::getTotalSpace);
        var certified = tls;
        if (certified != null) {
            metrics.gauge(
                    "certificate_expiry_timestamp_seconds",
                    "When this node's certificate or one of its issuers expires.",
                    () -> certified.expiry().getEpochSecond());
        }
    }

    private IdleWarmup createWarmup() {
        var statistics = sql.sessions().statistics();
        // A leader's revision shows the writes of etcd's clients, and of those on other nodes.
        return IdleWarmup.of(
                () -> statistics.statements().count() + (leads() ? gateway.since() : 0),
                statistics.commits()::count,
                this::leads,
                config.directory().resolve("warmup"));
    }

    private void startJobs() {
        if (config.warmsUp() && IdleWarmup.isUseful()) {
            warmup.start();
        }
        gateway.conditions().reportWarmup(warmup::isRunning);
        metrics.gauge(
                "warming_up",
                "1 while the warm-up of this node advances.",
                () -> warmup.isAdvancing() ? 1 : 0);
        SqlThreads.execute("sql-warmup", sql::warmUp);
        core.addJobs(jobs);
        jobs.everywhere("hold log for archive", archiver::runUpkeep).every(Duration.ofMillis(500));
        if (tls != null) {
            tls.review(hasPeers());
            gateway.conditions().addCheck(tls::warnings);
            jobs.everywhere("reload certificates", this::recheckCertificates)
                    .every(Duration.ofSeconds(10));
            jobs.everywhere(
                    "share revocations", new SharedRevocations(config.directory(), gateway)::sync);
            jobs.everywhere(
                    "share authority", () -> certificates.run(gateway, core.links::channel));
        }
        jobs.start(threads.timer());
    }

    private boolean leads() {
        return sql.leads();
    }

    private boolean hasPeers() {
        return gateway.membership().members().size() > 1;
    }

    @VisibleForTesting
    public GroupGateway gateway() {
        return gateway;
    }

    @VisibleForTesting
    public Archiver archiver() {
        return archiver;
    }

    /// Reloads the TLS files, and closes connections whose client certificate is no longer trusted.
    private void recheckCertificates() {
        if (tls != null) {
            tls.reload();
            tls.review(hasPeers());
            grpc.closeUntrusted();
            sql.closeUntrusted();
        }
    }

    /// Transfers the leadership, finishes the requests in flight, joins the threads, and only then
    /// closes the store. Blocks for seconds, and throws if a thread does not end.
    @Override
    public void close() {
        LOG.info("stops");
        threads.owner().markStopping();
        try (var _ = threads.owner().bind()) {
            closeParts();
        }
        threads.close();
        core.machine.close();
        LOG.info("stopped");
    }

    private void closeParts() {
        archiver.noteLeadership();
        try {
            transferLeadership();
            sql.drain();
            drain();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        core.conditions.close();
        warmup.close();
        archiver.close();
        sql.close();
        sqlDependencies.link().close();
        gateway.stop();
        http.close();
        watches.close();
        grpc.close();
        archiver.flush();
        core.log.close();
        core.links.close();
    }

    private void transferLeadership() throws InterruptedException {
        var log = core.log;
        try {
            // A fenced cluster has no writes to keep going, and its other members may be stopping
            // too.
            if (log.status().isLeader()
                    && log.membership().voters().size() > 1
                    && !gateway.isFenced()) {
                new Switchover(log::status, log::transferLeadership).run(null, TRANSFER_TIMEOUT);
            }
        } catch (LogOperationException e) {
            LOG.warn("leadership was not handed over: {}", e.getMessage());
        }
    }

    /// Refuses new connections, and waits until the pending calls are answered.
    private void drain() throws InterruptedException {
        var deadline = Deadline.in(Duration.ofSeconds(DRAIN_SECONDS));
        grpc.drain(deadline);
        var _ = deadline.await(Duration.ofMillis(10), () -> gateway.waitingCalls() == 0);
    }
}
