package dev.mainstay.sql.session.notify;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The notifications that wait to be sent to one session's client. Any thread adds them, and the
/// thread that writes to the client removes them. They stay encoded until then, so that all
/// listeners share one copy. Guarded by `this`.
public final class NotificationQueue {

    /// One transaction's notifications, and the channels that the session listened to at that time.
    private record Delivery(NotificationHub.Batch batch, ByteBuffer unread, Set<String> channels) {}

    private final Queue<Delivery> waiting = new ArrayDeque<>();
    private final Runnable wakeClient;
    private final Runnable terminateClient;
    private long bytes;
    private boolean isOverflowed;

    public NotificationQueue(Runnable wakeClient, Runnable terminateClient) {
        this.wakeClient = wakeClient;
        this.terminateClient = terminateClient;
    }

    void put(NotificationHub.Batch batch, Set<String> channels) {
        boolean wasEmpty;
        synchronized (this) {
            wasEmpty = waiting.isEmpty();
            batch.retain();
            bytes += batch.bytes();
            waiting.add(new Delivery(batch, batch.open(), channels));
        }
        // One wake-up is enough, since the consumer drains the whole queue.
        if (wasEmpty) {
            wakeClient.run();
        }
    }

    synchronized long bytes() {
        return bytes;
    }

    /// Removes and returns the next notification, or null.
    public synchronized @Nullable Notification poll() {
        for (var first = waiting.peek(); first != null; first = waiting.peek()) {
            while (first.unread.hasRemaining()) {
                var next = NotificationBroadcast.decode(first.unread);
                if (first.channels.contains(next.channel())) {
                    return next;
                }
            }
            removeFirst();
        }
        return null;
    }

    public synchronized void clear() {
        while (!waiting.isEmpty()) {
            removeFirst();
        }
    }

    private void removeFirst() {
        var batch = waiting.remove().batch;
        bytes -= batch.bytes();
        batch.release();
    }

    /// Terminates the session, so that its client does not believe that it has received everything.
    void overflow() {
        synchronized (this) {
            isOverflowed = true;
            clear();
        }
        terminateClient.run();
    }

    public synchronized boolean isOverflowed() {
        return isOverflowed;
    }
}
