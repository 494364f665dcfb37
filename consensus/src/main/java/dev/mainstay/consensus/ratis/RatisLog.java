package dev.mainstay.consensus.ratis;

import dev.mainstay.consensus.CannotStartException;
import dev.mainstay.consensus.EntrySource;
import dev.mainstay.consensus.Footprint;
import dev.mainstay.consensus.GroupCommit;
import dev.mainstay.consensus.Identity;
import dev.mainstay.consensus.IsolationDetector;
import dev.mainstay.consensus.LeadershipOffer;
import dev.mainstay.consensus.LogIndex;
import dev.mainstay.consensus.LogListener;
import dev.mainstay.consensus.LogOperationException;
import dev.mainstay.consensus.LogOperationException.Kind;
import dev.mainstay.consensus.LogSettings;
import dev.mainstay.consensus.Member;
import dev.mainstay.consensus.MemberId;
import dev.mainstay.consensus.MemberStatus;
import dev.mainstay.consensus.Membership;
import dev.mainstay.consensus.Peers;
import dev.mainstay.consensus.ProposalFailure;
import dev.mainstay.consensus.ProposalFailure.Reason;
import dev.mainstay.consensus.ReadIndex;
import dev.mainstay.consensus.ReadIndexRounds;
import dev.mainstay.consensus.ReplicatedLog;
import dev.mainstay.consensus.ReplicationThread;
import dev.mainstay.consensus.StateMachine;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.ratis.util.ExitUtils;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The [ReplicatedLog] on Apache Ratis. It creates and connects all components of this package.
/// Thread-safe.
///
/// [CheckpointInstaller] may close and rebuild Ratis' server during the lifetime of this object;
/// `current` is the running server.
public final class RatisLog implements ReplicatedLog {

    private static final Logger LOG = LoggerFactory.getLogger(RatisLog.class);

    private static final Duration ROUND_TIMEOUT_MAX = Duration.ofSeconds(2);

    private final RatisServer.Plan plan;
    private final MemberId self;
    private final LogListener listener;
    private final MemberEvents events;
    private final Proposals proposals;
    private final GroupCommit groupCommit;
    private final ReadIndexRounds rounds;
    private final Checkpoints checkpoints;
    private final CheckpointInstaller installs;
    private final HealthMonitor health;
    private final GroupChanges changes;
    private final HealthActions healthActions;
    private final InterimLeader interimLeader;
    private final LeaderPreference preference;
    private final ElectionTimer elections;
    private final IsolationDetector isolation;
    private final ScheduledExecutorService timer =
            Executors.newSingleThreadScheduledExecutor(
                    Thread.ofPlatform().name("log-timer").daemon().factory());

    /// Runs tasks that may block for any length of time.
    private final ExecutorService workers =
            Executors.newCachedThreadPool(
                    Thread.ofPlatform().name("log-worker-", 0).daemon().factory());

    private final AtomicBoolean hasFailed = new AtomicBoolean();

    /// Held while Ratis' server is started or closed.
    private final Object serverLock = new Object();

    /// Null before the first start and during a rebuild. Written under `lifeLock`, read by all.
    private volatile @Nullable RatisServer current;

    /// Written under `lifeLock`; read by proposers.
    private volatile boolean isClosing;

    /// See [#beforeTransfer]. Set once, after the node has started.
    private volatile Supplier<Runnable> preparation = GroupChanges.AT_ONCE;

    private RatisLog(RatisServer.Plan plan, LogListener listener, Peers peers) {
        this.plan = plan;
        this.self = plan.identity().member();
        this.listener = listener;
        var timeout = plan.settings().electionTimeout();
        var host = new Host();
        this.proposals = new Proposals(() -> current, this::refusing);
        this.groupCommit = new GroupCommit("proposer", proposals, TestHooks::micros);
        this.rounds =
                new ReadIndexRounds(
                        new ThisMember(self, () -> current),
                        peers,
                        new VoterTerms(plan, peers),
                        timer,
                        timeout.compareTo(ROUND_TIMEOUT_MAX) < 0 ? timeout : ROUND_TIMEOUT_MAX);
        this.checkpoints = new Checkpoints(plan, host, workers);
        this.installs =
                new CheckpointInstaller(
                        plan.settings().directory(), plan.machine(), peers, timeout, timer, host);
        var removal = new MemberRemoval(plan.identity(), peers, listener, timeout.multipliedBy(5));
        this.events =
                new MemberEvents(
                        plan, listener, proposals, rounds, checkpoints, installs, removal, host);
        this.changes = new GroupChanges(events, timeout, peers::fitness);
        this.elections = new ElectionTimer(() -> current, timer, workers, timeout);
        this.isolation =
                new IsolationDetector(events::silentMillis, peers::term, timeout, System::nanoTime);
        this.interimLeader = new InterimLeader(events, peers::fitness, timeout);
        this.preference =
                new LeaderPreference(
                        peers::fitness,
                        to -> transferLeadership(to, timeout.multipliedBy(5)),
                        System::nanoTime);
        this.healthActions = new HealthActions(plan, host, changes, checkpoints, workers);
        this.health =
                new HealthMonitor(
                        () -> current, plan.testHooks().disk(), plan.settings(), healthActions);
    }

    /// Starts this member. On return it takes part in its group, or waits to be added if it is
    /// joining.
    ///
    /// @param identity from [Identity#claim] on the same directory; the caller has checked its disk
    ///   id against the state
    public static RatisLog start(
            LogSettings settings,
            Identity identity,
            StateMachine machine,
            LogListener listener,
            Peers peers)
            throws CannotStartException {
        // Ratis remembers an attempted exit process-wide, and an earlier log's failure must not
        // count for this one.
        ExitUtils.clear();
        return start(
                new RatisServer.Plan(settings, identity, machine, TestHooks.NONE), listener, peers);
    }

    static RatisLog start(RatisServer.Plan plan, LogListener listener, Peers peers)
            throws CannotStartException {
        var log = new RatisLog(plan, listener, peers);
        try {
            log.open();
        } catch (CannotStartException e) {
            log.close();
            throw e;
        }
        return log;
    }

    private void open() throws CannotStartException {
        synchronized (serverLock) {
            current = RatisServer.start(plan, events, events);
        }
        groupCommit.start();
        health.start();
        elections.start();
        isolation.start(this);
        events.watchReplica(timer, workers);
        installs.sweepLater();
    }

    // --- proposals and reads

    @Override
    public void propose(byte[] command, Footprint footprint, Consumer<ProposalFailure> lost) {
        groupCommit.propose(command, footprint, lost);
    }

    @Override
    public void proposeEarly(
            byte[] command, Footprint footprint, Runnable placed, Consumer<ProposalFailure> lost) {
        groupCommit.proposeEarly(command, footprint, placed, lost);
    }

    @Override
    public void proposeIn(
            long term, byte[] command, Footprint footprint, Consumer<ProposalFailure> lost) {
        groupCommit.proposeIn(term, command, footprint, lost);
    }

    @Override
    public void readIndex(Consumer<ReadIndex> done) {
        rounds.read(done);
    }

    @Override
    public void readIndexForThread(Consumer<ReadIndex> done) {
        rounds.readForThread(done);
    }

    @Override
    public void readIndexHere(Consumer<ReadIndex> done) {
        rounds.readHere(done);
    }

    @Override
    public void commitAwaited() {
        events.commitAwaited();
    }

    @Override
    public EntrySource entries() {
        return new CommittedEntries(() -> current, AdoptedIndex.in(plan.settings().directory()));
    }

    @Override
    public long closedBytesAfter(LogIndex index) throws IOException {
        return LogRetention.closedBytesAfter(plan.identity().currentDirectory(), index.value());
    }

    private @Nullable Reason refusing(Footprint footprint) {
        if (isClosing) {
            return Reason.SHUTTING_DOWN;
        }
        if (interimLeader.isOffering()) {
            return Reason.NOT_LEADER;
        }
        return health.hasRoomFor(footprint) ? null : Reason.DISK_FULL;
    }

    // --- status

    @Override
    public long leadingTerm() {
        var server = current;
        long term = server == null ? 0 : server.leadingTerm();
        return server != null && current == server && !server.isClosing() ? term : 0;
    }

    @Override
    public long termBefore(long term) {
        var server = current;
        return server == null ? term - 1 : server.termBefore(term);
    }

    @Override
    public MemberStatus status() {
        var server = current;
        if (server != null) {
            var status = server.status(events.committed());
            // Check again: if Ratis restarted meanwhile, this answer is out of date.
            if (current == server && !server.isClosing()) {
                return status;
            }
        }
        return MemberStatus.stopped(self, plan.machine().durable());
    }

    @Override
    public LogIndex committed() {
        var server = current;
        return server == null ? status().committed() : server.committed(events.committed());
    }

    @Override
    public void replaceState() {
        var server = current;
        var leader = server == null ? null : server.leader();
        if (leader == null) {
            return;
        }
        if (leader.id().equals(self)) {
            healthActions.stepDown("its state is not that of the others");
        } else {
            installs.replaceState(leader);
        }
    }

    @Override
    public LeadershipOffer offer() {
        return events.offer();
    }

    @Override
    public long leaderSilentMillis() {
        var server = current;
        return server == null ? -1 : server.leaderSilentMillis();
    }

    @Override
    public boolean isCutOff() {
        return isolation.isCutOff();
    }

    @Override
    public Membership membership() {
        var server = current;
        return server == null ? Membership.NONE : server.membership();
    }

    @Override
    public LogIndex matchIndex(MemberId member) {
        var server = current;
        if (server == null || !server.division().getInfo().isLeader()) {
            return LogIndex.NONE;
        }
        if (member.equals(self)) {
            return RatisTypes.index(server.division().getRaftLog().getFlushIndex());
        }
        return events.matchIndex(member);
    }

    @Override
    public @Nullable ReplicationThread replicationThread(MemberId member) {
        var server = current;
        boolean isLeader = server != null && server.division().getInfo().isLeader();
        return isLeader ? events.replicationThread(member) : null;
    }

    // --- operations

    @Override
    public void beforeTransfer(Supplier<Runnable> preparation) {
        this.preparation = preparation;
    }

    @Override
    public void transferLeadership(@Nullable MemberId target, Duration timeout)
            throws LogOperationException, InterruptedException {
        changes.transfer(running(), target, timeout, preparation);
    }

    @Override
    public void preferLeaders(Map<String, Integer> priorities) {
        var server = current;
        if (server != null && !isClosing) {
            server.setPriorities(priorities);
            workers.execute(() -> preference.check(server));
        }
    }

    @Override
    public void changeMembers(@Nullable Member add, @Nullable MemberId remove, Duration timeout)
            throws LogOperationException, InterruptedException {
        changes.change(running(), add, remove, timeout);
    }

    @Override
    public void changeReplicas(@Nullable Member add, @Nullable MemberId promote, Duration timeout)
            throws LogOperationException, InterruptedException {
        changes.changeReplicas(running(), add, promote, timeout);
    }

    @Override
    public void checkpoint() throws LogOperationException, InterruptedException {
        checkpoints.take();
    }

    private RatisServer running() throws LogOperationException {
        var server = current;
        if (server == null) {
            throw new LogOperationException(Kind.NOT_LEADER, "this member is restarting");
        }
        return server;
    }

    @Override
    public boolean isDiskFull() {
        return health.isDiskFull();
    }

    /// Returns Ratis' metrics and our own, by name.
    @Override
    public Map<String, Double> gauges() {
        var gauges = new TreeMap<String, Double>();
        groupCommit.collectGauges(gauges);
        rounds.collectGauges(gauges);
        gauges.put("elections.won", (double) events.electionsWon());
        gauges.put("apply.stalled.seconds", (double) health.applyStalledSeconds());
        gauges.put("disk.full", health.isDiskFull() ? 1.0 : 0.0);
        RatisGauges.collect(self.toString(), gauges);
        var server = current;
        if (server != null) {
            RatisGauges.collect(server.division(), gauges);
        }
        RatisGauges.retainMembers(membership(), gauges);
        return gauges;
    }

    // --- stopping

    void fail(String reason, @Nullable Throwable cause) {
        if (!isClosing && !events.isRemoved() && hasFailed.compareAndSet(false, true)) {
            listener.failed(reason, cause);
        }
    }

    @Nullable RatisServer current() {
        return current;
    }

    @Override
    public void close() {
        isClosing = true;
        groupCommit.stopAccepting();
        health.close();
        isolation.close();
        installs.close();
        synchronized (serverLock) {
            var server = current;
            if (server != null) {
                server.close();
            }
            current = null;
        }
        checkpoints.close();
        groupCommit.close();
        rounds.close();
        events.close();
        timer.shutdownNow();
        workers.shutdownNow();
    }

    private void rebuild(String why) {
        synchronized (serverLock) {
            var server = current;
            if (isClosing || server == null) {
                return;
            }
            LOG.warn("restarting Raft on this node: {}", why);
            current = null;
            server.close();
            groupCommit.abandon(Reason.NOT_LEADER);
            try {
                current = RatisServer.start(plan, events, events);
            } catch (CannotStartException e) {
                fail("Raft did not start again", e);
            }
        }
    }

    private final class Host
            implements CheckpointInstaller.Host, Checkpoints.Host, MemberEvents.Host {

        @Override
        public @Nullable RatisServer current() {
            return current;
        }

        @Override
        public @Nullable RatisServer awaitServer() {
            synchronized (serverLock) {
                return current;
            }
        }

        @Override
        public boolean isDiskFull() {
            return health.isDiskFull();
        }

        @Override
        public void makeRoom() {
            health.makeRoom();
        }

        @Override
        public void elected() {
            if (!isClosing) {
                workers.execute(this::passOnIfBehind);
            }
        }

        private void passOnIfBehind() {
            var server = awaitServer();
            try {
                // A member chosen by the previous leader or by an operator keeps the leadership.
                if (server != null && !events.offer().isSwitchoverTo(server.term())) {
                    interimLeader.lead(server);
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }

        @Override
        public void rebuild(String why) {
            RatisLog.this.rebuild(why);
        }

        @Override
        public void failed(String reason, @Nullable Throwable cause) {
            fail(reason, cause);
        }
    }
}
