package dev.mainstay.bench.load;

import dev.mainstay.jepsen.cluster.ExternalCommand;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;

/// Inserts rows, one after the other, and remembers which of them were acknowledged.
abstract sealed class SqlWriter implements Runnable {

    private static final long PAUSE_NANOS = 1_000_000;

    final int number;
    final String url;
    final BitSet acknowledged = new BitSet();
    int count;

    private final AtomicBoolean stop;

    /// Volatile: begun by whoever changes the leader.
    private volatile WritePause pause = new WritePause();

    /// @param url with all hosts
    SqlWriter(int number, String url, AtomicBoolean stop) {
        this.number = number;
        this.url = url;
        this.stop = stop;
    }

    final boolean goesOn() {
        return !stop.get();
    }

    final void acknowledged(int row, long startedAt) {
        acknowledged.set(row);
        pause.acknowledged(startedAt, System.nanoTime());
    }

    /// The leader changes now.
    final WritePause beginPause() {
        var begun = new WritePause();
        pause = begun;
        return begun;
    }

    /// A program with one connection, which it opens again after any error.
    static final class Jdbc extends SqlWriter {

        /// By SQLSTATE, what was said on connections that lived on.
        private final Map<String, Long> refusals;

        Jdbc(int number, String url, AtomicBoolean stop, Map<String, Long> refusals) {
            super(number, url, stop);
            this.refusals = refusals;
        }

        @Override
        public void run() {
            while (goesOn()) {
                try (var connection = DriverManager.getConnection(url)) {
                    write(connection);
                } catch (SQLException e) {
                    // The next host, or the same one once it has a leader.
                    LockSupport.parkNanos(PAUSE_NANOS);
                }
            }
        }

        private void write(Connection connection) throws SQLException {
            try (var insert = connection.prepareStatement("insert into written values (?, ?)")) {
                while (goesOn()) {
                    int mine = count++;
                    long startedAt = System.nanoTime();
                    insert.setInt(1, number);
                    insert.setInt(2, mine);
                    insert.executeUpdate();
                    acknowledged(mine, startedAt);
                }
            } catch (SQLException e) {
                if (!connection.isClosed()) {
                    refusals.merge(e.getSQLState() + " " + e.getMessage(), 1L, Long::sum);
                }
                throw e;
            }
        }
    }

    /// A new `psql` for each row: what libpq does with several hosts.
    static final class Psql extends SqlWriter {

        /// Each one is a process and a connection.
        private static final long REST_NANOS = 50_000_000;

        private static final Duration PATIENCE = Duration.ofSeconds(30);

        Psql(int number, String url, AtomicBoolean stop) {
            super(number, url, stop);
        }

        static boolean isInstalled() throws IOException {
            return ExternalCommand.run(List.of("sh", "-c", "command -v psql"), PATIENCE)
                    .succeeded();
        }

        @Override
        public void run() {
            try {
                while (goesOn()) {
                    int mine = count++;
                    long startedAt = System.nanoTime();
                    var insert = "insert into written values (%d, %d)".formatted(number, mine);
                    var line = List.of("psql", "-Xqd", url, "-c", insert);
                    if (ExternalCommand.run(line, PATIENCE).succeeded()) {
                        acknowledged(mine, startedAt);
                    }
                    LockSupport.parkNanos(REST_NANOS);
                }
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }
}
