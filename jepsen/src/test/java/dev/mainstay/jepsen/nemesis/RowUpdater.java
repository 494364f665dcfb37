package dev.mainstay.jepsen.nemesis;

import dev.mainstay.jepsen.cluster.Await;
import dev.mainstay.jepsen.cluster.NodeSql;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;

/// A client that stays on one node, and updates the only row of the table `contended` until it is
/// closed. It connects again after an error.
final class RowUpdater implements AutoCloseable {

    private static final Duration PAUSE = Duration.ofMillis(50);
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    private final Arena arena;
    private final int node;
    private final AtomicInteger commits = new AtomicInteger();
    private final AtomicReference<String> lastError = new AtomicReference<>("none");
    private final Thread thread;

    RowUpdater(Arena arena, int node) {
        this.arena = arena;
        this.node = node;
        thread = Thread.ofVirtual().start(this::run);
    }

    /// Opens a session that writes through the node.
    static Connection connect(Arena arena, int node) throws SQLException {
        return DriverManager.getConnection(
                "jdbc:postgresql://"
                        + NodeSql.address(arena.endpoint(node))
                        + "/postgres?user=postgres&socketTimeout=120&options=-c%20ha.route%3Dleader");
    }

    private void run() {
        try {
            while (true) {
                updateUntilError();
                Thread.sleep(PAUSE);
            }
        } catch (InterruptedException _) {
            // The client was closed.
        }
    }

    private void updateUntilError() throws InterruptedException {
        try (var connection = connect(arena, node);
                var statement = connection.createStatement()) {
            while (true) {
                statement.execute("update contended set n = default");
                commits.incrementAndGet();
                Thread.sleep(PAUSE);
            }
        } catch (SQLException e) {
            lastError.set(e.toString());
        }
    }

    void awaitCommits(int more) {
        int before = commits.get();
        Await.until(
                "the client of n%d commits %d times".formatted(node, more),
                PATIENCE,
                () -> commits.get() - before >= more,
                () ->
                        "%d commits, last error: %s%n%s"
                                .formatted(
                                        commits.get() - before,
                                        lastError.get(),
                                        Load.journals(arena)));
    }

    @Override
    public void close() {
        thread.interrupt();
        Await.until("the client ends", PATIENCE, () -> !thread.isAlive());
    }
}
