package dev.mainstay.jepsen.nemesis;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;

/// The nemeses that make disks slow or full, or make their syncs fail.
final class DiskFaults {

    static final String FAMILY = "disk";
    private static final int DELAY_MIN_MILLIS = 20;
    private static final int DELAY_MAX_MILLIS = 200;
    // The time limit for evidence. A node takes a moment to halt, and an idle node does not sync.
    private static final Duration END = Duration.ofSeconds(20);
    // The time limit for a node to exit. A flush that hit the full disk fails only after finishing
    // its other work.
    private static final Duration LAST_WORDS = Duration.ofSeconds(10);

    private DiskFaults() {}

    static List<Nemesis> all() {
        return List.of(
                CompositeNemesis.of(
                                FAMILY,
                                "slow",
                                "every sync of a node takes longer",
                                DiskFaults::slow)
                        .on(FAMILY)
                        .unless(DiskFaults::obstacle),
                CompositeNemesis.of(
                                FAMILY,
                                "full",
                                "no space left on a node's disk; started again if it ends",
                                DiskFaults::full)
                        .unless(DiskFaults::obstacle),
                CompositeNemesis.of(
                                FAMILY,
                                "sync-error",
                                "syncs of a node fail; it must end itself, and is started again",
                                DiskFaults::failSyncs)
                        .unless(DiskFaults::obstacle));
    }

    static Optional<String> obstacle(Arena arena) {
        return arena.disks().isPresent()
                ? Optional.empty()
                : Optional.of("the disks of these nodes are not in our hands");
    }

    private static Fault slow(Arena arena, RandomGenerator random) throws IOException {
        int node = ArenaQueries.any(ArenaQueries.awake(arena), random);
        var disks = arena.disks().orElseThrow();
        var before = disks.traces(node).slowed();
        var delay = Duration.ofMillis(random.nextInt(DELAY_MIN_MILLIS, DELAY_MAX_MILLIS + 1));
        disks.slow(node, delay);
        return new CompositeFault(
                List.of(node),
                "each sync of n%d takes %d ms longer".formatted(node, delay.toMillis()),
                () -> {
                    // The node may have had nothing to write yet, or be waiting for a leader.
                    var _ = ArenaQueries.await(END, () -> traces(disks, node).slowed() > before);
                    disks.slow(node, Duration.ZERO);
                    var slowed = disks.traces(node).slowed() - before;
                    return new Fault.Evidence(slowed > 0, slowed + " syncs slowed");
                });
    }

    static Disks.Traces traces(Disks disks, int node) {
        try {
            return disks.traces(node);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Fault full(Arena arena, RandomGenerator random) throws IOException {
        return full(arena, ArenaQueries.any(ArenaQueries.awake(arena), random));
    }

    static Fault full(Arena arena, int node) throws IOException {
        var disks = arena.disks().orElseThrow();
        var before = disks.traces(node).refused();
        disks.full(node, true);
        return new CompositeFault(
                List.of(node),
                "the disk of n%d is full".formatted(node),
                () -> {
                    // A node checks its free space several times a second.
                    var _ = ArenaQueries.await(END, () -> traces(disks, node).refused() > before);
                    disks.full(node, false);
                    var refused = disks.traces(node).refused() - before;
                    // A process that has given up takes a moment to end.
                    var hasEnded =
                            refused > 0
                                    && ArenaQueries.await(LAST_WORDS, () -> !arena.isRunning(node));
                    arena.start(node);
                    return new Fault.Evidence(
                            refused > 0,
                            "%d writes and questions for space refused, the node %s"
                                    .formatted(refused, hasEnded ? "ended itself" : "ran on"));
                });
    }

    private static Fault failSyncs(Arena arena, RandomGenerator random) throws IOException {
        return failSyncs(arena, ArenaQueries.any(ArenaQueries.awake(arena), random));
    }

    static Fault failSyncs(Arena arena, int node) throws IOException {
        var disks = arena.disks().orElseThrow();
        var before = disks.traces(node).failed();
        disks.failSyncs(node, true);
        return new CompositeFault(
                List.of(node),
                "syncs of n%d fail".formatted(node),
                () -> {
                    var hasEnded = ArenaQueries.await(END, () -> !arena.isRunning(node));
                    disks.failSyncs(node, false);
                    var failed = disks.traces(node).failed() - before;
                    var lastWord = lastLine(arena, node);
                    arena.start(node);
                    return new Fault.Evidence(
                            hasEnded && failed > 0,
                            "%d syncs failed, %s"
                                    .formatted(
                                            failed,
                                            hasEnded
                                                    ? "the node ended itself: " + lastWord
                                                    : "and the node ran on"));
                });
    }

    private static String lastLine(Arena arena, int node) {
        try (var lines = Files.lines(arena.journal(node))) {
            return lines.filter(line -> !line.isBlank()).reduce("", (_, line) -> line);
        } catch (IOException | UncheckedIOException e) {
            return "(no journal)";
        }
    }
}
