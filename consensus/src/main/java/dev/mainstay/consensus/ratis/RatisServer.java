package dev.mainstay.consensus.ratis;

import dev.mainstay.consensus.CannotStartException;
import dev.mainstay.consensus.Identity;
import dev.mainstay.consensus.LogIndex;
import dev.mainstay.consensus.LogPosition;
import dev.mainstay.consensus.LogSettings;
import dev.mainstay.consensus.Member;
import dev.mainstay.consensus.MemberId;
import dev.mainstay.consensus.MemberStatus;
import dev.mainstay.consensus.Membership;
import dev.mainstay.consensus.PeerEncryption;
import dev.mainstay.consensus.Peers;
import dev.mainstay.consensus.Role;
import dev.mainstay.consensus.Standing;
import dev.mainstay.consensus.StateMachine;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.RaftClientAsynchronousProtocol;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.segmented.SegmentedRaftLog;
import org.apache.ratis.server.storage.RaftStorage.StartupOption;
import org.apache.ratis.util.AwaitToRun;
import org.apache.ratis.util.ExitUtils;
import org.apache.ratis.util.LifeCycle;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// One instance of Ratis' server, from its start to its close. A process may create several in
/// turn. Thread-safe.
final class RatisServer implements ElectionTimer.Follower, AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(RatisServer.class);

    private static final double TURN_NANOS = 200_000_000;
    private static final long ROUND_NANOS = 400_000_000;
    private static final int ROUNDS = 5;

    /// The inputs for building a server, which are the same for every instance in a process.
    record Plan(
            LogSettings settings, Identity identity, StateMachine machine, TestHooks testHooks) {

        RaftGroupId groupId() {
            return RaftGroupId.valueOf(identity.groupUuid());
        }

        RaftPeerId peerId() {
            return RatisTypes.peerId(identity.member());
        }
    }

    private record Seen(RaftConfiguration configuration, Membership membership) {}

    final ClientId client = ClientId.randomId();
    final RaftGroupId groupId;
    final RaftPeerId peerId;

    private final MemberId self;
    private final PeerEncryption encryption;
    private final RaftServer server;
    private final RaftServer.Division division;

    /// Caches the converted membership while Ratis' configuration is unchanged. Any thread writes
    /// it; a lost update is harmless.
    private volatile @Nullable Seen seen;

    /// Set before we close the server, so that Ratis' shutdown events are not taken for a failure.
    private volatile boolean isClosing;

    /// Written by [RatisLog#setStandings].
    private volatile List<Standing> standings = List.of();

    /// The last log index when this server started.
    private final long firstEnd;

    private final MetadataCopy vote;

    private RatisServer(Plan plan, RaftServer server, RaftServer.Division division) {
        this.groupId = plan.groupId();
        this.peerId = plan.peerId();
        this.self = plan.identity().member();
        this.encryption = plan.settings().encryption();
        this.server = server;
        this.division = division;
        this.vote = MetadataCopy.vote(plan.identity());
        this.firstEnd = lastIndex();
    }

    /// Returns whether the log has an entry of another term at this position.
    boolean contradicts(LogPosition position) {
        try {
            var own = division().getRaftLog().getTermIndex(position.index().value());
            return own != null && own.getTerm() != position.term();
        } catch (IllegalStateException _) {
            // The log is closed, and the next start checks it.
            return false;
        }
    }

    /// Returns the peers that Ratis starts with before it reads the log: the last applied
    /// configuration, or the founders, or nobody for a member that waits to be added.
    ///
    /// They may be older than the newest configuration in the log. Ratis falls back to them
    /// whenever it truncates configurations, which it does briefly during a checkpoint fetch; an
    /// empty group would then make the member think that it was removed. A configuration without
    /// this member is not used: the member stopped while it was being added, and waits again.
    private static List<RaftPeer> lastApplied(Plan plan) {
        var founders = plan.identity().founders().stream().map(RatisTypes::peer).toList();
        var file = plan.identity().currentDirectory().resolve("raft-meta.conf");
        if (!Files.exists(file)) {
            return founders;
        }
        try {
            var entry = LogEntryProto.parseFrom(Files.readAllBytes(file));
            if (!entry.hasConfigurationEntry()) {
                return founders;
            }
            var members = RatisTypes.membership(entry.getConfigurationEntry());
            var self = plan.identity().member();
            return members.members().stream().anyMatch(member -> member.id().equals(self))
                    ? RatisTypes.peers(members)
                    : List.of();
        } catch (IOException | IllegalArgumentException e) {
            // Ratis reads this file too, and reports the damage when it starts.
            LOG.warn("{} cannot be read", file, e);
            return founders;
        }
    }

    /// Starts a server, and returns once the member takes part in the group or waits to be added.
    static RatisServer start(Plan plan, MemberEvents events, MainstayRpc.Hooks hooks)
            throws CannotStartException {
        RatisThreads.preventExit();
        RaftServer server = null;
        try {
            RatisInternals.resolve();
            for (var file : MetadataCopy.all(plan.identity())) {
                file.restore();
            }
            var adopted = AdoptedIndex.in(plan.settings().directory());
            TornTail.check(
                    plan.identity().logDirectory(),
                    adopted.syncedBy(plan.machine().durable().index()));
            // Ratis keeps the peers of the previous start in this file, and refuses to start if the
            // file is damaged or names other peers. Each start passes the peers again.
            Files.deleteIfExists(plan.identity().currentDirectory().resolve("raft-meta.bootstrap"));
            var first = lastApplied(plan);
            var threads = new RatisThreads(events);
            server = build(plan, first, events, hooks, threads);
            server.start();
            var division = server.getDivision(plan.groupId());
            threads.started(division);
            CandidateTimeout.install(division);
            // The member may have stopped during its promotion.
            new ReplicaRole(division).follow();
            return new RatisServer(plan, server, division);
        } catch (IOException | RuntimeException | AssertionError | LinkageError e) {
            closeQuietly(server);
            ExitUtils.clear();
            throw new CannotStartException(
                    "cannot start " + plan.identity().member() + ": " + reason(e), e);
        }
    }

    private static RaftServer build(
            Plan plan,
            List<RaftPeer> first,
            MemberEvents events,
            MainstayRpc.Hooks hooks,
            RatisThreads threads)
            throws IOException {
        var parameters = new Parameters();
        parameters.put(MainstayRpc.HOOKS, hooks, MainstayRpc.Hooks.class);
        var settings = plan.settings();
        parameters.put(
                MainstayRpc.PORT,
                new MainstayRpc.Port(
                        new InetSocketAddress(settings.bindHost(), settings.bindPort()),
                        settings.encryption(),
                        plan.testHooks().wires()),
                MainstayRpc.Port.class);
        return RaftServer.newBuilder()
                .setServerId(plan.peerId())
                .setGroup(RaftGroup.valueOf(plan.groupId(), first))
                .setProperties(
                        RatisProperties.of(
                                plan.settings(),
                                plan.identity().raftDirectory(),
                                plan.testHooks().properties()))
                .setParameters(parameters)
                .setThreadGroup(threads)
                // An interrupted first start leaves empty directories, which RECOVER formats.
                .setOption(
                        Files.exists(plan.identity().logDirectory())
                                ? StartupOption.RECOVER
                                : StartupOption.FORMAT)
                .setStateMachineRegistry(id -> new ApplyBridge(plan.machine(), events))
                .build();
    }

    /// The innermost cause: Ratis wraps what went wrong in several layers.
    private static String reason(Throwable e) {
        var cause = e;
        while (cause.getCause() != null) {
            cause = cause.getCause();
        }
        var text = cause.getMessage();
        return cause.getClass().getSimpleName() + (text == null ? "" : ": " + text);
    }

    RaftServer server() {
        return server;
    }

    RaftServer.Division division() {
        return division;
    }

    boolean isRunning() {
        return division.getInfo().getLifeCycleState() == LifeCycle.State.RUNNING;
    }

    boolean isClosing() {
        return isClosing;
    }

    /// Returns whether Ratis has closed the group on its own.
    boolean isDead() {
        var state = division.getInfo().getLifeCycleState();
        return !isClosing && (state.isClosingOrClosed() || state == LifeCycle.State.EXCEPTION);
    }

    long term() {
        return division.getInfo().getCurrentTerm();
    }

    Membership membership() {
        var configuration = division.getRaftConf();
        var known = seen;
        if (known == null || !known.configuration.equals(configuration)) {
            known = new Seen(configuration, RatisTypes.membership(configuration));
            seen = known;
        }
        return known.membership;
    }

    @Nullable MemberId leaderId() {
        var id = division.getInfo().getLeaderId();
        return id == null ? null : RatisTypes.memberId(id);
    }

    @Nullable Member leader() {
        var id = leaderId();
        return id == null ? null : membership().find(id).orElse(null);
    }

    @Override
    public long silentMillis() {
        return division.getInfo().isFollower() ? leaderSilentMillis() : NO_SILENCE;
    }

    /// Like [#silentMillis], but also works on a replica, which never campaigns.
    long leaderSilentMillis() {
        var info = division.getInfo();
        boolean isFollowing = info.isFollower() || info.isListener();
        if (isClosing || !isRunning() || !isFollowing || leaderId() == null) {
            return NO_SILENCE;
        }
        var heard = info.getRoleInfoProto().getFollowerInfo();
        return heard.getOutstandingOp() == 0
                ? heard.getLeaderInfo().getLastRpcElapsedTimeMs()
                : NO_SILENCE;
    }

    void setStandings(List<Standing> standings) {
        this.standings = List.copyOf(standings);
    }

    Standing standing(MemberId member) {
        return standings.stream()
                .filter(standing -> standing.member().equals(member))
                .findFirst()
                .orElseGet(() -> Standing.unmeasured(member));
    }

    @Override
    public double turn() {
        var leader = leaderId();
        var followers =
                membership().voters().stream()
                        .map(Member::id)
                        .filter(id -> !id.equals(leader))
                        .map(this::standing)
                        .toList();
        int before = Standing.rank(followers).stream().map(Standing::member).toList().indexOf(self);
        return before <= 0 ? 0 : (double) before / (followers.size() - 1);
    }

    @Override
    public void campaign(long silentMillis) {
        // Check again under Ratis' own lock, as Ratis does.
        synchronized (division) {
            if (silentMillis() < silentMillis) {
                return;
            }
            becomeCandidate();
        }
    }

    /// Campaigns at once, after this member has stepped down as the leader of `term`. Its former
    /// followers grant their own leader a pre-vote.
    void campaignAgain(long term) {
        synchronized (division) {
            if (!isClosing && isRunning() && division.getInfo().isFollower() && term() == term) {
                becomeCandidate();
            }
        }
    }

    /// Returns whether a member answers on a new connection to its Raft port. Blocks for a few
    /// seconds at most.
    boolean canConnectTo(RaftPeerId peer) {
        var member = membership().find(RatisTypes.memberId(peer));
        try {
            if (member.isPresent()) {
                var _ = MemberConnection.askForReport(member.get(), encryption);
            }
            return member.isPresent();
        } catch (IOException e) {
            LOG.debug("{} does not answer", peer, e);
            return false;
        }
    }

    private void becomeCandidate() {
        RatisInternals.CHANGE_TO_CANDIDATE.invoke(division, false);
    }

    /// Campaigns after the leader's process has exited. Followers start at staggered times, so that
    /// the first is elected before the next begins. Retries in case the others had not noticed yet.
    void campaignAfter(MemberId dead) {
        LOG.info("the process of the leader {} has ended", dead);
        long term = term();
        LockSupport.parkNanos((long) (turn() * TURN_NANOS));
        for (int round = 0; round < ROUNDS && !isClosing && isLeaderless(dead); round++) {
            synchronized (division) {
                // A new term means that an election is under way, which may wait for a slow disk.
                boolean isDue = term() == term && isLeaderless(dead);
                if (division.getInfo().isFollower() && isDue) {
                    becomeCandidate();
                }
            }
            LockSupport.parkNanos(ROUND_NANOS);
        }
    }

    private boolean isLeaderless(MemberId dead) {
        var leader = leaderId();
        return leader == null || leader.equals(dead);
    }

    long termBefore(long term) {
        return ((ApplyBridge) division.getStateMachine()).termBefore(term);
    }

    /// Reads the term before and after the role, so that the role belongs to that term.
    long leadingTerm() {
        var info = division.getInfo();
        while (true) {
            long term = info.getCurrentTerm();
            if (!(isRunning() && info.isLeader() && info.isLeaderReady())) {
                return 0;
            }
            if (info.getCurrentTerm() == term) {
                return term;
            }
        }
    }

    /// @param told the highest commit index that a leader has reported
    MemberStatus status(long told) {
        var info = division.getInfo();
        var log = division.getRaftLog();
        // Read the term before the life cycle state. A status that says "running" then has neither
        // a closed server's term, nor the 0 of a member that has not loaded its vote yet.
        long term = info.getCurrentTerm();
        return new MemberStatus(
                self,
                role(),
                term,
                info.isLeader() && info.isLeaderReady(),
                leaderId(),
                committed(told),
                RatisTypes.index(info.getLastAppliedIndex()),
                RatisTypes.index(log.getFlushIndex()));
    }

    /// @param told the highest commit index that a leader has reported
    LogIndex committed(long told) {
        return RatisTypes.index(Math.max(told, division.getRaftLog().getLastCommittedIndex()));
    }

    /// See [PeerRequests#term]. The term is read first, for the reason that [#status] gives.
    long reportedTerm() {
        long term = division.getInfo().getCurrentTerm();
        var role = role();
        return role == Role.STOPPED || role == Role.JOINING || isClosing ? Peers.NO_ANSWER : term;
    }

    /// Whether all that was in the log at the start has been applied.
    boolean hasReplayed() {
        return division.getInfo().getLastAppliedIndex() >= firstEnd;
    }

    /// Returns the last index of the local log, or its flush index if the log is closed. Ratis
    /// throws for a closed log, and a rebuild or Ratis itself may close it at any time.
    long lastIndex() {
        var log = division.getRaftLog();
        try {
            return log.getNextIndex() - 1;
        } catch (IllegalStateException e) {
            LOG.debug("the log is closed", e);
            return log.getFlushIndex();
        }
    }

    /// Returns whether this member is a candidate whose own vote is not on disk. If that write
    /// failed, Ratis leaves it a candidate and reports nothing.
    boolean isVoteUnwritten() throws IOException {
        return role() == Role.CANDIDATE && vote.number() < term();
    }

    private Role role() {
        var info = division.getInfo();
        return switch (info.getLifeCycleState()) {
            case RUNNING ->
                    switch (info.getCurrentRole()) {
                        case LEADER -> Role.LEADER;
                        case CANDIDATE -> Role.CANDIDATE;
                        case FOLLOWER, LISTENER -> Role.FOLLOWER;
                        case UNRECOGNIZED -> Role.STOPPED;
                    };
            case STARTING -> Role.JOINING;
            case NEW, PAUSING, PAUSED, EXCEPTION, CLOSING, CLOSED -> Role.STOPPED;
        };
    }

    /// Returns the current voters as Ratis peers.
    List<RaftPeer> voters() {
        return List.copyOf(division.getRaftConf().getCurrentPeers());
    }

    /// Returns the current replicas as Ratis peers.
    List<RaftPeer> replicas() {
        return List.copyOf(division.getRaftConf().getCurrentPeers(RaftPeerRole.LISTENER));
    }

    CompletableFuture<RaftClientReply> submit(RaftClientRequest request) throws IOException {
        // The server would hand the request to a pool thread and wait for it. The division executes
        // it on this thread.
        return division() instanceof RaftClientAsynchronousProtocol direct
                ? direct.submitClientRequestAsync(request)
                : server.submitClientRequestAsync(request);
    }

    /// Waits until everything committed is applied.
    @Override
    public void close() {
        isClosing = true;
        // Ratis would wait for this thread under the log's lock, which the thread may need.
        if (division().getRaftLog() instanceof SegmentedRaftLog log) {
            ((AwaitToRun) RatisInternals.CACHE_EVICTION.get(log)).close();
        }
        closeQuietly(server);
    }

    /// See [PeerRequests#awaitWrites].
    void awaitWrites() {
        ((RaftPort) server.getServerRpc()).awaitWrites();
    }

    private static void closeQuietly(@Nullable RaftServer server) {
        if (server == null) {
            return;
        }
        try {
            server.close();
        } catch (IOException | RuntimeException e) {
            LOG.warn("closing the log's server failed", e);
        }
    }
}
