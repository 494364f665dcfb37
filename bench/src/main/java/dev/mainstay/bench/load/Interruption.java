package dev.mainstay.bench.load;

import dev.mainstay.jepsen.cluster.Await;
import dev.mainstay.jepsen.cluster.MainstayCluster;
import java.io.IOException;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicIntegerArray;

/// How the leader stops leading.
enum Interruption {
    /// `kill -9`.
    KILL("kills", true),
    /// SIGTERM, as `systemctl stop` sends it.
    STOP("stops", true),
    /// `SELECT ha.switchover()` on another node.
    SWITCHOVER("switchovers", false);

    private static final Duration END = Duration.ofSeconds(60);

    /// The command-line option that sets the number of these interruptions.
    final String option;

    final boolean endsNode;

    Interruption(String option, boolean endsNode) {
        this.option = option;
        this.endsNode = endsNode;
    }

    /// Interrupts the leader, and returns when that is complete. For [#STOP], it waits until the
    /// node has exited.
    void strike(MainstayCluster cluster, int leader) throws IOException, SQLException {
        switch (this) {
            case KILL -> cluster.kill(leader);
            case STOP -> {
                var process = cluster.process(leader);
                process.terminate();
                Await.until("the node ends", END, () -> !process.isAlive());
                cluster.kill(leader);
            }
            case SWITCHOVER -> switchOver(cluster.sqlPort((leader + 1) % cluster.size()));
        }
    }

    private static void switchOver(int port) throws SQLException {
        var url = "jdbc:postgresql://127.0.0.1:%d/postgres?user=postgres".formatted(port);
        try (var connection = DriverManager.getConnection(url);
                var statement = connection.createStatement()) {
            statement.execute("select ha.switchover()");
        }
    }

    /// Tracks which nodes are up. The caller must mark a node as down before ending it.
    /// Thread-safe.
    static final class Lives {

        /// Odd while the node is down.
        private final AtomicIntegerArray changes;

        Lives(int nodes) {
            changes = new AtomicIntegerArray(nodes);
        }

        void change(int node) {
            changes.incrementAndGet(node);
        }

        /// Returns the node's current generation, to pass to [#hasLivedSince].
        int of(int node) {
            return changes.get(node);
        }

        boolean hasLivedSince(int node, int life) {
            return life % 2 == 0 && changes.get(node) == life;
        }
    }
}
