package dev.mainstay.server.condition;

import dev.mainstay.consensus.LogOperationException;
import dev.mainstay.consensus.Member;
import dev.mainstay.consensus.MemberId;
import dev.mainstay.consensus.ReplicatedLog;
import dev.mainstay.server.gateway.Gateway;
import dev.mainstay.server.gateway.MemberConditions;
import dev.mainstay.support.Deadline;
import dev.mainstay.support.Threads;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/// Measures this member, collects the reports of the others, and acts on them. Each node draws its
/// own conclusions, so they need neither a leader nor a majority. Thread-safe.
public final class ConditionMonitor implements MemberConditions, AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(ConditionMonitor.class);

    /// The pause between two calls of [#check].
    public static final Duration PAUSE = Duration.ofMillis(200);

    /// A node that has just started loads classes in its first calls, which may run out of time.
    private static final Duration GRACE = Duration.ofSeconds(2);

    /// This node, as the monitor needs it.
    ///
    /// @param isServing whether the node serves clients on all its ports
    public record LocalNode(
            MemberId id,
            Gateway gateway,
            ReplicatedLog log,
            LongSupplier applied,
            BooleanSupplier isServing) {}

    private final LocalNode local;
    private final PortProbes probes;
    private final Duration electionTimeout;
    private final PauseMeter pauses = new PauseMeter();
    private final Map<Member, MemberWatch> watches = new ConcurrentHashMap<>();
    private final List<Supplier<List<String>>> checks = new CopyOnWriteArrayList<>();
    private final HandoverPolicy handovers;

    /// Used only by [#check], as are the next four fields.
    private final LagMeter lag = new LagMeter();

    private final EventLoopMeter loop;
    private final FaultAges ages = new FaultAges();
    private long checkedNanos = System.nanoTime();
    private Deadline warningsDue = Deadline.now();

    /// Guarded by `this`.
    private boolean isClosed;

    /// The parts of the own report that [#check] measures and writes, as it does the next fields.
    private volatile ConditionReport measured =
            ConditionReport.newBuilder().setCommitted(-1).build();

    private volatile Survey survey = new Survey(List.of(), Map.of());
    private volatile Assessment assessment = Assessment.NONE;

    /// Each tick of the timer and each routed transaction asks for this.
    private volatile boolean isSelfSlow;

    /// Volatile: set by the thread that starts the node.
    private volatile BooleanSupplier isWarmingUp = () -> true;

    /// Volatile: written by the job that applies the settings.
    private volatile Map<String, Integer> priorities = Map.of();

    public ConditionMonitor(LocalNode local, PortProbes probes, Duration electionTimeout) {
        this.local = local;
        this.probes = probes;
        this.electionTimeout = electionTimeout;
        loop = new EventLoopMeter(local.gateway.eventLoop());
        handovers = new HandoverPolicy(local.id, electionTimeout);
    }

    /// Begins to measure, and to answer on the Raft port.
    public void start() {
        pauses.start();
        local.log.serveReports(() -> ownReport().toByteArray());
        check();
    }

    /// Runs one round. One thread at a time calls this.
    public void check() {
        long now = System.nanoTime();
        var elapsed = Duration.ofNanos(now - checkedNanos);
        checkedNanos = now;
        ages.advance(elapsed);
        var membership = local.gateway.membership();
        watch(membership.members());
        watchForLoss();
        measure(now);
        survey =
                new Survey(membership.voters().stream().map(Member::id).toList(), reports())
                        .remembering(survey, assessment.impaired(), ages);
        isSelfSlow = isSlowInSurvey(local.id);
        publish(Assessment.of(survey, ages));
        var standings = Grading.of(survey, assessment.unreliable(), priorities);
        local.log.setStandings(standings);
        var due = handovers.check(survey, standings, ages, elapsed);
        if (due != null) {
            Threads.virtual("handover").start(() -> handOver(due));
        }
    }

    private synchronized void watch(List<Member> members) {
        watches.forEach((member, watch) -> {
            if (!members.contains(member)) {
                watches.remove(member);
                watch.close();
            }
        });
        for (var member : members) {
            if (!isClosed && !member.id().equals(local.id)) {
                watches.computeIfAbsent(
                        member,
                        _ -> new MemberWatch(member, probes, period(), () -> needsPortsOf(member)));
            }
        }
    }

    /// The nodes of a standby cluster have no leadership to hand over, so they can ask less often.
    private Duration period() {
        return MemberWatch.PERIOD.multipliedBy(local.gateway.isStandbyCluster() ? 2 : 1);
    }

    private boolean needsPortsOf(Member member) {
        return measured.getServing()
                && local.log.pullStatus() == null
                && survey.voters().containsAll(List.of(local.id, member.id()));
    }

    private long queueMillis() {
        return Math.max(loop.queueMillis(), pauses.longestMillis());
    }

    /// A stall on one link may come from this member's own network, so all links get more polls.
    private void watchForLoss() {
        boolean hasStalled = false;
        for (var watch : watches.values()) {
            hasStalled |= watch.reviewStalls(queueMillis());
        }
        for (var watch : watches.values()) {
            watch.setPollsOften(hasStalled);
        }
    }

    private void measure(long now) {
        long committed = local.log.committed().value();
        // A member that gets no entries learns of the commits from its leader's report.
        long known =
                survey.reports().values().stream()
                        .filter(ConditionReport::getLeading)
                        .mapToLong(ConditionReport::getCommitted)
                        .reduce(committed, Math::max);
        var next =
                measured.toBuilder()
                        .setServing(
                                local.isServing.getAsBoolean() && ages.hasLasted(GRACE, "serving"))
                        .setLeading(local.gateway.leadingTerm() != 0)
                        .setCommitted(committed)
                        .setBusy(loop.isBusy())
                        .setWarmingUp(isWarmingUp.getAsBoolean())
                        .setNetworkMillis(networkMillis())
                        .setDiskFull(local.log.isDiskFull())
                        .setLagMillis(lag.update(now, known, local.applied.getAsLong()));
        if (warningsDue.hasPassed()) {
            warningsDue = Deadline.in(Duration.ofSeconds(1));
            next.clearWarnings();
            checks.forEach(check -> next.addAllWarnings(check.get()));
        }
        measured = next.build();
    }

    /// Returns the extra time of a round trip to the last voter that a majority needs.
    private long networkMillis() {
        var voters = survey.servingVoters();
        return watches.entrySet().stream()
                .filter(watch -> voters.contains(watch.getKey().id()))
                .mapToLong(watch -> watch.getValue().extraRoundTripMillis())
                .sorted()
                .limit(survey.voters().size() / 2)
                .max()
                .orElse(0);
    }

    /// Never waits, because the report matters most while the disk hangs.
    private ConditionReport ownReport() {
        var condition = local.log.condition();
        var report = measured.toBuilder();
        watches.values()
                .forEach(watch -> report.addAllFailed(watch.failedConnections(report.getBusy())));
        return report.setSyncMillis(condition.syncMillis())
                .setLagMillis(Math.max(report.getLagMillis(), condition.applyMillis()))
                .setEntryMillis(condition.entryMillis())
                .setQueueMillis(queueMillis())
                .setPausedPercent(pauses.percent())
                .build();
    }

    private Map<MemberId, ConditionReport> reports() {
        var reports = new HashMap<>(Map.of(local.id, ownReport()));
        watches.forEach((member, watch) -> {
            var report = watch.report();
            if (report != null) {
                reports.put(member.id(), report);
            }
        });
        return reports;
    }

    private void publish(Assessment next) {
        var before = assessment;
        assessment = next;
        if (before.unreliable().isEmpty() && !next.unreliable().isEmpty()) {
            LOG.warn("a member is unreliable: {}", String.join("; ", next.problems()));
        } else if (!before.unreliable().isEmpty() && next.unreliable().isEmpty()) {
            LOG.info("all members that answer are reliable again");
        }
    }

    private void handOver(HandoverPolicy.Handover due) throws InterruptedException {
        var successor = due.successor();
        try {
            // Read leases and running transactions get up to two seconds before the transfer.
            local.log.transferLeadership(successor, electionTimeout.multipliedBy(5).plusSeconds(2));
            LOG.atLevel(due.isForFault() ? Level.WARN : Level.INFO)
                    .log("handed the leadership to {}, because {}", successor.name(), due.reason());
        } catch (LogOperationException e) {
            LOG.warn(
                    "offered the leadership to {}, because {}: {}",
                    successor.name(),
                    due.reason(),
                    e.getMessage());
        } finally {
            handovers.transferEnded();
        }
    }

    @Override
    public boolean isImpaired(MemberId member) {
        return assessment.impaired().contains(member);
    }

    @Override
    public boolean isSlow(MemberId member) {
        return member.equals(local.id) ? isSelfSlow : isSlowInSurvey(member);
    }

    private boolean isSlowInSurvey(MemberId member) {
        // A somewhat slow network makes a bad leader, but a follower can work with it.
        return survey.noticeableDelay(member)
                .filter(delay -> delay != Delay.NETWORK)
                .or(() -> survey.seriousDelay(member))
                .isPresent();
    }

    @Override
    public boolean hasSlowNetwork(MemberId member) {
        return survey.hasSlowNetwork(member);
    }

    @Override
    public boolean isOwnNetworkSlow() {
        return hasSlowNetwork(local.id);
    }

    @Override
    public boolean isSilent(MemberId member) {
        return measured.getServing() && !survey.reports().containsKey(member);
    }

    @Override
    public boolean isServing(MemberId member) {
        // The survey would be out of date right after a pause of this process.
        return watches.entrySet().stream()
                .filter(watch -> watch.getKey().id().equals(member))
                .map(watch -> watch.getValue().report())
                .anyMatch(report -> report != null && report.getServing());
    }

    @Override
    public boolean isBusy(MemberId member) {
        return survey.isBusy(local.id, member);
    }

    @Override
    public boolean isSelfImpaired() {
        return isImpaired(local.id);
    }

    @Override
    public boolean isSelfStarved() {
        return pauses.isStarved();
    }

    @Override
    public boolean isUnreliable(MemberId member) {
        return assessment.unreliable().contains(member);
    }

    @Override
    public List<String> problems() {
        return List.copyOf(assessment.problems());
    }

    @Override
    public void reportWarmup(BooleanSupplier isRunning) {
        isWarmingUp = isRunning;
    }

    @Override
    public void setLeaderPriorities(Map<String, Integer> byName) {
        priorities = Map.copyOf(byName);
    }

    @Override
    public void addCheck(Supplier<List<String>> warnings) {
        checks.add(warnings);
    }

    /// Returns 1 for each member that answers and is unreliable, and 0 for the others that answer.
    public Map<String, Long> unreliableByName() {
        var values = new TreeMap<String, Long>();
        survey.reports()
                .keySet()
                .forEach(member -> values.put(member.name(), isUnreliable(member) ? 1L : 0));
        return values;
    }

    /// Returns the service that gives this member's report on the gRPC port.
    public ServerServiceDefinition service() {
        return new ConditionGrpc.ConditionImplBase() {
            @Override
            public void read(ConditionRequest request, StreamObserver<ConditionReport> answer) {
                // Without a handler an answer to a call that was cancelled would throw.
                ((ServerCallStreamObserver<ConditionReport>) answer).setOnCancelHandler(() -> {});
                if (request.getMember() == local.id.number()) {
                    answer.onNext(ownReport());
                    answer.onCompleted();
                } else {
                    answer.onError(
                            Status.NOT_FOUND
                                    .withDescription("another member has this address")
                                    .asException());
                }
            }
        }.bindService();
    }

    @Override
    public synchronized void close() {
        isClosed = true;

        watch(List.of());
    }
}
