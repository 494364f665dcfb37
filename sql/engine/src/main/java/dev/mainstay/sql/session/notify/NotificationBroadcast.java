package dev.mainstay.sql.session.notify;

import dev.mainstay.sql.catalog.CatalogKeys;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.memory.Containment;
import dev.mainstay.statemachine.feed.CompactedException;
import dev.mainstay.statemachine.feed.Feed;
import dev.mainstay.statemachine.feed.FeedCursor;
import dev.mainstay.statemachine.feed.RevisionChanges;
import dev.mainstay.statemachine.tuning.Thresholds;
import dev.mainstay.support.Threads;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/// Delivers notifications to the listeners on all nodes, in commit order. A transaction writes its
/// notifications under [CatalogKeys#messages], and every node finds them in its feed of committed
/// changes. Thread-safe.
public final class NotificationBroadcast implements Feed.Listener, AutoCloseable {

    private static final long BATCH_BYTES = Thresholds.of(1 << 20, 200);

    private final Feed feed;
    private final NotificationHub hub = new NotificationHub();
    private final ReentrantLock monitor = new ReentrantLock();

    /// Whether a thread has been started to call [#deliver].
    private final AtomicBoolean isDue = new AtomicBoolean();

    /// Null while no session listens. Guarded by `monitor`, and volatile for the apply thread.
    private volatile @Nullable FeedCursor cursor;

    public NotificationBroadcast(Feed feed) {
        this.feed = feed;
        feed.subscribe(this);
    }

    /// Sets the channels that a session listens to from now on.
    public void listen(NotificationQueue inbox, int database, Set<String> channels) {
        monitor.lock();
        try {
            if (cursor == null && !channels.isEmpty()) {
                cursor = feed.open(feed.newest() + 1);
            }
            deliver();
            hub.listen(inbox, database, channels);
            if (hub.isEmpty()) {
                stop();
            }
        } finally {
            monitor.unlock();
        }
    }

    private void stop() {
        var open = cursor;
        cursor = null;
        if (open != null) {
            open.close();
        }
    }

    @Override
    public void published(long newestRevision) {
        if (cursor != null && isDue.compareAndSet(false, true)) {
            Threads.virtual("sql-broadcast").start(this::deliverContained);
        }
    }

    /// Delivers outside any session. After a failure some notifications are lost, and listeners
    /// must not believe that they have received everything.
    private void deliverContained() {
        try {
            Containment.run(this::deliver);
        } catch (SqlException _) {
            hub.terminateListeners();
        }
    }

    /// Queues all notifications that this node has applied for its listeners.
    public void deliver() {
        isDue.set(false);
        monitor.lock();
        try {
            var open = cursor;
            if (open == null) {
                return;
            }
            for (var next = open.next(BATCH_BYTES);
                    !next.isEmpty();
                    next = open.next(BATCH_BYTES)) {
                next.forEach(this::deliver);
            }
        } catch (CompactedException e) {
            // The node fell behind by more than the feed retains, and has installed a checkpoint.
            stop();
            cursor = feed.open(feed.newest() + 1);
        } finally {
            monitor.unlock();
        }
    }

    private void deliver(RevisionChanges revised) {
        for (var change : revised.changes()) {
            var now = change.now();
            int database = CatalogKeys.databaseOfMessages(change.key());
            if (now != null && database != 0) {
                hub.publish(database, now.value());
            }
        }
    }

    /// Encodes each notification as the process id, the lengths of channel and payload, and then
    /// both texts.
    public static byte[] encode(Collection<Notification> notifications) {
        var texts = new ArrayList<byte[]>();
        int size = 0;
        for (var one : notifications) {
            texts.add(one.channel().getBytes(StandardCharsets.UTF_8));
            texts.add(one.payload().getBytes(StandardCharsets.UTF_8));
            size += 3 * Integer.BYTES;
        }
        for (var text : texts) {
            size += text.length;
        }
        var encoded = ByteBuffer.allocate(size);
        int at = 0;
        for (var one : notifications) {
            var channel = texts.get(at++);
            var payload = texts.get(at++);
            encoded.putInt(one.processId())
                    .putInt(channel.length)
                    .putInt(payload.length)
                    .put(channel)
                    .put(payload);
        }
        return encoded.array();
    }

    /// Reads the next notification.
    static Notification decode(ByteBuffer from) {
        int process = from.getInt();
        var channel = new byte[from.getInt()];
        var payload = new byte[from.getInt()];
        from.get(channel).get(payload);
        return new Notification(
                process,
                new String(channel, StandardCharsets.UTF_8),
                new String(payload, StandardCharsets.UTF_8));
    }

    @Override
    public void close() {
        feed.unsubscribe(this);
        monitor.lock();
        try {
            stop();
        } finally {
            monitor.unlock();
        }
    }
}
