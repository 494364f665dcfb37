package dev.mainstay.sql.decode;

import dev.mainstay.sql.change.StoredSlot;
import dev.mainstay.sql.error.Interrupts;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.txn.TransactionManager;
import dev.mainstay.sql.type.Interval;
import dev.mainstay.statemachine.feed.Feed;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/// Streams a logical slot to a client, like PostgreSQL's `walsender.c`: sends the changes and
/// keepalives, and takes the client's feedback. Runs on the session's thread; any thread may call
/// [#status].
public final class WalSender {

    private static final long EPOCH_MILLIS = 946_684_800_000L;

    /// While commits keep coming, they are read and sent in batches this far apart.
    private static final long BATCH_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    /// A client gets a keepalive this often while the sender works without output.
    private static final long BUSY_KEEPALIVE_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final int STATUS_BYTES = 34;

    /// The most commits whose times are kept for the lag columns.
    private static final int LAG_SAMPLES_MAX = 1_024;

    private final TransactionManager transactions;
    private final LogicalDecoder decoder;
    private final SlotFeedback feedback;
    private final CopyBoth stream;
    private final long timeoutNanos;
    private final ArrayDeque<Sample> samples = new ArrayDeque<>();
    private long heardNanos = System.nanoTime();
    private long polledNanos = heardNanos;
    private long sentNanos = heardNanos;
    private boolean awaitsReply;

    /// The highest position that the client was told.
    private long announced;

    /// The LSN of the first message that was sent, or 0.
    private long firstSent;

    /// Volatile, like the next three: written by the session's thread.
    private volatile long sentLsn;

    private volatile boolean hasCaughtUp;
    private volatile @Nullable Reply reply;
    private volatile boolean wantsWakeUp;

    /// The client's last status update, with how long each of its positions took to be reached.
    ///
    /// @param lsns the written, flushed and applied position
    private record Reply(List<Long> lsns, List<Optional<Interval>> lags, long micros) {}

    /// When the changes up to an LSN were sent.
    private record Sample(long lsn, long nanos) {}

    /// @param timeoutMillis `wal_sender_timeout`; 0 for none
    public WalSender(
            TransactionManager transactions,
            StoredSlot slot,
            LogicalDecoder decoder,
            CopyBoth stream,
            long timeoutMillis) {
        this.transactions = transactions;
        this.decoder = decoder;
        this.stream = stream;
        feedback = new SlotFeedback(transactions, slot);
        timeoutNanos = TimeUnit.MILLISECONDS.toNanos(timeoutMillis);
        sentLsn = slot.lsn();
    }

    /// Streams until the client sends CopyDone.
    ///
    /// @param check throws if the session is cancelled or has lost the slot's lock
    public void run(Runnable check) {
        var thread = Thread.currentThread();
        Feed.Listener listener =
                _ -> {
                    if (wantsWakeUp) {
                        LockSupport.unpark(thread);
                    }
                };
        var feed = transactions.store().feed();
        feed.subscribe(listener);
        try {
            while (!stream.isDone()) {
                check.run();
                boolean hasWork = !decoder.isAtEnd() || transactions.store().lsn() > decoder.lsn();
                if (hasWork) {
                    sendBatch();
                }
                if (System.nanoTime() - polledNanos >= POLL_NANOS) {
                    receive();
                }
                stream.flush();
                if (decoder.isAtEnd()) {
                    pause(hasWork);
                }
            }
        } finally {
            feed.unsubscribe(listener);
            feedback.end(firstSent);
        }
    }

    private void pause(boolean hasWorked) {
        wantsWakeUp = !hasWorked;
        if (hasWorked || transactions.store().lsn() <= decoder.lsn()) {
            LockSupport.parkNanos(hasWorked ? BATCH_NANOS : POLL_NANOS);
        }
        wantsWakeUp = false;
    }

    private static long nowMicros() {
        return TimeUnit.MILLISECONDS.toMicros(System.currentTimeMillis() - EPOCH_MILLIS);
    }

    private void sendBatch() {
        var messages = decoder.read(Long.MAX_VALUE, Long.MAX_VALUE);
        long micros = nowMicros();
        for (var message : messages) {
            // Clients take the second LSN as received too, so it must not be the end of the log.
            long lsn = message.isMetadata() ? 0 : message.lsn();
            stream.write(
                    ByteBuffer.allocate(25)
                            .put((byte) 'w')
                            .putLong(lsn)
                            .putLong(lsn)
                            .putLong(micros)
                            .array(),
                    message.parts());
            announced = Math.max(announced, lsn);
        }
        // The client may have asked for a position that this node has not reached.
        sentLsn = Math.min(decoder.lsn(), transactions.store().lsn());
        hasCaughtUp = hasCaughtUp || decoder.isAtEnd();
        if (!messages.isEmpty()) {
            firstSent = firstSent == 0 ? messages.getFirst().lsn() : firstSent;
            sentNanos = System.nanoTime();
            if (samples.size() < LAG_SAMPLES_MAX) {
                samples.add(new Sample(announced, sentNanos));
            }
        }
        if (decoder.isAtEnd()
                ? sentLsn > announced
                : System.nanoTime() - sentNanos > BUSY_KEEPALIVE_NANOS) {
            sendKeepalive(false);
        }
    }

    /// Tells the client that it has all transactions up to `sentLsn`.
    private void sendKeepalive(boolean wantsReply) {
        stream.write(
                ByteBuffer.allocate(18)
                        .put((byte) 'k')
                        .putLong(sentLsn)
                        .putLong(nowMicros())
                        .put((byte) (wantsReply ? 1 : 0))
                        .array(),
                List.of());
        announced = Math.max(announced, sentLsn);
        sentNanos = System.nanoTime();
    }

    private void receive() {
        for (var message = stream.poll(); message != null; message = stream.poll()) {
            Interrupts.check();
            heardNanos = System.nanoTime();
            awaitsReply = false;
            int type = message.length == 0 ? 0 : message[0];
            if (type == 'r' && message.length >= STATUS_BYTES) {
                takeStatus(ByteBuffer.wrap(message).position(1));
            } else if (type != 'h') {
                // Hot standby feedback, 'h', means nothing for a logical slot.
                throw SqlErrors.protocolViolation(
                        type == 'r'
                                ? "insufficient data left in message"
                                : "unexpected message type \"%c\""
                                        .formatted((char) Math.max('?', type)));
            }
        }
        polledNanos = System.nanoTime();
        long silent = polledNanos - heardNanos;
        if (timeoutNanos > 0 && !stream.isDone() && silent > timeoutNanos / 2) {
            if (!awaitsReply) {
                awaitsReply = true;
                // The client gets half of the timeout to answer, also if this thread was held up.
                heardNanos = polledNanos - timeoutNanos / 2;
                sendKeepalive(true);
            } else if (silent > timeoutNanos) {
                throw new UncheckedIOException(
                        new IOException(
                                "terminating walsender process due to replication timeout"));
            }
        }
        feedback.storeIfDue(decoder.lastWriteLsn());
    }

    private void takeStatus(ByteBuffer status) {
        var lsns = List.of(status.getLong(), status.getLong(), status.getLong());
        var lags = lsns.stream().map(this::lag).toList();
        samples.removeIf(sample -> sample.lsn <= lsns.get(1));
        reply = new Reply(lsns, lags, status.getLong());
        feedback.confirm(Math.min(lsns.get(1), transactions.store().lsn()));
        if (status.get() != 0) {
            sendKeepalive(false);
        }
    }

    /// Returns the time since the newest batch at or below an LSN was sent, unless that batch was
    /// flushed before.
    private Optional<Interval> lag(long lsn) {
        return samples.reversed().stream()
                .filter(sample -> sample.lsn <= lsn)
                .findFirst()
                .map(sample ->
                        new Interval(
                                0,
                                0,
                                TimeUnit.NANOSECONDS.toMicros(System.nanoTime() - sample.nanos)));
    }

    /// Returns the stream's columns of `pg_stat_replication`.
    public Map<String, Object> status() {
        var row = new HashMap<String, Object>();
        row.put("state", hasCaughtUp ? "streaming" : "catchup");
        row.put("sent_lsn", sentLsn);
        var last = reply;
        if (last != null) {
            row.put("reply_time", last.micros);
            var names = List.of("write", "flush", "replay");
            for (int i = 0; i < names.size(); i++) {
                var name = names.get(i);
                if (last.lsns.get(i) != 0) {
                    row.put(name + "_lsn", last.lsns.get(i));
                }
                last.lags.get(i).ifPresent(lag -> row.put(name + "_lag", lag));
            }
        }
        return row;
    }
}
