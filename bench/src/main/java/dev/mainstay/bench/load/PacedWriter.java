package dev.mainstay.bench.load;

import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;

/// A thread that inserts rows at a steady rate over one JDBC connection, which it reopens after any
/// error. It records when each commit was acknowledged.
final class PacedWriter implements AutoCloseable {

    static final Duration PERIOD = Duration.ofMillis(50);
    static final Duration RETRY = Duration.ofMillis(200);

    /// An acknowledged insert. The times are those of [System#nanoTime].
    record Commit(int row, long sentAt, long acknowledgedAt) {}

    private final String url;
    private final AtomicInteger nextRow;
    private final Queue<Commit> commits = new ConcurrentLinkedQueue<>();

    /// Written by the thread that closes the writer.
    private volatile boolean isClosed;

    private PacedWriter(String url, AtomicInteger nextRow) {
        this.url = url;
        this.nextRow = nextRow;
    }

    /// @param nextRow numbers the attempts of all writers of the table
    static PacedWriter start(String url, AtomicInteger nextRow) {
        var writer = new PacedWriter(url, nextRow);
        Thread.ofPlatform().daemon().name("writer").start(writer::run);
        return writer;
    }

    private void run() {
        while (!isClosed) {
            try (var connection = DriverManager.getConnection(url);
                    var insert = connection.prepareStatement("insert into written values (?)")) {
                while (!isClosed) {
                    int row = nextRow.getAndIncrement();
                    long sentAt = System.nanoTime();
                    insert.setInt(1, row);
                    insert.executeUpdate();
                    commits.add(new Commit(row, sentAt, System.nanoTime()));
                    LockSupport.parkNanos(sentAt + PERIOD.toNanos() - System.nanoTime());
                }
            } catch (SQLException e) {
                LockSupport.parkNanos(RETRY.toNanos());
            }
        }
    }

    /// Returns the commits so far, the oldest first.
    List<Commit> commits() {
        return List.copyOf(commits);
    }

    boolean hasCommittedSince(long nanos) {
        return commits.stream().anyMatch(commit -> commit.sentAt() - nanos > 0);
    }

    /// Lets the thread end after its current attempt.
    @Override
    public void close() {
        isClosed = true;
    }
}
