package dev.mainstay.jepsen.nemesis;

import dev.mainstay.jepsen.cluster.NodeProcess;
import dev.mainstay.jepsen.cluster.NodeStatus;
import dev.mainstay.support.Deadline;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;

/// Nemeses for routine operations: a rolling restart, and the replacement of a node.
final class OperatorFaults {

    private static final Duration ALL_NODES = Duration.ofMinutes(15);
    private static final Duration LOOK_EVERY = Duration.ofMillis(200);
    private static final Duration ONE_NODE = Duration.ofMinutes(4);

    private OperatorFaults() {}

    static List<Nemesis> all() {
        return List.of(
                CompositeNemesis.of(
                                "rolling",
                                "restart",
                                "SIGTERM and start, one node after the other",
                                OperatorFaults::rolling)
                        .taking(CompositeNemesis::minority),
                CompositeNemesis.of(
                                "membership",
                                "replace",
                                "a member is removed, an empty one takes its place",
                                OperatorFaults::replace)
                        .taking(CompositeNemesis::minority));
    }

    private static Fault rolling(Arena arena, RandomGenerator random) {
        var order = ArenaQueries.shuffled(arena, random);
        var term = ArenaQueries.term(arena);
        var meanwhile = BackgroundFault.start(_ -> restart(arena, order));
        return new CompositeFault(
                order,
                "rolling restart of " + ArenaQueries.names(order),
                () -> {
                    var ended = meanwhile.end(ALL_NODES);
                    return new Fault.Evidence(
                            ended.size() == order.size()
                                    && ended.stream().noneMatch(NodeProcess::isAlive),
                            "processes %s ended, %s"
                                    .formatted(
                                            ended.stream().map(NodeProcess::pid).toList(),
                                            ArenaQueries.terms(term, arena)));
                });
    }

    private static List<NodeProcess> restart(Arena arena, List<Integer> order)
            throws IOException, InterruptedException {
        var ended = new ArrayList<NodeProcess>();
        for (var node : order) {
            var process = arena.process(node);
            if (!process.isAlive()) {
                throw new IOException("n%d had ended before it was its turn".formatted(node));
            }
            arena.stop(node);
            arena.start(node);
            ended.add(process);
            // Waits for this node before stopping the next, to keep a majority.
            var silent = arena.awaitServing(ONE_NODE);
            if (!silent.isEmpty()) {
                throw new IOException(
                        "%s do not serve after the restart of n%d"
                                .formatted(ArenaQueries.names(silent), node));
            }
        }
        return ended;
    }

    private static Fault replace(Arena arena, RandomGenerator random) {
        var node = ArenaQueries.any(ArenaQueries.awake(arena), random);
        var before = member(arena, node);
        var meanwhile =
                BackgroundFault.start(_ -> {
                    arena.replace(node);
                    return arena.awaitServing(ONE_NODE);
                });
        return new CompositeFault(
                List.of(node),
                "n%d is replaced by a new member".formatted(node),
                () -> {
                    var silent = meanwhile.end(ALL_NODES);
                    var after = awaitMember(arena, node);
                    return new Fault.Evidence(
                            after != 0 && after != before && !silent.contains(node),
                            "member %016x -> %016x%s"
                                    .formatted(
                                            before,
                                            after,
                                            silent.contains(node) ? ", does not serve" : ""));
                });
    }

    /// Polls for the node's member id, because a new, busy node may not respond at first.
    private static long awaitMember(Arena arena, int node) throws InterruptedException {
        var deadline = Deadline.in(ONE_NODE);
        var member = member(arena, node);
        while (member == 0 && deadline.sleep(LOOK_EVERY)) {
            member = member(arena, node);
        }
        return member;
    }

    private static long member(Arena arena, int node) {
        return ArenaQueries.standing(arena, node).map(NodeStatus::member).orElse(0L);
    }
}
