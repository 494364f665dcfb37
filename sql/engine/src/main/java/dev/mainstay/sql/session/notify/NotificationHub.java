package dev.mainstay.sql.session.notify;

import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;

/// Distributes notifications to the listening sessions of one node. Thread-safe.
final class NotificationHub {

    /// When more bytes than this are queued, the listeners that are furthest behind are terminated.
    private static final long WAITING_BYTES_MAX = 96 << 20;

    private final AtomicLong waitingBytes = new AtomicLong();
    private final ReentrantLock monitor = new ReentrantLock();

    /// Guarded by `monitor`, so that all listeners get notifications in one order.
    private final Map<NotificationQueue, Subscription> listeners = new HashMap<>();

    private record Subscription(int database, Set<String> channels) {}

    void listen(NotificationQueue inbox, int database, Set<String> channels) {
        monitor.lock();
        try {
            if (channels.isEmpty()) {
                listeners.remove(inbox);
            } else {
                listeners.put(inbox, new Subscription(database, Set.copyOf(channels)));
            }
        } finally {
            monitor.unlock();
        }
    }

    void terminateListeners() {
        monitor.lock();
        try {
            listeners.keySet().forEach(NotificationQueue::overflow);
            listeners.clear();
        } finally {
            monitor.unlock();
        }
    }

    boolean isEmpty() {
        monitor.lock();
        try {
            return listeners.isEmpty();
        } finally {
            monitor.unlock();
        }
    }

    /// Queues one transaction's notifications for the sessions that listen to any of their
    /// channels.
    void publish(int database, byte[] encoded) {
        var channels = new HashSet<String>();
        for (var unread = ByteBuffer.wrap(encoded); unread.hasRemaining(); ) {
            channels.add(NotificationBroadcast.decode(unread).channel());
        }
        var batch = new Batch(encoded);
        monitor.lock();
        try {
            listeners.forEach((inbox, own) -> {
                if (own.database == database && !Collections.disjoint(own.channels, channels)) {
                    inbox.put(batch, own.channels);
                }
            });
            while (waitingBytes.get() > WAITING_BYTES_MAX && !listeners.isEmpty()) {
                var slowest =
                        Collections.max(
                                listeners.keySet(),
                                Comparator.comparingLong(NotificationQueue::bytes));
                if (slowest.bytes() == 0) {
                    return;
                }
                listeners.remove(slowest);
                slowest.overflow();
            }
        } finally {
            monitor.unlock();
        }
    }

    /// The notifications of one transaction. Their bytes count as queued while any queue holds
    /// them.
    final class Batch {

        private static final int DELIVERY_BYTES = 128;

        private final byte[] encoded;
        private final AtomicInteger inboxes = new AtomicInteger();

        private Batch(byte[] encoded) {
            this.encoded = encoded;
        }

        long bytes() {
            return (long) DELIVERY_BYTES + encoded.length;
        }

        ByteBuffer open() {
            return ByteBuffer.wrap(encoded);
        }

        void retain() {
            waitingBytes.addAndGet(inboxes.getAndIncrement() == 0 ? bytes() : DELIVERY_BYTES);
        }

        void release() {
            waitingBytes.addAndGet(inboxes.decrementAndGet() == 0 ? -bytes() : -DELIVERY_BYTES);
        }
    }
}
