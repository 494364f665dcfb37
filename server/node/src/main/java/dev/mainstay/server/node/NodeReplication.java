package dev.mainstay.server.node;

import dev.mainstay.consensus.CannotStartException;
import dev.mainstay.consensus.Identity;
import dev.mainstay.consensus.LogHolds;
import dev.mainstay.consensus.LogOperationException;
import dev.mainstay.consensus.LogSettings;
import dev.mainstay.consensus.Member;
import dev.mainstay.consensus.PeerEncryption;
import dev.mainstay.consensus.ReplicatedLog;
import dev.mainstay.consensus.ratis.RatisLog;
import dev.mainstay.server.condition.ConditionMonitor;
import dev.mainstay.server.condition.PortProbes;
import dev.mainstay.server.config.MemberAddresses;
import dev.mainstay.server.config.NodeConfig;
import dev.mainstay.server.follow.EntryService;
import dev.mainstay.server.follow.FollowFile;
import dev.mainstay.server.follow.LocalSource;
import dev.mainstay.server.follow.Probe;
import dev.mainstay.server.follow.PullParts;
import dev.mainstay.server.follow.PulledLog;
import dev.mainstay.server.gateway.ClockComparison;
import dev.mainstay.server.gateway.ClusterClock;
import dev.mainstay.server.gateway.FormatGate;
import dev.mainstay.server.gateway.GroupGateway;
import dev.mainstay.server.group.GroupStateMachine;
import dev.mainstay.server.group.StoreDirectory;
import dev.mainstay.server.group.StoreFiles;
import dev.mainstay.server.job.Jobs;
import dev.mainstay.server.peer.ClockRpc;
import dev.mainstay.server.peer.PeerLinks;
import dev.mainstay.server.peer.PeerService;
import dev.mainstay.server.peer.ServedCheckpoints;
import dev.mainstay.server.release.Build;
import dev.mainstay.server.security.Tls;
import dev.mainstay.server.site.CopyWatch;
import dev.mainstay.server.site.EpochWatch;
import dev.mainstay.server.site.ForkImages;
import dev.mainstay.server.site.SiteNode;
import dev.mainstay.server.site.SiteService;
import dev.mainstay.server.site.SiteWatch;
import dev.mainstay.server.site.SuccessorWatch;
import dev.mainstay.server.transport.GrpcPort;
import dev.mainstay.server.transport.Halt;
import dev.mainstay.server.transport.NodeThreads;
import dev.mainstay.server.trust.ConfiguredTls;
import dev.mainstay.server.trust.RaftTls;
import dev.mainstay.statemachine.feed.ChangeFeed;
import dev.mainstay.statemachine.tuning.Thresholds;
import io.grpc.ServerServiceDefinition;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The replicated core of a node: its state, its log, the gateway above them, and its links to
/// other nodes. The protocols are built on these parts.
final class NodeReplication {

    private static final Logger LOG = LoggerFactory.getLogger(NodeReplication.class);
    private static final long FEED_BYTES_MAX = Thresholds.of(16L << 20, 4 << 10);

    final NodeConfig config;
    final Identity identity;
    final NodeThreads threads;
    final GroupGateway gateway;
    final LogHolds holds = new LogHolds(ServedCheckpoints.KEPT);
    final GroupStateMachine machine;
    final PeerLinks links;
    final ServedCheckpoints checkpoints;
    final ClockComparison clocks;
    final ReplicatedLog log;
    final ConditionMonitor conditions;
    final LocalSource source;
    final IncompleteState incomplete;
    final DivergedState diverged = new DivergedState(this);
    final CopyWatch copies = new CopyWatch();
    private final SiteService sites;
    private final SiteNode site;
    private final SiteWatch siteWatch;
    private final EpochWatch epochWatch;
    private final SuccessorWatch successors;
    private final @Nullable RaftTls raftTls;

    /// Opens the state and starts the log.
    ///
    /// @param restart see [Node#start(NodeConfig, Runnable)]
    NodeReplication(
            NodeConfig config,
            Identity identity,
            NodeThreads threads,
            GrpcPort grpc,
            @Nullable Tls tls,
            Runnable restart)
            throws IOException, CannotStartException {
        this.config = config;
        this.identity = identity;
        this.threads = threads;
        var feed = new ChangeFeed(FEED_BYTES_MAX);
        gateway = new GroupGateway(gatewaySettings(), threads.forGateway(), Halt::now);
        machine =
                new GroupStateMachine(
                        openDirectory(),
                        new StoreFiles(config.storage(), feed, gateway.leaseListener())
                                .inspecting(diverged::keepIfLost),
                        gateway.awaited(),
                        threads::later,
                        holds);
        links = openLinks(grpc);
        checkpoints =
                new ServedCheckpoints(
                        config.directory().resolve("outgoing"),
                        machine::store,
                        config.raft().checkpointRateBytes(),
                        threads.eventLoop(),
                        holds);
        checkFormat();
        raftTls = RaftTls.of(tls, config.security(), identity, machine::store);
        var settings = logSettings(raftTls == null ? PeerEncryption.NONE : raftTls);
        var following = FollowFile.open(config.directory());
        clocks = new ClockComparison(gateway, this::readClock);
        log =
                following == null
                        ? RatisLog.start(
                                settings, identity, machine, gateway.listener(), links, clocks)
                        : openPulledLog(settings, following);
        conditions = monitorConditions(grpc);
        gateway.start(
                new GroupGateway.Dependencies(log, machine, feed, links, log::isDiskFull),
                new FormatGate(gateway)::delays);
        nameMembers(tls);
        incomplete = new IncompleteState(log, machine::store);
        finishReplay();
        source = new LocalSource(gateway, log, identity, config.raft().electionTimeout());
        site = new SiteNode(config, gateway, log, source, links::channel, restart);
        sites = new SiteService(site);
        siteWatch = new SiteWatch(site);
        siteWatch.checkAtStart();
        successors = new SuccessorWatch(site);
        successors.checkAtStart();
        epochWatch = new EpochWatch(site);
        epochWatch.checkAtStart();
        grpc.giveNotice(successors::notice);
        if (log instanceof PulledLog pulled) {
            pulled.start();
        }
    }

    private void nameMembers(@Nullable Tls tls) {
        if (tls != null) {
            tls.knowMembers(() -> ConfiguredTls.memberHosts(config, gateway.membership()));
        }
    }

    /// Waits for the replay. Only the Raft port is open yet, so no client sees an older state.
    private void finishReplay() throws CannotStartException {
        log.awaitReplay();
        LOG.info("consistent recovery state reached at {}", machine.store().position());
        incomplete.warnings().forEach(warning -> LOG.warn("this node {}", warning));
    }

    private PeerLinks openLinks(GrpcPort grpc) {
        return new PeerLinks(
                identity.group(),
                grpc::connect,
                threads.eventLoop(),
                config.raft().electionTimeout(),
                // The same reserve as for deletes: a checkpoint may free disk space.
                config.raft().diskReserveBytes() / 2);
    }

    private ConditionMonitor monitorConditions(GrpcPort grpc) {
        var local =
                new ConditionMonitor.LocalNode(
                        identity.member(),
                        gateway,
                        log,
                        () -> machine.appliedIndex().get(),
                        () ->
                                !threads.owner().isStopping()
                                        && !gateway.hasBacklog()
                                        && !gateway.isDiverged());
        var probes = new PortProbes(log, links::channel, grpc::connect);
        var monitor = new ConditionMonitor(local, probes, config.raft().electionTimeout());
        gateway.setConditions(monitor);
        return monitor;
    }

    private PulledLog openPulledLog(LogSettings settings, FollowFile file) throws IOException {
        var self = MemberAddresses.member(identity.member(), config);
        var images = new ForkImages(config.directory(), identity.group(), machine::store);
        return new PulledLog(
                new PullParts(
                        identity,
                        self,
                        settings,
                        file,
                        machine,
                        links,
                        config.archive(),
                        images,
                        gateway::markProven),
                gateway.listener());
    }

    private Optional<ClusterClock.Reading> readClock(Member member, Duration timeout) {
        var reading = ClockRpc.ask(links.channel(member), identity.group(), timeout);
        if (reading.isEmpty() && !gateway.clock().isKnown()) {
            // The first entry waits for this answer, maybe before the jobs run.
            links.reconnect();
        }
        return reading;
    }

    /// Asks a member to describe itself. Returns nothing if it does not answer.
    Optional<Probe> probe(Member member) {
        return Probe.start(links.channel(member), Probe.Request.of(identity.group())).join();
    }

    private void checkFormat() throws CannotStartException {
        var refusal = FormatGate.refusal(machine.store());
        if (refusal != null) {
            throw new CannotStartException(refusal);
        }
    }

    private StoreDirectory openDirectory() throws IOException, CannotStartException {
        var parent = config.directory();
        var recorded = StoreDirectory.diskId(parent);
        identity.checkDisk(recorded);
        return recorded.isPresent()
                ? StoreDirectory.open(parent)
                : StoreDirectory.create(parent, identity.diskId());
    }

    private GroupGateway.Settings gatewaySettings() {
        var kept = config.retention();
        return new GroupGateway.Settings(
                identity.group(),
                Build.CURRENT.toString(),
                config.raft().freshnessInterval(),
                config.limits().requestTimeout(),
                new GroupGateway.RetentionLimits(
                        kept.history(), kept.historyBytes(), kept.outcome(), kept.outcomes()));
    }

    private LogSettings logSettings(PeerEncryption encryption) {
        var raft = config.raft();
        return new LogSettings(
                config.directory(),
                config.listen().host(),
                config.listen().raftPort(),
                raft.electionTimeout(),
                raft.diskStallTimeout(),
                raft.segmentBytesMax(),
                raft.keptBytes(),
                raft.keptEntries(),
                raft.checkpointBytes(),
                raft.diskReserveBytes(),
                encryption);
    }

    void addJobs(Jobs jobs) {
        var rarely = Duration.ofSeconds(10);
        jobs.onTimer("reconnect members", links::reconnect).every(Duration.ofMillis(300));
        conditions.start();
        jobs.everywhere("check members", conditions::check).every(ConditionMonitor.PAUSE);
        jobs.everywhere("compare clocks", clocks::run).every(clocks::pause);
        jobs.everywhere("delete old checkpoints", this::deleteOldCheckpoints).every(rarely);
        jobs.everywhere("reclaim disk space", machine::reclaimSpace).every(rarely).mayRunLong();
        jobs.everywhere("publish addresses", this::publishAddresses).every(rarely);
        var upgrade = new UpgradeCheck(config, identity);
        jobs.everywhere("check versions", () -> upgrade.whileRunning(machine.store()))
                .every(rarely);
        jobs.everywhere("check own address", new ChangedAddress(this)::check)
                .every(Duration.ofSeconds(3));
        jobs.everywhere("keep diverged data", diverged::runUpkeep).mayRunLong();
        gateway.conditions().addCheck(diverged::warnings);
        gateway.conditions().addCheck(incomplete::warnings);
        if (log instanceof PulledLog pulled) {
            gateway.conditions().addCheck(pulled::archiveWarnings);
        }
        jobs.everywhere("watch other site", this::watchOtherSite)
                .reporting(siteWatch::problems)
                .every(Duration.ofMillis(100))
                .mayRunLong();
        jobs.everywhere("watch epochs", epochWatch::check)
                .reporting(epochWatch::problems)
                .every(epochWatch::pause);
        jobs.everywhere("watch for a successor", successors::check)
                .reporting(successors::problems)
                .every(Duration.ofSeconds(2));
        jobs.everywhere("check standbys and replicas", () -> copies.check(site))
                .reporting(copies::problems)
                .every(Duration.ofSeconds(5));
        var timeout = config.raft().electionTimeout();
        var majority = new MissingMajority(gateway, log::leaderSilentMillis, timeout);
        jobs.everywhere("check majority", majority::check);
        if (raftTls != null) {
            jobs.everywhere("switch raft tls", () -> raftTls.runUpkeep(gateway));
        }
    }

    private void watchOtherSite() throws InterruptedException {
        if (siteWatch.isDue()) {
            siteWatch.check();
        }
    }

    /// Publishes this member's addresses, which may have changed with a restart.
    private void publishAddresses() throws InterruptedException {
        try {
            gateway.members().publish(MemberAddresses.member(identity.member(), config));
        } catch (LogOperationException e) {
            LOG.debug("the others were not told this member's addresses", e);
        }
    }

    private void deleteOldCheckpoints() throws IOException {
        checkpoints.deleteUnused();
        source.runUpkeep();
    }

    /// Returns the gRPC services that other nodes call.
    List<ServerServiceDefinition> peerServices() {
        var peers =
                new PeerService(
                        identity.group(),
                        identity.member(),
                        log,
                        gateway,
                        checkpoints,
                        threads.eventLoop());
        var entries =
                new EntryService(source, gateway, machine.appliedIndex(), sites::registerStandby);
        var services =
                new ArrayList<>(
                        List.of(
                                entries.definition(),
                                peers.bindService(),
                                peers.termService(),
                                conditions.service(),
                                ClockRpc.definition(identity.group(), gateway.clock()),
                                peers.readAheadService()));
        services.addAll(sites.definitions(successors));
        return services;
    }
}
