package dev.mainstay.simulator.cluster;

import dev.mainstay.jepsen.cluster.arena.Operator;
import dev.mainstay.jepsen.history.Recorder;
import dev.mainstay.jepsen.nemesis.ReadLeaseChanges;
import dev.mainstay.simulator.cluster.PlannedFault.Role;
import dev.mainstay.simulator.cluster.PlannedFault.SameAs;
import dev.mainstay.simulator.cluster.PlannedFault.Target;
import dev.mainstay.simulator.machine.Disk;
import dev.mainstay.simulator.machine.Network.Fate;
import dev.mainstay.simulator.machine.Network.Packet;
import dev.mainstay.simulator.machine.SimulatedProcess;
import dev.mainstay.support.Deadline;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;

/// Carries out one fault on its own thread, and records it as `torture` does. Faults of the network
/// spare the connections of clients.
public final class Injection {

    private static final int NOTICE_MILLIS = 300;

    private final SimulatedCluster cluster;
    private final PlannedFault fault;
    private final RandomGenerator random;
    private final SimulatedNode target;
    private final List<SimulatedNode> targets;
    private final Deadline end;
    private final Target role;
    private long byMillis;
    private String detail = "";

    private interface Step {
        void run() throws InterruptedException;
    }

    private Injection(SimulatedCluster cluster, PlannedFault fault, List<Injection> earlier) {
        this.cluster = cluster;
        this.fault = fault;
        random = new SplittableRandom(fault.seed());
        target =
                switch (fault.target()) {
                    case Role.LEADER -> cluster.leader();
                    case Role.FOLLOWER -> follower(earlier);
                    case Role.ANY -> anyNode();
                    case SameAs(int number) -> earlier.get(number - 1).target;
                };
        role = roleOfTarget(earlier);
        targets = fault.kind().hitsAll() ? cluster.nodes() : List.of(target);
        end = Deadline.in(Duration.ofMillis(fault.millis()));
    }

    private SimulatedNode follower(List<Injection> earlier) {
        var followers = new ArrayList<>(cluster.nodes());
        followers.remove(cluster.leader());
        var spared = new ArrayList<>(followers);
        spared.removeIf(node -> earlier.stream().anyMatch(other -> other.hasAimedAt(node)));
        var candidates = spared.isEmpty() ? followers : spared;
        return candidates.get(random.nextInt(candidates.size()));
    }

    private boolean hasAimedAt(SimulatedNode node) {
        return fault.kind() != FaultKind.NONE && targets.equals(List.of(node));
    }

    private Target roleOfTarget(List<Injection> earlier) {
        if (target.equals(cluster.leader())) {
            return Role.LEADER;
        }
        for (int number = earlier.size(); number > 0; number--) {
            if (earlier.get(number - 1).hasAimedAt(target)) {
                return new SameAs(number);
            }
        }
        return Role.FOLLOWER;
    }

    /// Returns the fault with the target's role and the strength that it has had.
    PlannedFault asCarriedOut() {
        return new PlannedFault(
                fault.kind(),
                role,
                fault.overlaps(),
                fault.delayMillis(),
                fault.millis(),
                byMillis,
                fault.seed());
    }

    /// Carries out the faults, and returns when all are healed.
    ///
    /// @param announce runs shortly before each fault, and when it begins and ends
    public static void runAll(
            SimulatedCluster cluster,
            List<PlannedFault> faults,
            Recorder recorder,
            Runnable announce)
            throws InterruptedException, ExecutionException {
        var started = new ArrayList<Future<?>>();
        for (var fault : faults) {
            if (!fault.overlaps()) {
                awaitAll(started);
            }
            Thread.sleep(Math.max(0, fault.delayMillis() - NOTICE_MILLIS));
            announce.run();
            Thread.sleep(Math.min(fault.delayMillis(), NOTICE_MILLIS));
            var injection = new Injection(cluster, fault, Trace.current().injections);
            Trace.current().injections.add(injection);
            var task = new FutureTask<>(() -> injection.record(recorder, announce));
            Thread.ofPlatform().name(fault.kind().toString()).start(task);
            started.add(task);
        }
        awaitAll(started);
    }

    private static void awaitAll(List<Future<?>> tasks)
            throws InterruptedException, ExecutionException {
        for (var task : tasks) {
            task.get();
        }
    }

    private PlannedFault record(Recorder recorder, Runnable announce)
            throws IOException, InterruptedException {
        if (fault.kind() == FaultKind.NONE) {
            hold();
            return fault;
        }
        var whom = "%s, while %s leads".formatted(targets, cluster.leader());
        var began = recorder.fault(fault.kind().toString(), whom);
        announce.run();
        inject();
        announce.run();
        recorder.healed(
                began,
                Map.of(
                        "description", whom + detail,
                        "targets", targets.stream().map(node -> (long) node.number).toList(),
                        "since", began.nanos(),
                        "until", recorder.nanos()));
        return fault;
    }

    private void inject() throws IOException, InterruptedException {
        switch (fault.kind()) {
            case NONE -> hold();
            case KILL, KILL_ALL -> takeDown(node -> node.process().kill());
            case POWER, POWER_ALL -> takeDown(cluster::losePower);
            case STOP -> takeDown(node -> node.process().terminate());
            case PAUSE -> pause(fault.millis());
            case STARVE -> repeat(100, 101, () -> pause(random.nextInt(200, 900)));
            case ISOLATE -> impair(this::touchesTarget, Fate.DROPPED, 0);
            case REFUSE -> impair(this::touchesTarget, Fate.REJECTED, 0);
            case CUT_IN -> impair(packet -> packet.to().equals(target.host), Fate.DROPPED, 0);
            case CUT_OUT -> impair(packet -> packet.from().equals(target.host), Fate.DROPPED, 0);
            case CUT_LINKS -> cutLinks();
            case DELAY -> impair(this::touchesTarget, Fate.ARRIVES, chooseMillis(5, 600));
            case LOSS ->
                    impair(
                            packet -> touchesTarget(packet) && random.nextInt(20) == 0,
                            Fate.DROPPED,
                            0);
            case BLOCK_GRPC -> block(SimulatedNode.GRPC_PORT);
            case BLOCK_RAFT -> block(SimulatedNode.RAFT_PORT);
            case RESET -> repeat(500, 3_000, this::reset);
            case SLOW_SYNC, SLOW_SYNC_ALL -> slowDown(Disk::slowSyncs, chooseMillis(100, 3_000));
            case SLOW_APPLY -> slowDown(Disk::slowStore, chooseMillis(10, 1_000));
            case SWITCHOVER -> repeat(100, 900, this::switchOver);
            case CLOCK -> jumpClock();
            case READ_LEASES -> repeat(100, 2_000, this::changeReadLeases);
            case REPLACE -> cluster.replace(target);
        }
    }

    private SimulatedNode anyNode() {
        return cluster.nodes().get(random.nextInt(cluster.nodes().size()));
    }

    /// Returns the planned strength, or a time of any order of magnitude, more often of a high one.
    private long chooseMillis(int least, int most) {
        double factor = StrictMath.pow((double) most / least, Math.sqrt(random.nextDouble()));
        byMillis = fault.byMillis() > 0 ? fault.byMillis() : (long) (least * factor);
        detail = ", by %d ms".formatted(byMillis);
        return byMillis;
    }

    private void hold() throws InterruptedException {
        Thread.sleep(end.remaining());
    }

    private void repeat(int pauseMillisMin, int pauseMillisMax, Step step)
            throws InterruptedException {
        while (!end.hasPassed()) {
            step.run();
            var _ = end.sleep(Duration.ofMillis(random.nextInt(pauseMillisMin, pauseMillisMax)));
        }
    }

    private void takeDown(Consumer<SimulatedNode> how) throws InterruptedException {
        targets.forEach(SimulatedNode::beginOutage);
        targets.forEach(how);
        int code = target.awaitExit(target.process());
        if (code != 0 && code != SimulatedProcess.KILLED) {
            Trace.current().fail("exit", "%s has stopped with code %d".formatted(target, code));
        }
        hold();
        targets.forEach(SimulatedNode::endOutage);
    }

    private void pause(int millis) throws InterruptedException {
        var process = target.process();
        process.pause();
        Thread.sleep(millis);
        process.resume();
    }

    private boolean touchesTarget(Packet packet) {
        return packet.from().equals(target.host) || packet.to().equals(target.host);
    }

    private boolean isBetweenNodes(Packet packet) {
        return !packet.from().equals(packet.to())
                && cluster.has(packet.from())
                && cluster.has(packet.to());
    }

    private void impair(Predicate<Packet> hits, Fate fate, long millis)
            throws InterruptedException {
        var heal =
                cluster.network()
                        .impair(
                                packet -> isBetweenNodes(packet) && hits.test(packet),
                                fate,
                                Duration.ofMillis(millis));
        hold();
        heal.run();
    }

    private void cutLinks() throws InterruptedException {
        var cuts =
                cluster.nodes().stream().map(_ -> List.of(anyNode().host, anyNode().host)).toList();
        detail = ", from and to " + cuts;
        impair(packet -> cuts.contains(List.of(packet.from(), packet.to())), Fate.DROPPED, 0);
    }

    private void block(int port) throws InterruptedException {
        var fate = random.nextBoolean() ? Fate.DROPPED : Fate.REJECTED;
        boolean isOnlyNew = random.nextInt(3) == 0;
        detail =
                ", %s %s"
                        .formatted(
                                isOnlyNew ? "new connections" : "all packets",
                                fate.name().toLowerCase(Locale.ROOT));
        impair(
                packet ->
                        packet.server().equals(target.host)
                                && packet.port() == port
                                && (packet.isNew() || !isOnlyNew),
                fate,
                0);
    }

    private void reset() {
        int port = random.nextBoolean() ? SimulatedNode.GRPC_PORT : SimulatedNode.RAFT_PORT;
        var ends = List.of(target.host, anyNode().host);
        Trace.current().add("resets port %d between %s".formatted(port, ends));
        cluster.network()
                .reset(packet ->
                        packet.port() == port
                                && ends.contains(packet.from())
                                && ends.contains(packet.to()));
    }

    private void slowDown(BiConsumer<Disk, Duration> how, long millis) throws InterruptedException {
        targets.forEach(node -> how.accept(node.host.disk(), Duration.ofMillis(millis)));
        hold();
        targets.forEach(node -> how.accept(node.host.disk(), Duration.ofMillis(-millis)));
    }

    private void switchOver() {
        var nodes = cluster.nodes();
        var leader = cluster.leader();
        var next =
                nodes.get((nodes.indexOf(leader) + random.nextInt(1, nodes.size())) % nodes.size());
        Trace.current().add("asks %s to hand over to %s".formatted(leader, next));
        var _ = Operator.transfer(leader.endpoint(), next.toString());
    }

    private void jumpClock() throws InterruptedException {
        target.host.setWallOffset(
                Duration.ofMillis(
                        chooseMillis(100, 100_000_000) * (random.nextBoolean() ? 1 : -1)));
        hold();
        target.host.setWallOffset(Duration.ZERO);
    }

    private void changeReadLeases() {
        var _ =
                cluster.tryExecute(
                        "alter system set ha.read_leases = '%s'"
                                .formatted(ReadLeaseChanges.VALUES.get(random.nextInt(3))));
    }
}
