package dev.mainstay.jepsen.nemesis;

import dev.mainstay.jepsen.cluster.NodeSql;
import dev.mainstay.support.CrashPoint;
import dev.mainstay.support.Deadline;
import java.io.IOException;
import java.nio.file.Files;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.StringJoiner;
import java.util.random.RandomGenerator;

/// The nemeses that end a node at each [CrashPoint] of one piece of work, in their order. Half of
/// the time the node also loses what it had not synced. Healing starts the node a last time.
final class CrashPointFaults {

    static final String FAMILY = "crash-point";

    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final Duration RETRY = Duration.ofSeconds(3);

    private static final String CREATE =
            "drop table if exists torture_crash_point;"
                    + " create table torture_crash_point (id int primary key, filler text);";

    /// Only a run of more than a megabyte is sure to get a log entry of its own, and so a file.
    private static final String WIDE_ROWS =
            "insert into torture_crash_point"
                    + " select i, repeat('x', 600) from generate_series(1, 2000) i";

    /// So many keys commit as intents, and take three folds.
    private static final String MANY_ROWS =
            "insert into torture_crash_point select generate_series(1, 6000)";

    private CrashPointFaults() {}

    static List<Nemesis> all() {
        return List.of(
                of(
                        "adopt",
                        List.of(),
                        CrashPoint.CHECKPOINT_PARTLY_FETCHED,
                        CrashPoint.CHECKPOINT_ANNOUNCED,
                        CrashPoint.CHECKPOINT_MOVED,
                        CrashPoint.CHECKPOINT_SWITCHED),
                of("install", List.of(), CrashPoint.CHECKPOINT_OPENED),
                of(
                        "ingest",
                        List.of("begin;" + CREATE + WIDE_ROWS + "; commit"),
                        CrashPoint.INGEST_ANNOUNCED,
                        CrashPoint.INGEST_ADDED,
                        CrashPoint.INGEST_UNDONE),
                of(
                        "fold",
                        List.of(CREATE, MANY_ROWS),
                        CrashPoint.FOLD_DUE,
                        CrashPoint.FOLD_PARTLY_DONE));
    }

    /// @param statements what leads to the points; empty if the node must need a checkpoint
    private static Nemesis of(String kind, List<String> statements, CrashPoint... points) {
        var labels = Arrays.stream(points).map(CrashPoint::label).toList();
        return CompositeNemesis.of(
                        FAMILY,
                        kind,
                        "(heavy) a node ends at " + String.join(", ", labels),
                        (arena, random) -> begin(arena, random, statements, List.of(points)))
                .taking(CompositeNemesis::minority);
    }

    private static Fault begin(
            Arena arena, RandomGenerator random, List<String> statements, List<CrashPoint> points)
            throws IOException, InterruptedException {
        boolean isReplica = arena.voters() < arena.size() && random.nextInt(3) == 0;
        int node = isReplica ? arena.voters() : ArenaQueries.leaderOrFollower(arena, random);
        if (statements.isEmpty()) {
            LeftBehind.killAndPurge(arena, node);
        }
        var trace = new StringJoiner(", ", "ended at ", "");
        for (var point : points) {
            // Only a Raft member announces a checkpoint.
            if (isReplica && point == CrashPoint.CHECKPOINT_ANNOUNCED) {
                continue;
            }
            crash(arena, node, point, statements);
            boolean losesPower = random.nextBoolean() && arena.disks().isPresent();
            if (losesPower) {
                arena.disks().orElseThrow().losePower(node);
            }
            trace.add(point.label() + (losesPower ? " with a loss of power" : ""));
        }
        return new CompositeFault(
                List.of(node),
                "n%d ends at crash points".formatted(node),
                () -> {
                    arena.start(node);
                    return new Fault.Evidence(true, trace.toString());
                });
    }

    /// Arms the point, starts the node if it is down, and repeats the statements on another node.
    /// Throws unless the node ends at the point.
    private static void crash(Arena arena, int node, CrashPoint point, List<String> statements)
            throws IOException, InterruptedException {
        var armed = Files.createFile(arena.journal(node).resolveSibling(point.label()));
        try {
            arena.start(node);
            var deadline = Deadline.in(TIMEOUT);
            String error;
            do {
                error = execute(arena.endpoint((node + 1) % arena.voters()), statements);
            } while (!ArenaQueries.await(RETRY, () -> !arena.isRunning(node))
                    && !deadline.hasPassed());
            if (arena.isRunning(node)) {
                throw new IOException(
                        "n%d does not reach %s. %s".formatted(node, point.label(), error));
            }
            if (Files.exists(armed)) {
                throw new IOException("n%d has ended before %s".formatted(node, point.label()));
            }
        } finally {
            Files.deleteIfExists(armed);
        }
    }

    /// Returns the error, which the crash itself may have caused, or else the empty string.
    private static String execute(String endpoint, List<String> statements) {
        try {
            for (var statement : statements) {
                NodeSql.execute(endpoint, TIMEOUT, "set ha.route = leader", statement);
            }
            return "";
        } catch (SQLException e) {
            return e.toString();
        }
    }
}
