package dev.mainstay.jepsen.movein;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.LockSupport;

/// An application that lists the source and the nodes, and writes to whichever takes writes. It
/// inserts rows into the table `probe` until it is interrupted.
final class ProbingClient implements Runnable {
    private static final long PAUSE_NANOS = 20_000_000;

    interface Connector {
        Connection connect() throws SQLException;
    }

    private final Connector connector;

    final List<String> acknowledged = new CopyOnWriteArrayList<>();

    /// Read after the thread has ended.
    long gapMax;

    ProbingClient(Connector connector) {
        this.connector = connector;
    }

    @Override
    public void run() {
        long last = System.nanoTime();
        while (!Thread.currentThread().isInterrupted()) {
            try (var session = connector.connect()) {
                while (!Thread.currentThread().isInterrupted()) {
                    acknowledged.addAll(
                            MoveServers.query(
                                    session, "INSERT INTO probe DEFAULT VALUES RETURNING id"));
                    gapMax = Math.max(gapMax, System.nanoTime() - last);
                    last = System.nanoTime();
                    LockSupport.parkNanos(PAUSE_NANOS);
                }
            } catch (SQLException _) {
                LockSupport.parkNanos(PAUSE_NANOS);
            }
        }
    }
}
