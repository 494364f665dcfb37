package dev.mainstay.jepsen.nemesis;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;

/// The nemeses that cut links between nodes. Clients can always reach every node.
final class Partitions {

    private static final String FAMILY = "partition";
    private static final int FOR_RINGS = 5;
    private static final int RANDOM_PERCENT = 40;

    private Partitions() {}

    private interface Cut {
        Fault begin(Arena arena, RandomGenerator random) throws IOException, InterruptedException;
    }

    static List<Nemesis> all() {
        return List.of(
                partition(
                        "leader-alone",
                        "the leader and the others do not reach each other",
                        (arena, _) -> {
                            int leader = ArenaQueries.leader(arena);
                            return cut(
                                    arena,
                                    LinkEnds.where(
                                            arena.size(),
                                            (from, to) -> from == leader || to == leader),
                                    List.of(leader),
                                    "n%d, the leader, is alone".formatted(leader));
                        }),
                partition(
                                "refused",
                                "the leader lives, but its connections end and are refused",
                                (arena, _) -> refused(arena))
                        .unless(Partitions::cannotRefuse),
                partition(
                        "minority",
                        "a minority by chance and the majority do not reach each other",
                        Partitions::minority),
                partition(
                        "one-way-in",
                        "the leader hears nobody, the others hear it",
                        (arena, _) -> {
                            int leader = ArenaQueries.leader(arena);
                            return cut(
                                    arena,
                                    LinkEnds.where(arena.size(), (_, to) -> to == leader),
                                    List.of(leader),
                                    "n%d, the leader, hears nobody".formatted(leader));
                        }),
                partition(
                        "one-way-out",
                        "nobody hears the leader, it hears the others",
                        (arena, _) -> {
                            int leader = ArenaQueries.leader(arena);
                            return cut(
                                    arena,
                                    LinkEnds.where(arena.size(), (from, _) -> from == leader),
                                    List.of(leader),
                                    "nobody hears n%d, the leader".formatted(leader));
                        }),
                partition(
                                "upstream",
                                "a cascading replica and its upstream do not reach each other",
                                Partitions::upstream)
                        .unless(ArenaQueries::noReplicas),
                partition("ring", "every node reaches its two neighbours only", Partitions::ring)
                        .unless(Partitions::tooFewNodes),
                partition("bridge", "two halves that have one node in common", Partitions::bridge)
                        .unless(Partitions::tooFewNodes),
                partition("random", "directed links by chance", Partitions::random)
                        .taking(nodes -> nodes));
    }

    private static CompositeNemesis partition(String kind, String about, Cut cut) {
        return CompositeNemesis.of(FAMILY, kind, about, cut::begin)
                .on(CompositeNemesis.LINKS)
                .taking(CompositeNemesis::minority)
                .unless(LinkFaults::noLinks);
    }

    private static Optional<String> tooFewNodes(Arena arena) {
        return arena.voters() < FOR_RINGS
                ? Optional.of("needs %d nodes".formatted(FOR_RINGS))
                : LinkFaults.noLinks(arena);
    }

    static Optional<String> cannotRefuse(Arena arena) {
        return arena.links().filter(links -> !links.canRefuse()).isPresent()
                ? Optional.of("needs --mode relay")
                : LinkFaults.noLinks(arena);
    }

    /// Makes the followers take a living leader for dead. They elect another at once, while the old
    /// leader still holds its read lease and serves its clients.
    private static Fault refused(Arena arena) throws IOException, InterruptedException {
        int leader = ArenaQueries.leader(arena);
        // A follower probes the leader's port as soon as the leader's connection to it ends.
        var wires = new ArrayList<>(LinkEnds.where(arena.size(), (_, to) -> to == leader));
        wires.addAll(LinkEnds.where(arena.size(), (from, _) -> from == leader));
        return LinkFault.begin(
                arena,
                wires,
                List.of(leader),
                "n%d, the leader, and the others refuse each other".formatted(leader),
                (links, wire) -> links.refuse(wire.from(), wire.to()));
    }

    private static Fault minority(Arena arena, RandomGenerator random) throws IOException {
        var few =
                new ArrayList<>(
                        shuffledVoters(arena, random)
                                .subList(0, CompositeNemesis.minority(arena.voters())));
        for (var replica = arena.voters(); replica < arena.size(); replica++) {
            if (random.nextBoolean()) {
                few.add(replica);
            }
        }
        return cut(
                arena,
                LinkEnds.where(arena.size(), (from, to) -> few.contains(from) != few.contains(to)),
                few,
                ArenaQueries.names(few) + " and the others do not reach each other");
    }

    private static List<Integer> shuffledVoters(Arena arena, RandomGenerator random) {
        return new ArrayList<>(ArenaQueries.voters(arena, ArenaQueries.shuffled(arena, random)));
    }

    private static Fault upstream(Arena arena, RandomGenerator random) throws IOException {
        int replica = ArenaQueries.replica(arena, random);
        int upstream = arena.upstream(replica);
        return cut(
                arena,
                List.of(new LinkEnds(replica, upstream), new LinkEnds(upstream, replica)),
                List.of(replica),
                "n%d and n%d, its upstream, do not reach each other".formatted(replica, upstream));
    }

    private static Fault ring(Arena arena, RandomGenerator random) throws IOException {
        var order = shuffledVoters(arena, random);
        var last = order.size() - 1;
        return cut(
                arena,
                LinkEnds.where(
                        arena.voters(),
                        (from, to) -> {
                            var apart = Math.abs(order.indexOf(from) - order.indexOf(to));
                            return apart != 1 && apart != last;
                        }),
                order,
                "a ring: " + ArenaQueries.names(order));
    }

    private static Fault bridge(Arena arena, RandomGenerator random)
            throws IOException, InterruptedException {
        int leader = ArenaQueries.leader(arena);
        var order = shuffledVoters(arena, random);
        // The leader must not be the bridge: it would reach every node, and followers do not talk
        // to each other.
        Collections.swap(order, 0, order.indexOf(leader));
        var middle = order.size() / 2;
        return cut(
                arena,
                LinkEnds.where(
                        arena.voters(),
                        (from, to) ->
                                (order.indexOf(from) - middle) * (order.indexOf(to) - middle) < 0),
                order,
                "n%d is the only bridge between %s and %s"
                        .formatted(
                                order.get(middle),
                                ArenaQueries.names(order.subList(0, middle)),
                                ArenaQueries.names(order.subList(middle + 1, order.size()))));
    }

    private static Fault random(Arena arena, RandomGenerator random)
            throws IOException, InterruptedException {
        int leader = ArenaQueries.leader(arena);
        int follower =
                ArenaQueries.any(
                        ArenaQueries.voters(arena, ArenaQueries.allBut(arena, leader)), random);
        // Always cuts one link that certainly carries traffic, so that there is evidence.
        var sure = new LinkEnds(leader, follower);
        var wires =
                LinkEnds.where(
                        arena.size(),
                        (from, to) ->
                                random.nextInt(100) < RANDOM_PERCENT
                                        || sure.equals(new LinkEnds(from, to)));
        return cut(arena, wires, ArenaQueries.all(arena), "cut by chance: " + wires);
    }

    private static Fault cut(
            Arena arena, List<LinkEnds> wires, List<Integer> targets, String description)
            throws IOException {
        return LinkFault.begin(
                arena,
                wires,
                targets,
                description,
                (links, wire) -> links.cut(wire.from(), wire.to()));
    }
}
