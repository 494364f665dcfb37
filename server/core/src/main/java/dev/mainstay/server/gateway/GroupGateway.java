package dev.mainstay.server.gateway;

import dev.mainstay.consensus.IdleAwareTimer;
import dev.mainstay.consensus.LeadershipOffer;
import dev.mainstay.consensus.LogListener;
import dev.mainstay.consensus.MemberId;
import dev.mainstay.consensus.MemberStatus;
import dev.mainstay.consensus.Membership;
import dev.mainstay.consensus.PullStatus;
import dev.mainstay.consensus.RecentTimes;
import dev.mainstay.consensus.ReplicatedLog;
import dev.mainstay.server.group.AwaitedTransactions;
import dev.mainstay.server.group.GroupStateMachine;
import dev.mainstay.statemachine.LeaseListener;
import dev.mainstay.statemachine.Store;
import dev.mainstay.statemachine.command.Command;
import dev.mainstay.statemachine.command.Command.NodeStart;
import dev.mainstay.statemachine.command.TxnId;
import dev.mainstay.statemachine.command.Verdict;
import dev.mainstay.statemachine.feed.Feed;
import dev.mainstay.support.Deadline;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The [Gateway] of one Raft group.
///
/// It is built in two steps, because the log, the state machine and the gateway call each other.
/// [#awaited], [#leaseListener] and [#listener] work from construction, everything else after
/// [#start].
public final class GroupGateway implements Gateway {

    private static final long RETRY_MILLIS = 10;
    private static final long BACKLOG_MILLIS = 20;
    private static final long EXPIRE_CALLS_MILLIS = 50;
    private static final long LEASE_TICK_MILLIS = 200;
    private static final long FLOORS_MILLIS = 2_000;
    private static final long GARBAGE_MILLIS = 50;
    private static final long INCARNATION_AGAIN_MILLIS = 1_000;
    private static final int FRESHNESS_AT_REST = 10;

    /// @param freshness how often the node proves its freshness while bounded reads arrive
    /// @param requestTimeout the timeout of the gateway's own commands
    public record Settings(
            long clusterId,
            String version,
            Duration freshness,
            Duration requestTimeout,
            RetentionLimits retention) {}

    /// How long old versions and command outcomes are kept.
    ///
    /// @param historyBytes the size limit of old versions; 0 for none
    /// @param outcomes the limit on the number of stored outcomes
    public record RetentionLimits(
            Duration history, long historyBytes, Duration outcome, long outcomes) {}

    /// The threads of the node.
    public record Threads(Executor eventLoop, Executor storage, ScheduledExecutorService timer) {}

    /// The parts of the node that the gateway needs, which are created after it.
    public record Dependencies(
            ReplicatedLog log,
            GroupStateMachine machine,
            Feed feed,
            PeerCalls remote,
            BooleanSupplier isDiskFull) {}

    private record Parts(
            Dependencies dependencies,
            GroupLeases leases,
            GroupMembers members,
            Freshness freshness,
            ReadBarriers reads,
            CatchUpCheck catchUp,
            Retention retention) {}

    private final Settings settings;
    private final Threads threads;
    private final PendingCommands pending;
    private final Leadership leadership = new Leadership();
    private final TxnIds ids = new TxnIds();
    private final LeaseClock clock = new LeaseClock();
    private final ClusterClock clusterClock =
            ClusterClock.ofSystem(() -> store().position().micros());
    private final WriteFence fence = new WriteFence(this::store);
    private final StartupBacklog backlog = new StartupBacklog(System::nanoTime);
    private final GatewayScheduler scheduler;
    private final LogListener listener;

    /// Volatile: set once by [#start], before any port opens.
    private volatile @Nullable Parts parts;

    /// Set once, by the thread that starts the node.
    private volatile MemberConditions conditions = MemberConditions.NONE;

    /// Volatile: written by the digest check.
    private volatile boolean isDiverged;

    /// @param fatal halts the process with a message
    public GroupGateway(Settings settings, Threads threads, Consumer<String> fatal) {
        this.settings = settings;
        this.threads = threads;
        scheduler = new GatewayScheduler(threads, fatal);
        pending = new PendingCommands(threads.eventLoop, new CommandTimers());
        listener =
                new GroupListener(
                        leadership, pending, clock, scheduler, () -> parts().dependencies, fatal);
    }

    public AwaitedTransactions awaited() {
        return pending;
    }

    public LogListener listener() {
        return listener;
    }

    public LeaseListener leaseListener() {
        return clock;
    }

    /// Completes the wiring and starts the periodic tasks.
    public void start(Dependencies dependencies) {
        start(dependencies, _ -> false);
    }

    /// @param isDelayed whether a command must wait before it is proposed or forwarded
    public void start(Dependencies dependencies, Predicate<PendingCommand> isDelayed) {
        var log = dependencies.log;
        var leases =
                new GroupLeases(
                        clock,
                        log,
                        dependencies.machine.appliedIndex(),
                        leadership,
                        dependencies.remote,
                        new GroupLeases.Timers(threads.timer, threads.eventLoop));
        var members =
                new GroupMembers(
                        log,
                        leadership,
                        dependencies.remote,
                        dependencies.machine::store,
                        new SettingWrites(this, settings.requestTimeout),
                        new CascadingReplicas(settings.clusterId, dependencies.machine::store),
                        new GroupMembers.Self(
                                settings.version, dependencies.isDiskFull, conditions));
        // On the event loop, like all other reads, so that one thread sends all read index rounds.
        var freshness =
                new Freshness(
                        done -> threads.eventLoop.execute(() -> log.readIndex(done)),
                        dependencies.machine.appliedIndex(),
                        threads.timer,
                        settings.freshness);
        var reads =
                new ReadBarriers(
                        log, dependencies.machine, freshness, threads, scheduler::isStopping);
        var catchUp =
                new CatchUpCheck(
                        this::status,
                        this::membership,
                        () -> isFenced() || stalenessMillis() >= 0,
                        System::nanoTime);
        var retention =
                new Retention(
                        settings.retention,
                        dependencies.machine::store,
                        dependencies.machine.firstMicros(),
                        dependencies.isDiskFull,
                        new FullDiskPoll(members)::isAnyFull,
                        ids,
                        this::writeQuietly);
        parts = new Parts(dependencies, leases, members, freshness, reads, catchUp, retention);
        leadership.setMembers(log.membership());
        leadership.setLeader(log.status().leader());
        pending.routeBy(
                new CommandRoute(
                        log.status().self(),
                        log,
                        leadership,
                        dependencies.remote,
                        call -> !members.isStandby() && fence.admits(call),
                        isDelayed));
        schedule(log, freshness, retention);
        scheduler.begin();
    }

    private void schedule(ReplicatedLog log, Freshness freshness, Retention retention) {
        scheduler.every(LEASE_TICK_MILLIS, new LeaseExpiry(this, clock, ids, scheduler));
        if (log.pullStatus() == null) {
            // A node that pulls its entries gets proofs from its upstream, at no cost to the
            // leader.
            scheduler.every(settings.freshness.toMillis() * FRESHNESS_AT_REST, freshness::renew);
            Runnable update = () -> backlog.update(status());
            scheduler.idleAwareTimer(BACKLOG_MILLIS, update, () -> !backlog.isOver()).wake();
        }
        var collector =
                scheduler.idleAwareTimer(
                        GARBAGE_MILLIS,
                        () -> scheduler.runOnStorageThread(retention::continueCollecting),
                        retention::isCollecting);
        scheduler.every(
                FLOORS_MILLIS,
                () -> scheduler.runOnStorageThread(() -> enforceRetention(retention, collector)));
        askForIncarnation(log.status().self());
    }

    private void retryCalls() {
        if (pending.hasParked()) {
            leadership.setLeader(parts().dependencies.log.status().leader());
            pending.retry();
        }
    }

    /// The retry and deadline timers, which sleep while no command is pending.
    private final class CommandTimers implements PendingCommands.Timers {

        private final IdleAwareTimer retries =
                scheduler.idleAwareTimer(
                        RETRY_MILLIS, GroupGateway.this::retryCalls, () -> pending.hasParked());
        private final IdleAwareTimer deadlines =
                scheduler.idleAwareTimer(
                        EXPIRE_CALLS_MILLIS,
                        () -> pending.expire(System.nanoTime()),
                        () -> pending.size() > 0);

        @Override
        public void parked() {
            retries.wake();
        }

        @Override
        public void waiting() {
            deadlines.wake();
        }
    }

    private void enforceRetention(Retention retention, IdleAwareTimer collector) {
        retention.enforce(leadership.isLeading(), clusterClock.micros());
        if (retention.isCollecting()) {
            collector.wake();
        }
    }

    private void writeQuietly(Command command) {
        write(command, Deadline.in(settings.requestTimeout), _ -> {});
    }

    private void askForIncarnation(MemberId self) {
        var deadline = Deadline.in(Duration.ofMinutes(1));
        write(
                new NodeStart(ids.next(), since(), self.toString()),
                deadline,
                outcome -> {
                    if (outcome instanceof Outcome.Applied(_, _, var result)
                            && result.verdict() instanceof Verdict.Started(int number, _)
                            && number != TxnId.REVISION_INCARNATION) {
                        ids.setIncarnation(number);
                    } else if (!scheduler.isStopping()) {
                        // Retry after a pause: a full disk, for example, refuses at once.
                        var _ =
                                threads.timer.schedule(
                                        scheduler.guarded(() -> askForIncarnation(self)),
                                        INCARNATION_AGAIN_MILLIS,
                                        TimeUnit.MILLISECONDS);
                    }
                });
    }

    private Parts parts() {
        var now = parts;
        if (now == null) {
            throw new AssertionError("the gateway has not been started");
        }
        return now;
    }

    @Override
    public TxnId newId() {
        return ids.next();
    }

    @Override
    public long since() {
        return store().position().revision();
    }

    @Override
    public void write(Command command, Deadline deadline, Consumer<Outcome> done) {
        pending.start(command, deadline, done);
    }

    @Override
    public void writeEarly(
            Command command, Deadline deadline, Runnable appended, Consumer<Outcome> done) {
        pending.start(command, deadline, appended, done);
    }

    @Override
    public Runnable whenApplied(TxnId id, WakeUp<Verdict> decided) {
        return pending.watchers.add(id, decided);
    }

    @Override
    public void readAheadElsewhere(Command command, Duration atMost, Runnable done) {
        var own = status().self();
        var others =
                parts().dependencies.log.membership().members().stream()
                        .filter(member -> !member.id().equals(own))
                        .toList();
        if (leadership.isLeading() && !others.isEmpty()) {
            parts().dependencies.remote.readAhead(others, command, atMost, done);
        } else {
            done.run();
        }
    }

    @Override
    public void whenStrict(Deadline deadline, Consumer<Readiness> ready) {
        parts().reads.whenStrict(deadline, fence.guard(ready));
    }

    @Override
    public void whenLeased(Deadline deadline, Consumer<Readiness> ready) {
        parts().reads.whenLeased(deadline, fence.guard(ready));
    }

    @Override
    public boolean holdsReadLease() {
        return parts().dependencies.log.holdsReadLease();
    }

    @Override
    public void whenAtIndex(long index, Deadline deadline, Consumer<Readiness> ready) {
        parts().reads.whenAtIndex(index, deadline, fence.guard(ready));
    }

    @Override
    public void whenAtRevision(long revision, Deadline deadline, Consumer<Readiness> ready) {
        parts().reads.whenAtRevision(revision, deadline, ready);
    }

    @Override
    public void whenCaughtUp(WakeUp<Readiness> applied) {
        parts().reads.whenCaughtUp(applied);
    }

    @Override
    public long stalenessMillis() {
        return isFenced() ? -1 : parts().reads.stalenessMillis();
    }

    @Override
    public void whenFresh(long millis, Deadline deadline, Consumer<Readiness> ready) {
        parts().reads.whenFresh(millis, deadline, fence.guard(ready));
    }

    /// Like [#stalenessMillis], but does not make this node renew its proof more often.
    public long provenStalenessMillis() {
        return isFenced() ? -1 : parts().reads.provenStalenessMillis();
    }

    @Override
    public long reportedStalenessMillis() {
        return pullStatus() == null ? stalenessMillis() : provenStalenessMillis();
    }

    /// Records that this node has everything that was committed before `nanos`.
    public void markProven(long nanos) {
        parts().freshness.markProven(nanos);
    }

    /// Call this before [#start].
    public void setConditions(MemberConditions conditions) {
        this.conditions = conditions;
    }

    @Override
    public MemberConditions conditions() {
        return conditions;
    }

    @Override
    public ClusterClock clock() {
        return clusterClock;
    }

    public WriteFence fence() {
        return fence;
    }

    @Override
    public boolean isFenced() {
        return fence.isFenced();
    }

    @Override
    public boolean isReadOnly() {
        return parts().members.isStandby() || fence.refusesWrites();
    }

    @Override
    public @Nullable PullStatus pullStatus() {
        return parts().dependencies.log.pullStatus();
    }

    @Override
    public Store store() {
        return parts().dependencies.machine.store();
    }

    @Override
    public Feed feed() {
        return parts().dependencies.feed;
    }

    @Override
    public long leadingTerm() {
        long term = parts().dependencies.log.leadingTerm();
        return term == 0 || fence.refusesWrites() ? 0 : term;
    }

    @Override
    public long termBefore(long term) {
        return parts().dependencies.log.termBefore(term);
    }

    @Override
    public LeadershipOffer offer() {
        return parts().dependencies.log.offer();
    }

    @Override
    public MemberStatus status() {
        return parts().dependencies.log.status();
    }

    @Override
    public Membership membership() {
        return parts().members.membership();
    }

    @Override
    public long clusterId() {
        return settings.clusterId;
    }

    @Override
    public GroupLeases leases() {
        return parts().leases;
    }

    @Override
    public GroupMembers members() {
        return parts().members;
    }

    @Override
    public DroppedRowLimits limitDroppedRows(long bytes) {
        return parts().retention.limitDroppedRows(bytes);
    }

    @Override
    public boolean isDiskFull() {
        return parts().dependencies.isDiskFull.getAsBoolean();
    }

    @Override
    public boolean isStarting() {
        // A standby cluster serves whatever it has, because its primary may be gone.
        var standby = parts().members.isStandby() ? pullStatus() : null;
        return standby == null
                ? !parts().catchUp.isCaughtUp() || hasBacklog()
                : !standby.isServing();
    }

    /// Returns whether this node has restarted and still applies what it has missed, see
    /// [StartupBacklog].
    public boolean hasBacklog() {
        return !backlog.isOver() && pullStatus() == null && backlog.isPending(status());
    }

    @Override
    public long majoritySilentMillis() {
        return parts().dependencies.log.majoritySilentMillis();
    }

    @Override
    public boolean isCutOff() {
        if (!parts().dependencies.log.isCutOff()) {
            return false;
        }
        // This node may have heard of another leader since the log last checked.
        var now = status();
        return now.isLeader() || now.leader() == null;
    }

    @Override
    public boolean isDiverged() {
        return isDiverged || parts().dependencies.log.isContradicted();
    }

    @Override
    public void setDiverged(boolean isDiverged) {
        this.isDiverged = isDiverged;
    }

    @Override
    public Executor eventLoop() {
        return threads.eventLoop;
    }

    @Override
    public Executor storageThreads() {
        return threads.storage;
    }

    @Override
    public RecentTimes applyTimes() {
        return parts().dependencies.machine.applyTimes();
    }

    @Override
    public void limitInflightBytes(long most) {
        pending.limitBytes(most);
    }

    /// Returns the number of pending commands.
    public int waitingCalls() {
        return pending.size();
    }

    /// Returns the gateway's metrics by name.
    public Map<String, Long> gauges() {
        return Map.of(
                "waiting_calls",
                (long) pending.size(),
                "inflight_bytes",
                pending.bytes(),
                "inflight_bytes_max",
                pending.bytesMax(),
                "staleness_millis",
                parts().reads.provenStalenessMillis(),
                "leads",
                leadership.isLeading() ? 1L : 0L,
                "has_leader",
                leadership.leader().isPresent() ? 1L : 0L,
                "disk_full",
                isDiskFull() ? 1L : 0L);
    }

    /// Stops all timers and retries.
    public void stop() {
        scheduler.stop();
    }
}
