package dev.mainstay.consensus.ratis;

import dev.mainstay.consensus.CannotStartException;
import dev.mainstay.consensus.EntryClock;
import dev.mainstay.consensus.EntrySource;
import dev.mainstay.consensus.Footprint;
import dev.mainstay.consensus.GroupCommit;
import dev.mainstay.consensus.Identity;
import dev.mainstay.consensus.IsolationDetector;
import dev.mainstay.consensus.LeadershipOffer;
import dev.mainstay.consensus.LeaseMode;
import dev.mainstay.consensus.LogCondition;
import dev.mainstay.consensus.LogIndex;
import dev.mainstay.consensus.LogListener;
import dev.mainstay.consensus.LogOperationException;
import dev.mainstay.consensus.LogPosition;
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
import dev.mainstay.consensus.ReplayGap;
import dev.mainstay.consensus.ReplicatedLog;
import dev.mainstay.consensus.ReplicationThread;
import dev.mainstay.consensus.Standing;
import dev.mainstay.consensus.StateMachine;
import dev.mainstay.consensus.lease.ReadLeaseClock;
import dev.mainstay.consensus.lease.ReadLeases;
import dev.mainstay.support.Threads;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The [ReplicatedLog] on Apache Ratis. It creates and connects all components of this package.
/// Thread-safe.
public final class RatisLog implements ReplicatedLog {

    private static final Duration ROUND_TIMEOUT_MAX = Duration.ofSeconds(2);

    private final RatisServer.Plan plan;
    private final MemberId self;
    private final LogListener listener;
    private final ServerLifecycle lifecycle;
    private final StartupReplay replay;
    private final LeadershipTransfers transfers;
    private final MemberEvents events;
    private final Proposals proposals;
    private final GroupCommit groupCommit;
    private final ReadIndexRounds rounds;
    private final ReadLeases leases;
    private final Checkpoints checkpoints;
    private final CheckpointInstaller installs;
    private final HealthMonitor health;
    private final GroupChanges changes;
    private final HealthActions healthActions;
    private final ElectionTimer elections;
    private final IsolationDetector isolation;
    private final ScheduledExecutorService timer = Threads.platform("log-timer").timer();

    /// Runs tasks that may block for any length of time.
    private final ExecutorService workers =
            Executors.newCachedThreadPool(Threads.platform("log-worker"));

    private final AtomicBoolean hasFailed = new AtomicBoolean();

    private RatisLog(RatisServer.Plan plan, LogListener listener, Peers peers, EntryClock clock)
            throws CannotStartException {
        this.plan = plan;
        this.self = plan.identity().member();
        this.listener = listener;
        var timeout = plan.settings().electionTimeout();
        var host = new Host();
        this.replay = new StartupReplay(plan, host);
        this.lifecycle = new ServerLifecycle(plan);
        this.proposals = new Proposals(lifecycle::current, this::refusing);
        this.groupCommit = new GroupCommit("proposer", proposals, clock);
        var member = new ThisMember(self, lifecycle::current);
        this.leases = new ReadLeases(member, ReadLeaseClock.ofSystem(), plan.identity().hasLog());
        this.rounds =
                new ReadIndexRounds(
                        member,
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
        this.changes = new GroupChanges(events, timeout);
        this.elections = new ElectionTimer(lifecycle::current, timer, workers, timeout);
        this.isolation =
                new IsolationDetector(events::silentMillis, peers::term, timeout, System::nanoTime);
        this.transfers =
                new LeadershipTransfers(lifecycle, events, changes, peers, workers, timeout);
        this.healthActions = new HealthActions(plan, host, changes, checkpoints, workers);
        this.health =
                new HealthMonitor(
                        lifecycle::current,
                        plan.testHooks().disk(),
                        plan.settings(),
                        events,
                        healthActions);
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
            Peers peers,
            EntryClock clock)
            throws CannotStartException {
        return start(
                new RatisServer.Plan(settings, identity, machine, TestHooks.NONE),
                listener,
                peers,
                clock);
    }

    static RatisLog start(
            RatisServer.Plan plan, LogListener listener, Peers peers, EntryClock clock)
            throws CannotStartException {
        var log = new RatisLog(plan, listener, peers, clock);
        try {
            log.open();
        } catch (CannotStartException e) {
            log.close();
            throw e;
        }
        return log;
    }

    private void open() throws CannotStartException {
        lifecycle.start(events);
        replay.begin(Objects.requireNonNull(lifecycle.awaitCurrent()));
        groupCommit.start();
        health.start();
        elections.start();
        isolation.start(this);
        events.watchReplica(timer, workers);
        installs.sweepLater();
    }

    @Override
    public void awaitReplay() throws CannotStartException {
        replay.await(hasFailed::get);
    }

    @Override
    public ReplayGap replayGap() {
        return replay.gap();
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
    public LogIndex leasedIndex() {
        return leases.readIndex();
    }

    @Override
    public boolean holdsReadLease() {
        return leases.isHeld();
    }

    @Override
    public void readIndexLeased(Consumer<ReadIndex> done) {
        rounds.readLeased(done);
    }

    @Override
    public void setLeaseMode(LeaseMode mode) {
        leases.setMode(mode);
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
        return new CommittedEntries(
                lifecycle::current, AdoptedIndex.in(plan.settings().directory()));
    }

    @Override
    public long closedBytesAfter(LogIndex index) throws IOException {
        return LogRetention.closedBytesAfter(plan.identity().currentDirectory(), index.value());
    }

    private @Nullable Reason refusing(Footprint footprint) {
        if (lifecycle.isClosing()) {
            return Reason.SHUTTING_DOWN;
        }
        if (transfers.isPassingOn()) {
            return Reason.NOT_LEADER;
        }
        return health.hasRoomFor(footprint) ? null : Reason.DISK_FULL;
    }

    // --- status

    @Override
    public long leadingTerm() {
        var server = lifecycle.current();
        long term = server == null ? 0 : server.leadingTerm();
        return server != null && lifecycle.isRunning(server) ? term : 0;
    }

    @Override
    public long termBefore(long term) {
        var server = lifecycle.current();
        return server == null ? term - 1 : server.termBefore(term);
    }

    @Override
    public MemberStatus status() {
        var server = lifecycle.current();
        if (server != null) {
            var status = server.status(events.committed());
            // Check again: if Ratis restarted meanwhile, this answer is out of date.
            if (lifecycle.isRunning(server)) {
                return status;
            }
        }
        return MemberStatus.stopped(self, plan.machine().durable());
    }

    /// Returns the highest index in this member's log, which may not be on disk yet.
    LogIndex lastIndex() {
        var server = lifecycle.current();
        return server == null ? status().flushed() : RatisTypes.index(server.lastIndex());
    }

    @Override
    public LogCondition condition() {
        var server = lifecycle.current();
        return server == null
                ? new LogCondition(health.syncMillis(), 0, 0)
                : ApplyBridge.of(server.division()).condition(health.syncMillis());
    }

    @Override
    public void serveReports(Supplier<byte[]> reports) {
        events.serveReports(reports);
    }

    @Override
    public byte[] askForReport(Member member) throws IOException {
        return MemberConnection.askForReport(member, plan.settings().encryption());
    }

    @Override
    public LogIndex committed() {
        var server = lifecycle.current();
        return server == null ? status().committed() : server.committed(events.committed());
    }

    @Override
    public void replaceState() {
        var server = lifecycle.current();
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
        return events.leaderRequests().silentMillis();
    }

    @Override
    public boolean isContradicted() {
        return events.leaderRequests().isContradicted();
    }

    @Override
    public long majoritySilentMillis() {
        return isolation.majoritySilentMillis();
    }

    @Override
    public boolean isCutOff() {
        return isolation.isCutOff();
    }

    @Override
    public Membership membership() {
        return lifecycle.membership();
    }

    /// Returns `member`'s match index, or [LogIndex#NONE] if this member does not lead or does not
    /// know it.
    public LogIndex matchIndex(MemberId member) {
        var server = lifecycle.current();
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
        var server = lifecycle.current();
        boolean isLeader = server != null && server.division().getInfo().isLeader();
        return isLeader ? events.replicationThread(member) : null;
    }

    // --- operations

    @Override
    public void beforeTransfer(Supplier<Runnable> preparation) {
        transfers.beforeTransfer(preparation);
    }

    @Override
    public void transferLeadership(@Nullable MemberId target, Duration timeout)
            throws LogOperationException, InterruptedException {
        transfers.transfer(target, timeout);
    }

    @Override
    public void setStandings(List<Standing> standings) {
        var server = lifecycle.current();
        if (server != null) {
            server.setStandings(standings);
        }
    }

    @Override
    public void changeMembers(@Nullable Member add, @Nullable MemberId remove, Duration timeout)
            throws LogOperationException, InterruptedException {
        changes.change(lifecycle.running(), add, remove, timeout);
    }

    @Override
    public void changeReplicas(@Nullable Member add, @Nullable MemberId promote, Duration timeout)
            throws LogOperationException, InterruptedException {
        changes.changeReplicas(lifecycle.running(), add, promote, timeout);
    }

    /// Makes the state durable now and lets the log be purged up to it. Blocking.
    public void checkpoint() throws LogOperationException, InterruptedException {
        checkpoints.take();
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
        leases.collectGauges(gauges);
        gauges.put("elections.won", (double) events.electionsWon());
        gauges.put("apply.stalled.seconds", (double) health.applyStalledSeconds());
        gauges.put("disk.full", health.isDiskFull() ? 1.0 : 0.0);
        RatisGauges.collect(self.toString(), gauges);
        var server = lifecycle.current();
        if (server != null) {
            RatisGauges.collect(server.division(), gauges);
        }
        RatisGauges.retainMembers(membership(), gauges);
        return gauges;
    }

    // --- stopping

    void fail(String reason, @Nullable Throwable cause) {
        if (!lifecycle.isClosing() && !events.isRemoved() && hasFailed.compareAndSet(false, true)) {
            listener.failed(reason, cause);
        }
    }

    @Nullable RatisServer current() {
        return lifecycle.current();
    }

    @Override
    public void close() {
        lifecycle.markClosing();
        groupCommit.stopAccepting();
        health.close();
        isolation.close();
        installs.close();
        lifecycle.close();
        replay.close();
        checkpoints.close();
        groupCommit.close();
        rounds.close();
        events.close();
        timer.shutdownNow();
        workers.shutdownNow();
    }

    private final class Host implements CheckpointInstaller.Host, MemberEvents.Host {

        @Override
        public @Nullable RatisServer current() {
            return lifecycle.current();
        }

        @Override
        public @Nullable RatisServer awaitServer() {
            return lifecycle.awaitCurrent();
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
        public void applying(LogPosition at) {
            replay.applying(at);
        }

        @Override
        public ReadLeases leases() {
            return leases;
        }

        @Override
        public long syncMillis() {
            return health.syncMillis();
        }

        @Override
        public void elected() {
            transfers.elected();
        }

        @Override
        public boolean contradicts(LogPosition position) {
            var server = lifecycle.current();
            return server != null && server.contradicts(position);
        }

        @Override
        public void rebuild(String why) {
            try {
                lifecycle.restart(why, events, () -> groupCommit.abandon(Reason.NOT_LEADER));
            } catch (CannotStartException e) {
                fail("Raft did not start again", e);
            }
        }

        @Override
        public void failed(String reason, @Nullable Throwable cause) {
            fail(reason, cause);
        }
    }
}
