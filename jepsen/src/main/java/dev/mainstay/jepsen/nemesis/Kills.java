package dev.mainstay.jepsen.nemesis;

import java.io.IOException;
import java.util.List;

/// The nemeses that kill nodes with SIGKILL. Healing restarts the nodes on the same directories.
final class Kills {

    private static final String FAMILY = "kill";

    private Kills() {}

    static List<Nemesis> all() {
        return List.of(
                CompositeNemesis.of(
                        FAMILY,
                        "leader",
                        "kill -9 of the leader",
                        (arena, _) -> kill(arena, List.of(ArenaQueries.leader(arena)))),
                CompositeNemesis.of(
                        FAMILY,
                        "follower",
                        "kill -9 of a follower",
                        (arena, random) ->
                                kill(arena, List.of(ArenaQueries.follower(arena, random)))),
                CompositeNemesis.of(
                                FAMILY,
                                "upstream",
                                "kill -9 of a cascading replica's upstream",
                                (arena, random) ->
                                        kill(
                                                arena,
                                                List.of(
                                                        arena.upstream(
                                                                ArenaQueries.replica(
                                                                        arena, random)))))
                        .unless(ArenaQueries::noReplicas),
                CompositeNemesis.of(
                                FAMILY,
                                "all",
                                "kill -9 of all nodes at once",
                                (arena, _) -> kill(arena, ArenaQueries.running(arena)))
                        .taking(nodes -> nodes));
    }

    static Fault kill(Arena arena, List<Integer> victims) throws IOException {
        var term = ArenaQueries.term(arena);
        for (var node : victims) {
            arena.kill(node);
        }
        // Checks now, before anything can restart the nodes.
        var gone = victims.stream().filter(node -> !arena.isRunning(node)).toList();
        return new CompositeFault(
                victims,
                "kill -9 of " + ArenaQueries.names(victims),
                () -> {
                    for (var node : victims) {
                        arena.start(node);
                    }
                    return new Fault.Evidence(
                            gone.equals(victims),
                            "process gone of %s, %s"
                                    .formatted(
                                            ArenaQueries.names(gone),
                                            ArenaQueries.terms(term, arena)));
                });
    }
}
