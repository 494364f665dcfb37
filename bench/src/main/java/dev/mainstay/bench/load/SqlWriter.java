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

    /// Volatile, because the thread that changes the leader replaces it.
    private volatile WritePause pause = new WritePause();

    /// @param url a URL with all hosts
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

    /// Counts the acknowledged rows that are not stored, and the stored rows that were never sent.
    final long countWrongRows(BitSet stored) {
        return acknowledged.stream().filter(row -> !stored.get(row)).count()
                + stored.stream().filter(row -> row >= count).count();
    }

    /// Starts measuring a pause, just before the leader changes.
    final WritePause beginPause() {
        var begun = new WritePause();
        pause = begun;
        return begun;
    }

    /// A writer with one JDBC connection, which it reopens after any error.
    static final class Jdbc extends SqlWriter {

        /// Counts the errors on connections that stayed open, by SQLSTATE and message.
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
                    // Reconnects to the next host, or to the same host once it has a leader.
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

    /// A writer that runs a new `psql` for each row, to test libpq's multi-host handling.
    static final class Psql extends SqlWriter {

        /// The pause between rows, since each row costs a process and a connection.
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
