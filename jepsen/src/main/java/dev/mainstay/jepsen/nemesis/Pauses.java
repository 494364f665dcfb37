package dev.mainstay.jepsen.nemesis;

import dev.mainstay.jepsen.cluster.NodeProcess;
import java.io.IOException;
import java.time.Duration;
import java.util.List;

/// Pauses nodes with SIGSTOP until SIGCONT heals them, like a long garbage collection or a frozen
/// machine. The node resumes with its outdated beliefs.
final class Pauses {

    private static final String FAMILY = "pause";
    private static final Duration STOPPING = Duration.ofSeconds(20);

    private Pauses() {}

    static List<Nemesis> all() {
        return List.of(
                CompositeNemesis.of(
                        FAMILY,
                        "leader",
                        "SIGSTOP of the leader",
                        (arena, _) -> pause(arena, ArenaQueries.leader(arena))),
                CompositeNemesis.of(
                        FAMILY,
                        "follower",
                        "SIGSTOP of a follower",
                        (arena, random) -> pause(arena, ArenaQueries.follower(arena, random))),
                CompositeNemesis.of(
                                FAMILY,
                                "upstream",
                                "SIGSTOP of a cascading replica's upstream",
                                (arena, random) ->
                                        pause(
                                                arena,
                                                arena.upstream(
                                                        ArenaQueries.replica(arena, random))))
                        .unless(ArenaQueries::noReplicas));
    }

    private static Fault pause(Arena arena, int node) throws IOException, InterruptedException {
        var term = ArenaQueries.term(arena);
        var process = arena.process(node);
        process.pause();
        var since = System.nanoTime();
        var isStopped = ArenaQueries.await(STOPPING, process::isPaused);
        return new CompositeFault(
                List.of(node),
                "SIGSTOP of n" + node,
                () -> {
                    var isStoppedStill = process.isPaused();
                    resume(process);
                    return new Fault.Evidence(
                            isStopped,
                            "state T of process %d for %d ms%s, %s"
                                    .formatted(
                                            process.pid(),
                                            Duration.ofNanos(System.nanoTime() - since).toMillis(),
                                            isStoppedStill ? "" : " (ended by others)",
                                            ArenaQueries.terms(term, arena)));
                });
    }

    private static void resume(NodeProcess process) throws IOException {
        if (process.isAlive()) {
            process.resume();
        }
    }
}
