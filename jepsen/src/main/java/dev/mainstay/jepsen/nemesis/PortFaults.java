package dev.mainstay.jepsen.nemesis;

import dev.mainstay.jepsen.nemesis.PeerPorts.Port;
import dev.mainstay.jepsen.nemesis.PeerPorts.Rule;
import dev.mainstay.support.Deadline;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;

/// The nemeses that block one port of a node for its peers, or reset connections to a port.
final class PortFaults {

    private static final List<Rule> BLOCKING = List.of(Rule.DROP, Rule.REJECT, Rule.REJECT_NEW);
    private static final int RESET_EVERY_MILLIS_MIN = 1_000;
    private static final int RESET_EVERY_MILLIS_MAX = 3_000;
    private static final Duration FIRST_RESET = Duration.ofSeconds(30);

    private PortFaults() {}

    static List<Nemesis> all() {
        return List.of(
                nemesis(
                                "grpc",
                                "a voter's gRPC port is blocked for its peers",
                                (arena, random) -> block(arena, Port.GRPC, random))
                        .lasting(),
                nemesis(
                                "raft",
                                "a voter's Raft port is blocked for its peers",
                                (arena, random) -> block(arena, Port.RAFT, random))
                        .lasting(),
                nemesis(
                                "reset",
                                "a connection between two nodes is reset every 1 to 3 s",
                                PortFaults::reset)
                        .taking(_ -> 0));
    }

    private static CompositeNemesis nemesis(
            String kind, String about, CompositeNemesis.Doing doing) {
        return CompositeNemesis.of("port", kind, about, doing)
                .on(CompositeNemesis.LINKS)
                .unless(Partitions::cannotRefuse);
    }

    private static PeerPorts ports(Arena arena) {
        return arena.links().flatMap(Links::ports).orElseThrow();
    }

    private static Fault block(Arena arena, Port port, RandomGenerator random)
            throws IOException, InterruptedException {
        var rule = BLOCKING.get(random.nextInt(BLOCKING.size()));
        return block(arena, ArenaQueries.leaderOrFollower(arena, random), port, rule);
    }

    static Fault block(Arena arena, int node, Port port, Rule rule) throws IOException {
        var ports = ports(arena);
        var term = ArenaQueries.term(arena);
        ports.filter(node, port, rule);
        return new CompositeFault(
                List.of(node),
                "the %s port of n%d has the rule %s".formatted(port, node, rule),
                () -> {
                    var isBlocked = !ports.canConnect(node, port);
                    ports.filter(node, port, Rule.ACCEPT);
                    var trace = isBlocked ? "a new connection failed, " : "the port was open, ";
                    return new Fault.Evidence(isBlocked, trace + ArenaQueries.terms(term, arena));
                });
    }

    private static Fault reset(Arena arena, RandomGenerator random) {
        var meanwhile = BackgroundFault.start(stop -> resetUntil(stop, arena, random));
        return new CompositeFault(
                List.of(),
                "connections are reset",
                () -> {
                    var resets = meanwhile.end(FIRST_RESET.multipliedBy(2));
                    return new Fault.Evidence(!resets.isEmpty(), "reset " + resets);
                });
    }

    private static List<String> resetUntil(
            BackgroundFault.Stop stop, Arena arena, RandomGenerator random)
            throws InterruptedException {
        var links = LinkEnds.where(arena.size(), (_, _) -> true);
        var resets = new ArrayList<String>();
        var deadline = Deadline.in(FIRST_RESET);
        while (!stop.isAsked() || (resets.isEmpty() && !deadline.hasPassed())) {
            var link = links.get(random.nextInt(links.size()));
            var port = random.nextBoolean() ? Port.GRPC : Port.RAFT;
            if (ports(arena).reset(link.from(), link.to(), port) > 0) {
                resets.add(link + " " + port);
                stop.await(random.nextInt(RESET_EVERY_MILLIS_MIN, RESET_EVERY_MILLIS_MAX));
            } else {
                Thread.sleep(10);
            }
        }
        return resets;
    }
}
