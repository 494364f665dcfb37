package dev.mainstay.bench.load;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;

/// Inserts rows over one connection until that fails, and remembers when each was acknowledged.
final class AsyncWriter implements Runnable {

    /// @param id as `ha.lost_commits` and the table show it
    record Row(long id, long begunNanos, long acknowledgedNanos) {}

    /// Must be read only after the thread has ended.
    final List<Row> acknowledged = new ArrayList<>();

    private final Connection connection;
    final long firstId;

    AsyncWriter(Connection connection, long firstId) {
        this.connection = connection;
        this.firstId = firstId;
    }

    /// Inserts one row, and returns the latency in nanoseconds.
    long insert() throws SQLException {
        try (var insert = connection.prepareStatement("insert into written values (?)")) {
            long id = firstId + acknowledged.size();
            insert.setLong(1, id);
            long begun = System.nanoTime();
            insert.executeUpdate();
            acknowledged.add(new Row(id, begun, System.nanoTime()));
            return acknowledged.getLast().acknowledgedNanos() - begun;
        }
    }

    @Override
    public void run() {
        try (connection) {
            while (true) {
                insert();
            }
        } catch (SQLException _) {
            // The leader was killed.
        }
    }
}
