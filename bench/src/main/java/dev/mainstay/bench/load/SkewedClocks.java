package dev.mainstay.bench.load;

import dev.mainstay.jepsen.cluster.Directories;
import dev.mainstay.jepsen.cluster.MainstayCluster;
import dev.mainstay.jepsen.disk.NodeClocks;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;

/// Skews the nodes' wall clocks so that one is slow, one is right and one is fast, and reassigns
/// these roles while the nodes run. Used by one thread.
final class SkewedClocks implements AutoCloseable {

    private static final Duration RECOVERY = Duration.ofSeconds(60);

    /// The SQLSTATE from a node that is still catching up after its start.
    private static final String STARTING = "57P03";

    private final MainstayCluster cluster;
    private final Duration error;
    private final Path folder;
    private final NodeClocks clocks;

    /// Restarts each node with an adjustable clock, unless `error` is zero.
    SkewedClocks(MainstayCluster cluster, Duration error) throws IOException {
        this.cluster = cluster;
        this.error = error;
        folder = Directories.temporary("clocks");
        clocks = NodeClocks.in(folder, cluster.size());
        for (int node = 0; !error.isZero() && node < cluster.size(); node++) {
            cluster.restartWith(node, clocks.environment(node));
            cluster.awaitAllReady(RECOVERY);
        }
    }

    /// Reassigns the offsets randomly, and verifies that each caught-up node sees its offset.
    void move(Random random) throws SQLException {
        if (error.isZero()) {
            return;
        }
        var errors = new ArrayList<>(List.of(error.negated(), Duration.ZERO, error));
        Collections.shuffle(errors, random);
        for (int node = 0; node < cluster.size(); node++) {
            var wanted = errors.get(node % errors.size());
            clocks.shift(node, wanted);
            try {
                check(node, wanted);
            } catch (SQLException e) {
                if (!STARTING.equals(e.getSQLState())) {
                    throw e;
                }
            }
        }
    }

    private void check(int node, Duration wanted) throws SQLException {
        var seen = Duration.between(Instant.now(), timeOf(node));
        if (seen.minus(wanted).abs().compareTo(error.dividedBy(2)) > 0) {
            throw new IllegalStateException(
                    "the clock of node %d is off by %s, not %s".formatted(node, seen, wanted));
        }
    }

    private Instant timeOf(int node) throws SQLException {
        int port = cluster.sqlPort(node);
        var url = "jdbc:postgresql://127.0.0.1:%d/postgres?user=postgres".formatted(port);
        try (var connection = DriverManager.getConnection(url);
                var statement = connection.createStatement();
                var rows = statement.executeQuery("select clock_timestamp()")) {
            rows.next();
            return rows.getObject(1, OffsetDateTime.class).toInstant();
        }
    }

    @Override
    public void close() throws IOException {
        Directories.delete(folder);
    }
}
