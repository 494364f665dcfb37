package dev.mainstay.consensus.ratis;

import dev.mainstay.consensus.LeadershipOffer;
import dev.mainstay.consensus.LogIndex;
import dev.mainstay.consensus.LogListener;
import dev.mainstay.consensus.Member;
import dev.mainstay.consensus.MemberId;
import dev.mainstay.consensus.Membership;
import dev.mainstay.consensus.ReadIndexRounds;
import dev.mainstay.consensus.ReplicationThread;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.util.Timestamp;
import org.jspecify.annotations.Nullable;

/// Spreads what Ratis says to whom it concerns. Called on Ratis' threads, some of which hold its
/// locks; the [LogListener] hears on one thread of its own, in order, except of a failure: of that
/// at once.
final class MemberEvents
        implements ApplyBridge.Events, MainstayRpc.Hooks, GroupChanges.Followers, AutoCloseable {

    private static final long COMMIT_AWAITED_NANOS = 20_000_000;

    /// The member that this happens to. Any thread.
    interface Host {

        /// Null while there is none.
        @Nullable RatisServer current();

        /// The same once nobody starts or closes it any more; blocks for so long.
        @Nullable RatisServer awaitServer();

        /// See [MainstayRpc.Hooks#makeRoom].
        void makeRoom();

        /// This member has won an election. Returns at once.
        void elected();

        /// The member cannot go on.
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
    private final Host host;
    private final MetadataCopy vote;
    private final MetadataCopy configuration;
    private final ConcurrentMap<MemberId, Follower> followers = new ConcurrentHashMap<>();
    private final ConcurrentMap<MemberId, ReplicationThread> feeders = new ConcurrentHashMap<>();
    private final AtomicLong electionsWon = new AtomicLong();
    private final ExecutorService listenerThread =
            Executors.newSingleThreadExecutor(
                    Thread.ofPlatform().name("log-events").daemon().factory());

    /// Apply thread and Ratis' install threads; a member that was in and is out stays out.
    private volatile boolean wasMember;

    /// Any thread writes, the appenders read.
    private volatile long commitAwaitedNanos = System.nanoTime() - COMMIT_AWAITED_NANOS;

    /// Written by the port's threads, and by those of an election.
    private volatile LeadershipOffer offer = LeadershipOffer.NONE;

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
        this.host = host;
        this.vote = MetadataCopy.vote(plan.identity());
        this.configuration = MetadataCopy.configuration(plan.identity());
    }

    /// @param begun what Ratis takes for the last answer until there is one: an election timeout
    ///   ago
    private record Follower(FollowerInfo info, Timestamp begun) {}

    private void tell(Runnable news) {
        try {
            listenerThread.execute(news);
        } catch (RejectedExecutionException e) {
            // Closed: nobody wants to know any more.
            assert listenerThread.isShutdown() : e;
        }
    }

    private Path current() {
        return plan.identity().currentDirectory();
    }

    @Override
    public void opening() throws IOException {
        // What follows is older than what was heard before, if the server starts anew.
        wasMember = false;
        installs.awaitAdoption();
        for (var directory : plan.identity().logDirectories()) {
            plan.seams().disk().syncDirectory(directory);
        }
        plan.identity().settle();
        vote.keep();
        configuration.keep();
    }

    @Override
    public void appended(RaftClientRequest request) {
        proposals.appended(request);
    }

    @Override
    public void committed(RaftClientRequest request) {
        proposals.committed(request);
    }

    @Override
    public void applied(RaftClientRequest request) {
        proposals.applied(request);
    }

    @Override
    public void entryApplied(int bytes) {
        checkpoints.applied(bytes);
    }

    @Override
    public void makeRoom() {
        host.makeRoom();
    }

    @Override
    public void voted() throws IOException {
        try {
            // Whoever comes second waits, and finds it done.
            synchronized (vote) {
                if (!vote.isKept()) {
                    makeVoteDurable();
                }
            }
        } catch (IOException e) {
            // No second try after a failed sync: what it was to write may be lost for good.
            failed("cannot write this member's vote to disk", e);
            throw e;
        }
    }

    private void makeVoteDurable() throws IOException {
        // Side by side: an election waits for both, and each waits for the disk.
        var synced =
                UninterruptibleTask.start(() -> {
                    plan.seams().disk().syncDirectory(current());
                    return true;
                });
        vote.keep();
        if (synced.isCompletedExceptionally()
                && synced.exceptionNow() instanceof OutOfMemoryError) {
            // There was no thread for it. That passes, and must not end this member.
            plan.seams().disk().syncDirectory(current());
        } else {
            UninterruptibleTask.join(synced);
        }
    }

    /// What Ratis could not write, it only logs. Nor does its file say what was applied: a leader
    /// that asks for an install writes an older one into it at any moment.
    private void keepConfiguration(LogEntryProto entry) {
        try {
            configuration.keep(entry.toByteArray());
        } catch (IOException e) {
            failed("cannot write the configuration of the group", e);
        }
    }

    @Override
    public void committed(long index) {
        committed.accumulateAndGet(index, Math::max);
    }

    /// The highest index that any leader called committed.
    long committed() {
        return committed.get();
    }

    @Override
    public void appending(FollowerInfo follower) {
        followers.put(
                RaftNames.memberId(follower.getId()),
                new Follower(follower, follower.getLastRpcResponseTime()));
    }

    @Override
    public void feeding(FollowerInfo follower) {
        appending(follower);
        feeders.put(RaftNames.memberId(follower.getId()), ReplicationThread.here());
    }

    /// What sent, or sends, this member's log there.
    @Nullable ReplicationThread feeder(MemberId member) {
        return feeders.get(member);
    }

    /// On a thread that may wait.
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

    /// A switchover that came to nothing is not why this member may lead next.
    @Override
    public void standsUnasked() {
        if (!offer.isPassedOn()) {
            offer = LeadershipOffer.NONE;
        }
    }

    /// See [dev.mainstay.consensus.ReplicatedLog#offer].
    LeadershipOffer offer() {
        return offer;
    }

    @Override
    public boolean isCommitAwaited() {
        return System.nanoTime() - commitAwaitedNanos < COMMIT_AWAITED_NANOS;
    }

    /// See [dev.mainstay.consensus.ReplicatedLog#commitAwaited].
    void commitAwaited() {
        commitAwaitedNanos = System.nanoTime();
    }

    @Override
    public LogIndex matchIndex(MemberId member) {
        var follower = followers.get(member);
        return follower == null ? LogIndex.NONE : RaftNames.index(follower.info().getMatchIndex());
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

    @Override
    public void leaderChanged(@Nullable MemberId leader) throws IOException {
        if (self.equals(leader)) {
            // The candidate's vote for itself, before anything is sent as leader.
            voted();
            electionsWon.incrementAndGet();
            host.elected();
        }
        if (leader != null) {
            installs.leaderIs(leader);
        }
        var server = host.current();
        long term = server == null ? 0 : server.term();
        tell(() -> listener.leaderChanged(leader, term));
    }

    @Override
    public void leadershipReady(long term) {
        // A group can have its leader before the server that it runs on has started, and who hears
        // of it looks at that.
        tell(() -> {
            if (host.awaitServer() != null) {
                listener.leadershipReady(term);
            }
        });
    }

    @Override
    public void leadershipLost() {
        tell(() -> {
            rounds.leadershipLost();
            listener.leadershipLost();
        });
    }

    @Override
    public void membershipChanged(LogEntryProto entry) {
        keepConfiguration(entry);
        var membership = RaftNames.membership(entry.getConfigurationEntry());
        boolean isMember = membership.find(self).isPresent();
        boolean isOut = wasMember && !isMember;
        wasMember |= isMember;
        tell(() -> listener.membershipChanged(membership));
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

    /// Nobody sends a replica the entry that removes it, and it never stands for election, where a
    /// voter would be told. So one that has heard of no leader for long asks.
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

    /// A member that was removed is closed by Ratis, and that is no failure.
    boolean isRemoved() {
        return isRemoved.get();
    }

    @Override
    public CompletableFuture<TermIndex> install(Member leader, TermIndex first) {
        return installs.begin(leader, first);
    }

    @Override
    public boolean isFetchFailing() {
        return installs.isFailing();
    }

    @Override
    public void installing() {
        installs.pickedUp();
    }

    @Override
    public void installed() {
        installs.installed();
    }

    @Override
    public boolean isInstallDue() {
        return installs.isDue();
    }

    @Override
    public void failed(String reason, @Nullable Throwable cause) {
        host.failed(reason, cause);
    }

    @Override
    public void closed(boolean byElection) {
        var server = host.current();
        if (server == null || server.isClosing()) {
            return;
        }
        if (!byElection) {
            failed("Raft has stopped on this node", null);
            return;
        }
        // Ratis also ends here when an election broke off, because a vote could not be written.
        try {
            makeVoteDurable();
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
