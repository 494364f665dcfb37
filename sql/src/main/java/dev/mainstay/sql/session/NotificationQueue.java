package dev.mainstay.sql.session;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Notifications on their way to one session. Filled by any thread, emptied by whoever writes to
/// the client. They stay encoded until then, so all listeners share one copy. Guarded by `this`.
public final class NotificationQueue {

    /// What one transaction has sent, and the channels that the session listened to then.
    private record Delivery(NotificationHub.Batch batch, ByteBuffer unread, Set<String> channels) {}

    private final Queue<Delivery> waiting = new ArrayDeque<>();
    private final SessionClient client;
    private long bytes;
    private boolean isOverflowed;

    NotificationQueue(SessionClient client) {
        this.client = client;
    }

    void put(NotificationHub.Batch batch, Set<String> channels) {
        boolean wasEmpty;
        synchronized (this) {
            wasEmpty = waiting.isEmpty();
            batch.retain();
            bytes += batch.bytes();
            waiting.add(new Delivery(batch, batch.open(), channels));
        }
        // Whoever empties the inbox goes on until nothing is left.
        if (wasEmpty) {
            client.notifyLater();
        }
    }

    synchronized long bytes() {
        return bytes;
    }

    /// The next notification, or null.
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

    synchronized void clear() {
        while (!waiting.isEmpty()) {
            removeFirst();
        }
    }

    private void removeFirst() {
        var batch = waiting.remove().batch;
        bytes -= batch.bytes();
        batch.release();
    }

    /// Ends the session: its client must not go on believing that it has heard everything.
    void overflow() {
        synchronized (this) {
            isOverflowed = true;
            clear();
        }
        client.terminate();
    }

    synchronized boolean isOverflowed() {
        return isOverflowed;
    }
}
