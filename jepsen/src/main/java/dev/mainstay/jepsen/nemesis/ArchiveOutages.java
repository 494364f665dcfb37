package dev.mainstay.jepsen.nemesis;

import dev.mainstay.jepsen.cluster.ArchiveFolder;
import dev.mainstay.jepsen.cluster.NodeSql;
import dev.mainstay.support.Deadline;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/// The nemesis that takes the archive away from all nodes.
///
/// An outage also ends by itself. The nodes keep the log that the archive lacks, so an overlapping
/// [LeftBehind] would otherwise wait for its purge for ever.
final class ArchiveOutages {

    private static final String FAMILY = "archive";
    // The time limit for evidence. Only a leader with a majority counts a failure.
    private static final Duration FIRST_FAILURE = Duration.ofSeconds(60);
    private static final Duration LOOK_EVERY = Duration.ofMillis(500);
    private static final long LASTS_MILLIS_MAX = 8_000;

    private ArchiveOutages() {}

    static List<Nemesis> all() {
        return List.of(
                CompositeNemesis.of(
                                FAMILY,
                                "outage",
                                "the archive's folder is gone for all nodes",
                                (arena, _) -> begin(arena))
                        .on(FAMILY)
                        .taking(_ -> 0)
                        .unless(ArchiveOutages::obstacle));
    }

    private static Optional<String> obstacle(Arena arena) {
        return arena.archive().isPresent()
                ? Optional.empty()
                : Optional.of("needs the workload archive");
    }

    private static Fault begin(Arena arena) throws IOException {
        var archive = arena.archive().orElseThrow();
        var before = failures(arena);
        archive.setAvailable(false);
        var meanwhile = BackgroundFault.start(stop -> last(arena, archive, before, stop));
        return new CompositeFault(
                List.of(),
                "the archive is gone",
                () -> {
                    long after = meanwhile.end(FIRST_FAILURE.multipliedBy(2));
                    return new Fault.Evidence(
                            after > before, "failed_count %d -> %d".formatted(before, after));
                });
    }

    /// Keeps the archive away until the cluster has noticed it, and returns the failures by then.
    private static long last(
            Arena arena, ArchiveFolder archive, long before, BackgroundFault.Stop stop)
            throws IOException, InterruptedException {
        try {
            var deadline = Deadline.in(FIRST_FAILURE);
            var seen = before;
            while (seen <= before && deadline.sleep(LOOK_EVERY)) {
                seen = failures(arena);
            }
            stop.await(LASTS_MILLIS_MAX);
            return seen;
        } finally {
            archive.setAvailable(true);
        }
    }

    /// Returns the highest count of the archiver's failures that a voter knows.
    private static long failures(Arena arena) {
        return ArenaQueries.voters(arena, ArenaQueries.awake(arena)).stream()
                .map(node ->
                        NodeSql.value(
                                arena.endpoint(node), "select failed_count from pg_stat_archiver"))
                .flatMap(Optional::stream)
                .mapToLong(Long::parseLong)
                .max()
                .orElse(0);
    }
}
