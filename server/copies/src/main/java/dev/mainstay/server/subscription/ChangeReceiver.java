package dev.mainstay.server.subscription;

import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.memory.SqlThreads;
import dev.mainstay.sql.session.statistics.SubscriptionStatus;
import dev.mainstay.sql.session.subscription.SubscriptionSession;
import java.nio.ByteBuffer;
import java.sql.SQLException;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.postgresql.copy.CopyDual;

/// Reads the replication stream into a bounded queue, on a thread of its own. The thread also sends
/// the status updates, so the publisher hears from us while the worker waits for a lock or a
/// commit.
///
/// It uses pgjdbc's `CopyDual`, and not the `PGReplicationStream` on top of it, which hides the
/// publisher's keepalives. The worker needs them in order with the changes, and a silent publisher
/// is noticed only by their absence. The driver cannot write while it waits to read, so the thread
/// polls.
final class ChangeReceiver implements AutoCloseable {
    static final byte KEEPALIVE = 'k';

    /// The bytes before the message of `pgoutput`: a letter, two LSNs and a time.
    static final int HEADER_BYTES = 25;

    private static final int QUEUE_BYTES = 8 << 20;

    /// What a queued message takes beyond its bytes.
    private static final int OVERHEAD_BYTES = 64;

    private static final long PAUSE_MILLIS_MAX = 20;
    private static final long CONFIRM_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long STATUS_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final long PING_NANOS = TimeUnit.SECONDS.toNanos(2);

    private final CopyDual stream;
    private final SubscriptionStatus status;
    private final long timeoutNanos;
    private final BlockingQueue<byte[]> queue = new LinkedBlockingQueue<>();
    private final Semaphore room = new Semaphore(QUEUE_BYTES);
    private final Thread thread;

    /// Volatile: written by the worker.
    private volatile long confirmedLsn;

    /// Volatile: written by the receiver's thread when it ends.
    private volatile @Nullable SqlException failure;

    // Only for the receiver's thread.
    private long receivedLsn;
    private long reportedLsn;
    private long reportedNanos = System.nanoTime();
    private long heardNanos = System.nanoTime();

    /// Starts the stream at the session's position.
    ///
    /// @param timeoutMillis how long the publisher may be silent; 0 for no limit
    ChangeReceiver(PublisherConnection publisher, SubscriptionSession session, long timeoutMillis) {
        status = session.status();
        confirmedLsn = session.position();
        receivedLsn = session.position();
        timeoutNanos =
                timeoutMillis == 0 ? Long.MAX_VALUE : TimeUnit.MILLISECONDS.toNanos(timeoutMillis);
        publisher.setTimeout(timeoutMillis);
        stream = publisher.startReplication(session.position());
        thread = SqlThreads.unstarted("subscription-receiver", this::run);
    }

    void start() {
        thread.start();
    }

    /// Returns the next message, or null if none comes in time. Once the queue is empty, throws
    /// what has ended the stream.
    byte @Nullable [] poll(long millis) throws InterruptedException {
        var ended = failure;
        var message = queue.poll(ended == null ? millis : 0, TimeUnit.MILLISECONDS);
        if (message != null) {
            room.release(size(message));
        } else if (ended != null && millis > 0) {
            throw ended;
        }
        return message;
    }

    /// Lets the publisher discard everything before an LSN. The LSN must be committed here.
    void confirm(long lsn) {
        confirmedLsn = lsn;
    }

    private static int size(byte[] message) {
        return Math.min(QUEUE_BYTES, message.length + OVERHEAD_BYTES);
    }

    private void run() {
        var what = "could not receive data from WAL stream";
        var ended =
                new SqlException(
                        SqlState.CONNECTION_FAILURE, "data stream from publisher has ended");
        try {
            receiveAll();
        } catch (SQLException e) {
            ended = PublisherConnection.failure(what, e);
        } catch (RuntimeException | Error e) {
            ended = new SqlException(SqlState.CONNECTION_FAILURE, what + ": " + e);
        } catch (InterruptedException _) {
            ended = SubscriptionWorker.stopped();
        } finally {
            failure = ended;
        }
    }

    private void receiveAll() throws SQLException, InterruptedException {
        long pause = 0;
        while (stream.isActive()) {
            var message = stream.readFromCopy(false);
            if (message != null) {
                receive(message);
                pause = 0;
            } else if (System.nanoTime() - heardNanos > timeoutNanos) {
                throw new SQLException(
                        "the publisher is silent for longer than wal_receiver_timeout");
            } else {
                Thread.sleep(pause);
                pause = Math.min(PAUSE_MILLIS_MAX, pause + 1);
            }
            reportIfDue();
        }
    }

    private void receive(byte[] message) throws SQLException, InterruptedException {
        var fields = ByteBuffer.wrap(message);
        boolean isKeepalive = message[0] == KEEPALIVE;
        receivedLsn = Math.max(receivedLsn, fields.getLong(1));
        status.noteMessage(receivedLsn, fields.getLong(isKeepalive ? 9 : 17), isKeepalive);
        do {
            heardNanos = System.nanoTime();
            reportIfDue();
        } while (!room.tryAcquire(size(message), CONFIRM_NANOS, TimeUnit.NANOSECONDS));
        queue.add(message);
        if (isKeepalive && message[17] != 0) {
            // A publisher that shuts down asks again at once, until its last LSN is confirmed.
            Thread.sleep(1);
            report();
        }
    }

    private void reportIfDue() throws SQLException {
        long age = System.nanoTime() - reportedNanos;
        if (age >= (reportedLsn == confirmedLsn ? STATUS_NANOS : CONFIRM_NANOS)) {
            report();
        }
    }

    private void report() throws SQLException {
        if (!stream.isActive()) {
            return;
        }
        reportedLsn = confirmedLsn;
        reportedNanos = System.nanoTime();
        boolean wantsAnswer = reportedNanos - heardNanos > Math.min(PING_NANOS, timeoutNanos / 4);
        var update =
                ByteBuffer.allocate(34)
                        .put((byte) 'r')
                        .putLong(Math.max(receivedLsn, reportedLsn))
                        .putLong(reportedLsn)
                        .putLong(reportedLsn)
                        .putLong(SubscriptionWorker.micros())
                        .put((byte) (wantsAnswer ? 1 : 0));
        stream.writeToCopy(update.array(), 0, update.capacity());
        stream.flushCopy();
    }

    /// Ends the thread. The caller closes the connection.
    @Override
    public void close() {
        thread.interrupt();
    }
}
