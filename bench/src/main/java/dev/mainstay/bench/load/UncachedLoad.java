package dev.mainstay.bench.load;

import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;

/// Clients that update random rows of a table as fast as they can, and follow the leader. The table
/// exceeds the servers' caches, and a delay of each read stands in for a cloud disk.
final class UncachedLoad implements AutoCloseable {

    private static final int CLIENTS = 32;
    private static final int BATCH_ROWS = 50_000;
    private static final Duration READ = Duration.ofMillis(1);
    private static final Duration RECONNECT = Duration.ofSeconds(1);
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    private final HaCluster cluster;
    private final int rows;
    private final LongAdder updates = new LongAdder();

    /// Written by the thread that closes the load.
    private volatile boolean isClosed;

    UncachedLoad(HaCluster cluster, int rows) {
        this.cluster = cluster;
        this.rows = rows;
    }

    /// Creates the table, with rows as wide as pgbench's accounts.
    static void createTable(HaCluster cluster, int rows) throws SQLException {
        try (var connection = DriverManager.getConnection(cluster.url(_ -> true, TIMEOUT));
                var statement = connection.createStatement()) {
            statement.execute("create table uncached (id int primary key, n int, filler char(88))");
            for (int first = 0; first < rows; first += BATCH_ROWS) {
                statement.execute(
                        "insert into uncached select i, 0, '' from generate_series(%d, %d) i"
                                .formatted(first, Math.min(first + BATCH_ROWS, rows) - 1));
            }
        }
    }

    /// Starts the clients, and lets them run for one period with fast reads and for one with slow
    /// reads. Returns the updates a second of the second period, while the load goes on.
    double rampUp(Duration period) throws InterruptedException {
        for (int client = 0; client < CLIENTS; client++) {
            Thread.ofPlatform().daemon().name("load").start(this::update);
        }
        Thread.sleep(period);
        cluster.disks().forEach(disk -> disk.delayReads(READ));
        updates.reset();
        Thread.sleep(period);
        return updates.doubleValue() / period.toSeconds();
    }

    private void update() {
        while (!isClosed) {
            try (var connection = DriverManager.getConnection(cluster.url(_ -> true, TIMEOUT));
                    var update =
                            connection.prepareStatement(
                                    "update uncached set n = n + 1 where id = ?")) {
                while (!isClosed) {
                    update.setInt(1, ThreadLocalRandom.current().nextInt(rows));
                    update.executeUpdate();
                    updates.increment();
                }
            } catch (SQLException e) {
                LockSupport.parkNanos(RECONNECT.toNanos());
            }
        }
    }

    @Override
    public void close() {
        isClosed = true;
        cluster.disks().forEach(disk -> disk.delayReads(Duration.ZERO));
    }
}
