package dev.mainstay.jepsen.nemesis;

import dev.mainstay.jepsen.cluster.NodeStatus;
import dev.mainstay.support.Deadline;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;

/// Helps nemeses choose their target nodes and find evidence of their faults.
final class ArenaQueries {

    private static final Duration ELECTION = Duration.ofSeconds(10);
    private static final Duration LOOK_EVERY = Duration.ofMillis(50);

    private ArenaQueries() {}

    /// Waits for a leader and returns it. After a timeout, returns the first running voter.
    static int leader(Arena arena) throws InterruptedException {
        var found = new ArrayList<Integer>();
        if (await(ELECTION, () -> arena.leader().map(found::add).orElse(false))) {
            return found.getFirst();
        }
        // A draw here would change all later choices of the seed.
        return voters(arena, awake(arena)).getFirst();
    }

    /// Returns a random running node other than the leader.
    static int follower(Arena arena, RandomGenerator random) throws InterruptedException {
        var leader = leader(arena);
        return any(awake(arena).stream().filter(node -> node != leader).toList(), random);
    }

    /// Returns a random running voter other than the leader.
    static int votingFollower(Arena arena, RandomGenerator random) throws InterruptedException {
        var leader = leader(arena);
        return any(voters(arena, awake(arena)).stream().filter(n -> n != leader).toList(), random);
    }

    /// Returns the leader or a voting follower, each half of the time.
    static int leaderOrFollower(Arena arena, RandomGenerator random) throws InterruptedException {
        return random.nextBoolean() ? leader(arena) : votingFollower(arena, random);
    }

    /// Returns a random cascading replica.
    static int replica(Arena arena, RandomGenerator random) {
        return random.nextInt(arena.voters(), arena.size());
    }

    /// Returns the obstacle of a fault that needs a cascading replica.
    static Optional<String> noReplicas(Arena arena) {
        return arena.voters() < arena.size() ? Optional.empty() : Optional.of("needs --cascading");
    }

    /// Returns the voters among `nodes`, in the same order.
    static List<Integer> voters(Arena arena, List<Integer> nodes) {
        return nodes.stream().filter(node -> node < arena.voters()).toList();
    }

    /// Returns the nodes that are running and not paused. A fault on any other node would leave no
    /// evidence.
    static List<Integer> awake(Arena arena) {
        return running(arena).stream()
                .filter(node -> !arena.hasProcesses() || !arena.process(node).isPaused())
                .toList();
    }

    static List<Integer> running(Arena arena) {
        return all(arena).stream().filter(arena::isRunning).toList();
    }

    static List<Integer> all(Arena arena) {
        var nodes = new ArrayList<Integer>();
        for (var node = 0; node < arena.size(); node++) {
            nodes.add(node);
        }
        return nodes;
    }

    static List<Integer> allBut(Arena arena, int node) {
        return all(arena).stream().filter(other -> other != node).toList();
    }

    static int any(List<Integer> nodes, RandomGenerator random) {
        if (nodes.isEmpty()) {
            throw new IllegalStateException("no node to choose from");
        }
        return nodes.get(random.nextInt(nodes.size()));
    }

    /// Returns all nodes in random order.
    static List<Integer> shuffled(Arena arena, RandomGenerator random) {
        var nodes = new ArrayList<>(all(arena));
        Collections.shuffle(nodes, Random.from(random));
        return nodes;
    }

    static Optional<NodeStatus> standing(Arena arena, int node) {
        return arena.isRunning(node) ? NodeStatus.of(arena.endpoint(node)) : Optional.empty();
    }

    /// Returns the highest term that any node reports; 0 if none responds.
    static long term(Arena arena) {
        return all(arena).stream()
                .map(node -> standing(arena, node))
                .flatMap(Optional::stream)
                .mapToLong(NodeStatus::term)
                .max()
                .orElse(0);
    }

    /// Describes the change of term, such as `term 4 -> 5`.
    static String terms(long before, Arena arena) {
        return "term %d -> %d".formatted(before, term(arena));
    }

    static String names(List<Integer> nodes) {
        return String.join(", ", nodes.stream().map(node -> "n" + node).toList());
    }

    /// Polls the condition, and returns true if it held in time.
    static boolean await(Duration atMost, BooleanSupplier condition) throws InterruptedException {
        return Deadline.in(atMost).await(LOOK_EVERY, condition);
    }
}
