package dev.mainstay.consensus.ratis;

import dev.mainstay.consensus.LeadershipOffer;
import dev.mainstay.consensus.LogIndex;
import dev.mainstay.consensus.LogListener;
import dev.mainstay.consensus.LogPosition;
import dev.mainstay.consensus.Member;
import dev.mainstay.consensus.MemberId;
import dev.mainstay.consensus.Membership;
import dev.mainstay.consensus.Peers;
import dev.mainstay.consensus.ReadIndexRounds;
import dev.mainstay.consensus.ReplicationThread;
import dev.mainstay.consensus.lease.ReadLeases;
import dev.mainstay.support.BoundedCall;
import dev.mainstay.support.Deadline;
import dev.mainstay.support.Threads;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.util.Timestamp;
import org.jspecify.annotations.Nullable;

/// Dispatches Ratis' events to this member's components. It is called on Ratis' threads, some of
/// which hold Ratis' locks. The [LogListener] is notified in order on a dedicated thread, except
/// that a failure is reported at once.
///
/// Unless it says otherwise, a method for [ApplyBridge] is called with the server lock held and
/// must return at once.
final class MemberEvents implements MainstayRpc.Hooks, GroupChanges.Followers, AutoCloseable {

    private static final Duration COMMIT_AWAITED = Duration.ofMillis(20);

    /// The member that owns this object. Thread-safe.
    interface Host {

        /// Returns the running server, or null.
        @Nullable RatisServer current();

        /// Like [#current], but first waits for a start or close in progress.
        @Nullable RatisServer awaitServer();

        /// See [MainstayRpc.Hooks#makeRoom].
        void makeRoom();

        /// See [MemberEvents#applying].
        void applying(LogPosition at);

        ReadLeases leases();

        /// Returns whether the disk is nearly full, so that the log must be as short as possible.
        boolean isDiskFull();

        /// See [MainstayRpc.Hooks#syncMillis].
        long syncMillis();

        /// Reports that this member has won an election. Returns at once.
        void elected();

        /// Reports a fatal error.
        void failed(String reason, @Nullable Throwable cause);
    }

    private final RatisServer.Plan plan;
    private final MemberId self;
    private final LogListener listener;
    private final Proposals proposals;
    private final ReadIndexRounds rounds;
    private final Checkpoints checkpoints;
    private final CheckpointInstaller installs;
    private final MemberRemoval removal;
    private final LeaderRequests leaderRequests;
    private final Host host;
    private final MetadataCopy vote;
    private final MetadataCopy configuration;
    private final ConcurrentMap<MemberId, Follower> followers = new ConcurrentHashMap<>();
    private final ConcurrentMap<MemberId, ReplicationThread> replicationThreads =
            new ConcurrentHashMap<>();
    private final ConcurrentMap<RaftPeerId, Thread> appenders = new ConcurrentHashMap<>();
    private final AtomicLong electionsWon = new AtomicLong();
    private final ExecutorService listenerThread =
            Threads.platform("log-events").pool(1, new LinkedBlockingQueue<>());

    /// Whether an applied configuration has contained this member. Written by the apply thread and
    /// Ratis' install threads.
    private volatile boolean wasMember;

    /// Any thread writes, the appenders read.
    private volatile Deadline commitAwaitedUntil = Deadline.now();

    /// Written by the port's threads, and by those of an election.
    private volatile LeadershipOffer offer = LeadershipOffer.NONE;

    /// Set once, after the node has started.
    private volatile Supplier<byte[]> reports = () -> new byte[0];

    private final AtomicLong committed = new AtomicLong(-1);
    private final AtomicBoolean isRemoved = new AtomicBoolean();

    MemberEvents(
            RatisServer.Plan plan,
            LogListener listener,
            Proposals proposals,
            ReadIndexRounds rounds,
            Checkpoints checkpoints,
            CheckpointInstaller installs,
            MemberRemoval removal,
            Host host) {
        this.plan = plan;
        this.self = plan.identity().member();
        this.listener = listener;
        this.proposals = proposals;
        this.rounds = rounds;
        this.checkpoints = checkpoints;
        this.installs = installs;
        this.removal = removal;
        this.leaderRequests =
                new LeaderRequests(host::current, AdoptedIndex.in(plan.settings().directory()));
        this.host = host;
        this.vote = MetadataCopy.vote(plan.identity(), plan.testHooks().disk());
        this.configuration = MetadataCopy.configuration(plan.identity());
    }

    /// @param begun Ratis' placeholder for the last response time, an election timeout in the past
    private record Follower(FollowerInfo info, Timestamp begun) {}

    private void notifyListener(Runnable news) {
        try {
            listenerThread.execute(news);
        } catch (RejectedExecutionException e) {
            // The log is closed, so the event no longer matters.
            assert listenerThread.isShutdown() : e;
        }
    }

    private Path current() {
        return plan.identity().currentDirectory();
    }

    /// Is called on the starting thread, before the log is opened.
    void opening() throws IOException {
        // A restarted server replays configurations that are older than those seen before.
        wasMember = false;
        installs.awaitAdoption();
        for (var directory : plan.identity().logDirectories()) {
            plan.testHooks().disk().syncDirectory(directory);
        }
        plan.identity().consumeBootstrap();
        vote.save();
        configuration.save();
    }

    /// See [AdoptedIndex].
    LogIndex adoptedIndex() throws IOException {
        return AdoptedIndex.in(plan.settings().directory()).read();
    }

    /// Reports that the request's entry has its index in the log.
    void appended(RaftClientRequest request) {
        proposals.appended(request);
    }

    /// Reports that the request's entry is committed and is applied next. Apply thread, no lock.
    void committed(RaftClientRequest request) {
        proposals.committed(request);
    }

    /// Reports any entry before its effects become visible. Apply thread, no lock.
    void applying(LogPosition at) {
        host.applying(at);
    }

    /// Reports that the request's entry was applied. Apply thread, no lock.
    void applied(RaftClientRequest request) {
        proposals.applied(request);
    }

    /// Reports any applied entry. Apply thread, no lock.
    ///
    /// @param bytes 0 for one of Ratis' own entries
    void entryApplied(int bytes) {
        checkpoints.applied(bytes);
    }

    @Override
    public void makeRoom() {
        host.makeRoom();
    }

    @Override
    public void voted() throws IOException {
        try {
            vote.save();
        } catch (IOException e) {
            // Never retry a failed sync: the data may be lost for good.
            failed("cannot write this member's vote to disk", e);
            throw e;
        }
    }

    @Override
    public void voting(long term, String candidate) {
        var _ =
                BoundedCall.start(
                        "the disk",
                        () -> {
                            vote.anticipate(term, candidate);
                            return true;
                        });
    }

    @Override
    public long syncMillis() {
        return host.syncMillis();
    }

    /// See [dev.mainstay.consensus.ReplicatedLog#serveReports].
    void serveReports(Supplier<byte[]> reports) {
        this.reports = reports;
    }

    @Override
    public byte[] report() {
        return reports.get();
    }

    /// Saves a copy of the applied configuration. Ratis' own file is not reliable: Ratis only logs
    /// write errors, and an install request may overwrite the file with an older configuration at
    /// any time.
    private void keepConfiguration(LogEntryProto entry) {
        try {
            configuration.save(entry.toByteArray());
        } catch (IOException e) {
            failed("cannot write the configuration of the group", e);
        }
    }

    @Override
    public void committed(long index) {
        committed.accumulateAndGet(index, Math::max);
    }

    /// Returns the highest commit index that any leader has reported.
    long committed() {
        return committed.get();
    }

    @Override
    public void leaderHeard(long term) {
        leaderRequests.heard(term);
    }

    @Override
    public void appendRefused(AppendEntriesRequestProto request) {
        leaderRequests.refused(request);
    }

    LeaderRequests leaderRequests() {
        return leaderRequests;
    }

    @Override
    public void appending(FollowerInfo follower) {
        followers.put(
                RatisTypes.memberId(follower.getId()),
                new Follower(follower, follower.getLastRpcResponseTime()));
    }

    @Override
    public void replicating(FollowerInfo follower) {
        appending(follower);
        replicationThreads.put(RatisTypes.memberId(follower.getId()), ReplicationThread.here());
        appenders.put(follower.getId(), Thread.currentThread());
    }

    /// Returns the thread that replicates, or last replicated, to `member`.
    @Nullable ReplicationThread replicationThread(MemberId member) {
        return replicationThreads.get(member);
    }

    /// Runs on a thread that may block.
    @Override
    public void leaderDied(MemberId leader) {
        var server = host.current();
        if (server != null) {
            server.campaignAfter(leader);
        }
    }

    @Override
    public void offered(LeadershipOffer offer) {
        this.offer = offer;
    }

    /// Forgets a failed switchover, which must not count as the reason for the coming election.
    @Override
    public void preVoting() {
        if (!offer.isPassedOn()) {
            offer = LeadershipOffer.NONE;
        }
    }

    /// See [dev.mainstay.consensus.ReplicatedLog#offer].
    LeadershipOffer offer() {
        return offer;
    }

    @Override
    public long term() {
        var server = host.current();
        return server == null ? Peers.NO_ANSWER : server.reportedTerm();
    }

    @Override
    public ReadLeases leases() {
        return host.leases();
    }

    @Override
    public boolean isCommitAwaited() {
        return !commitAwaitedUntil.hasPassed();
    }

    /// See [dev.mainstay.consensus.ReplicatedLog#commitAwaited].
    void commitAwaited() {
        boolean wasAwaited = isCommitAwaited();
        commitAwaitedUntil = Deadline.in(COMMIT_AWAITED);
        if (!wasAwaited) {
            appenders.values().forEach(LockSupport::unpark);
        }
    }

    @Override
    public LogIndex matchIndex(MemberId member) {
        var follower = followers.get(member);
        return follower == null ? LogIndex.NONE : RatisTypes.index(follower.info().getMatchIndex());
    }

    @Override
    public long silentMillis(MemberId member) {
        var follower = followers.get(member);
        if (follower == null) {
            return Long.MAX_VALUE;
        }
        var answered = follower.info().getLastRpcResponseTime();
        return answered.equals(follower.begun()) ? Long.MAX_VALUE : answered.elapsedTimeMs();
    }

    @Override
    public void hasJoined(MemberId replica) {
        var follower = followers.get(replica);
        if (follower != null) {
            ReplicaRole.hasJoined(follower.info());
        }
    }

    long electionsWon() {
        return electionsWon.get();
    }

    void leaderChanged(@Nullable MemberId leader) throws IOException {
        if (self.equals(leader)) {
            // Make the candidate's own vote durable before it sends anything as the leader.
            voted();
            electionsWon.incrementAndGet();
            host.elected();
        }
        if (leader != null) {
            installs.leaderIs(leader);
        }
        var server = host.current();
        long term = server == null ? 0 : server.term();
        notifyListener(() -> listener.leaderChanged(leader, term));
    }

    /// Apply thread, no lock.
    void leadershipReady(long term) {
        // The election can finish before the server's start has returned, and the listener needs
        // the started server.
        notifyListener(() -> {
            if (host.awaitServer() != null) {
                listener.leadershipReady(term);
            }
        });
    }

    void leadershipLost() {
        notifyListener(() -> {
            rounds.leadershipLost();
            listener.leadershipLost();
        });
    }

    /// @param entry a configuration entry
    void membershipChanged(LogEntryProto entry) {
        keepConfiguration(entry);
        var membership = RatisTypes.membership(entry.getConfigurationEntry());
        boolean isMember = membership.find(self).isPresent();
        boolean isOut = wasMember && !isMember;
        wasMember |= isMember;
        notifyListener(() -> listener.membershipChanged(membership));
        if (isOut) {
            checkRemoval(membership);
        }
    }

    private void checkRemoval(Membership newest) {
        if (isRemoved.compareAndSet(false, true)) {
            removal.check(
                    newest.voters().stream().filter(voter -> !voter.id().equals(self)).toList());
        }
    }

    /// Makes a replica that has long had no leader ask whether it was removed. Nobody sends a
    /// replica the entry that removes it, and it never campaigns, which is how a voter finds out.
    void watchReplica(ScheduledExecutorService timer, Executor workers) {
        long patience = plan.settings().electionTimeout().multipliedBy(5).toMillis();
        var _ =
                timer.scheduleWithFixedDelay(
                        () -> workers.execute(() -> checkReplica(patience)),
                        patience,
                        patience,
                        TimeUnit.MILLISECONDS);
    }

    private void checkReplica(long silentMillis) {
        var server = host.current();
        if (server == null
                || !server.division().getInfo().isListener()
                || (server.leader() != null && server.leaderSilentMillis() < silentMillis)) {
            return;
        }
        var membership = server.membership();
        if (removal.isCertain(membership.voters())) {
            checkRemoval(membership);
        }
    }

    /// Returns whether this member appears to be removed. Ratis closes such a member, which is not
    /// a failure.
    boolean isRemoved() {
        return isRemoved.get();
    }

    /// Requests a checkpoint, because the leader's log starts at `first`.
    CompletableFuture<TermIndex> install(Member leader, TermIndex first) {
        if (leaderRequests.isContradicted()) {
            return CompletableFuture.failedFuture(
                    new IOException("this member has commits that the leader's state lacks"));
        }
        return installs.begin(leader, first);
    }

    @Override
    public boolean isFetchFailing() {
        return installs.isFailing();
    }

    /// Reports that Ratis begins to install the checkpoint that [#install] delivered.
    void installing() {
        installs.pickedUp();
    }

    /// Reports that the adopted checkpoint is now the running state.
    void installed() {
        installs.installed();
        leaderRequests.installed();
    }

    /// Returns whether a checkpoint is adopted but not yet installed. Nothing may be purged then.
    boolean isInstallDue() {
        return installs.isDue();
    }

    /// Reports a fatal error, on any thread.
    void failed(String reason, @Nullable Throwable cause) {
        host.failed(reason, cause);
    }

    /// Reports that Ratis closed this member. `byElection` means that an election found it to be no
    /// member.
    void closed(boolean byElection) {
        var server = host.current();
        if (server == null || server.isClosing()) {
            return;
        }
        if (!byElection) {
            failed("Raft has stopped on this node", null);
            return;
        }
        // Ratis also closes the member this way when it could not write its vote during an
        // election.
        try {
            plan.testHooks().disk().syncDirectory(current());
            vote.save();
            checkRemoval(server.membership());
        } catch (IOException e) {
            failed("cannot write this member's vote to disk", e);
        }
    }

    @Override
    public void close() {
        removal.close();
        listenerThread.shutdown();
    }
}
