package dev.mainstay.jepsen.nemesis;

import dev.mainstay.jepsen.cluster.KeyValues;
import dev.mainstay.jepsen.cluster.NodeStatus;
import dev.mainstay.support.Deadline;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The nemesis that keeps a follower down until the other nodes have purged the entries that it
/// lacks, so that it must catch up from a checkpoint. Needs an arena whose nodes purge often.
final class LeftBehind {

    // The time limit for the purge, which takes a thousand entries, each slow over lossy links.
    private static final Duration PURGE = Duration.ofMinutes(10);
    // The time limit for installing a checkpoint of tens of megabytes, at a megabyte a second over
    // slow links.
    private static final Duration INSTALL = Duration.ofMinutes(10);
    private static final Duration PUT = Duration.ofSeconds(2);
    private static final Duration STANDING = Duration.ofSeconds(10);
    // The dead node may hold entries that nobody had applied yet.
    private static final int UNCOMMITTED_MAX = 20;
    private static final String INSTALLED = "adopted a checkpoint";
    private static final String COPIED = "takes a copy of the data";
    private static final Pattern SEGMENT = Pattern.compile("log_(?:inprogress_)?(\\d+)(?:-\\d+)?");
    // The writes are small, because a purge depends on the number of entries, and every written
    // byte stays in the history and enlarges the checkpoint.
    private static final int KEYS = 20;
    private static final String VALUE = "v".repeat(1_000);
    private static final int LOOK_AFTER_PUTS = 10;

    private LeftBehind() {}

    static List<Nemesis> all() {
        return List.of(
                CompositeNemesis.of(
                                "left-behind",
                                "install",
                                "a follower is away until only a checkpoint brings it back",
                                (arena, random) ->
                                        begin(
                                                arena,
                                                ArenaQueries.votingFollower(arena, random),
                                                INSTALLED))
                        .taking(CompositeNemesis::minority),
                CompositeNemesis.of(
                                "left-behind",
                                "replica",
                                "a cascading replica is away until only a copy brings it back",
                                // The first replica follows only voters, whose logs this fault can
                                // see.
                                (arena, _) -> begin(arena, arena.voters(), COPIED))
                        .taking(CompositeNemesis::minority)
                        .unless(ArenaQueries::noReplicas));
    }

    /// @param words what the node logs when it has to fetch the whole state
    private static Fault begin(Arena arena, int node, String words)
            throws IOException, InterruptedException {
        arena.kill(node);
        // Reads the index after the kill, because under load the node advances by thousands of
        // entries meanwhile.
        var last = lastIndex(arena) + UNCOMMITTED_MAX;
        var installs = installs(arena, node, words);
        var meanwhile = BackgroundFault.start(_ -> push(arena, node, last));
        return new CompositeFault(
                List.of(node),
                "n%d is held back, before log index %d".formatted(node, last),
                () -> {
                    var first = meanwhile.end(PURGE.plusSeconds(10));
                    arena.start(node);
                    var isInstalled =
                            ArenaQueries.await(
                                    INSTALL, () -> installs(arena, node, words) > installs);
                    return new Fault.Evidence(
                            isInstalled,
                            "logs begin at %d, %s"
                                    .formatted(
                                            first,
                                            isInstalled
                                                    ? "the journal says: " + words
                                                    : "no checkpoint was adopted"));
                });
    }

    /// Kills a node, and returns when only a checkpoint can bring it back.
    static void killAndPurge(Arena arena, int node) throws IOException, InterruptedException {
        arena.kill(node);
        var _ = push(arena, node, lastIndex(arena) + UNCOMMITTED_MAX);
    }

    /// Returns the highest index that a running node has applied.
    private static long lastIndex(Arena arena) throws IOException, InterruptedException {
        var found = new AtomicLong();
        var isKnown =
                ArenaQueries.await(
                        STANDING,
                        () -> {
                            ArenaQueries.running(arena).stream()
                                    .flatMap(node -> ArenaQueries.standing(arena, node).stream())
                                    .mapToLong(NodeStatus::appliedIndex)
                                    .forEach(index -> found.accumulateAndGet(index, Math::max));
                            return found.get() > 0;
                        });
        if (!isKnown) {
            throw new IOException("no node says how far it is");
        }
        return found.get();
    }

    /// Writes until every running voter has purged the entries that `away` needs after `last`.
    /// Returns the first index of their logs.
    private static long push(Arena arena, int away, long last) throws IOException {
        var deadline = Deadline.in(PURGE);
        while (firstIndex(arena, away) <= last + 1) {
            if (deadline.hasPassed()) {
                throw new IOException(
                        "the log is not purged: it begins at %d"
                                .formatted(firstIndex(arena, away)));
            }
            int target =
                    arena.leader()
                            .filter(leader -> leader != away)
                            .orElse(ArenaQueries.running(arena).getFirst());
            try (var values = new KeyValues(arena.endpoint(target), PUT)) {
                for (var i = 0; i < LOOK_AFTER_PUTS; i++) {
                    values.put("left-behind/" + i % KEYS, VALUE);
                }
            } catch (StatusRuntimeException e) {
                // Other faults may be under way.
                pause();
            }
        }
        return firstIndex(arena, away);
    }

    private static void pause() throws IOException {
        try {
            Thread.sleep(100);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted while writing", e);
        }
    }

    /// Returns the lowest log index on any running voter other than `away`.
    private static long firstIndex(Arena arena, int away) {
        return ArenaQueries.voters(arena, ArenaQueries.running(arena)).stream()
                .filter(node -> node != away)
                .mapToLong(node -> firstIndex(arena.directory(node)))
                .min()
                .orElse(-1);
    }

    private static long firstIndex(Path directory) {
        try (var files = Files.walk(directory)) {
            return files.map(Path::getFileName)
                    .map(name -> SEGMENT.matcher(name.toString()))
                    .filter(Matcher::matches)
                    .mapToLong(name -> Long.parseLong(name.group(1)))
                    .min()
                    .orElse(-1);
        } catch (IOException | UncheckedIOException e) {
            return -1; // A file went while we looked.
        }
    }

    private static long installs(Arena arena, int node, String words) {
        try (var lines = Files.lines(arena.journal(node))) {
            return lines.filter(line -> line.contains(words)).count();
        } catch (IOException | UncheckedIOException e) {
            return 0;
        }
    }
}
