package dev.mainstay.server.kv.watch;

import dev.mainstay.client.proto.WatchResponse;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/// The queue of unsent responses of one stream. Its size limit shrinks as the other outboxes fill.
/// The dispatcher fills it and the event loop empties it, each holding the lock only briefly.
///
/// A watch's events keep their order, and no event passes a notice in either direction, which is
/// what makes a progress notice true. Between two notices, the revisions of one watch are joined
/// into one part.
final class Outbox {

    /// Something to send.
    sealed interface Item {
        /// Returns the memory that the item holds.
        long bytes();
    }

    /// A finished response without events, such as created, canceled or progress.
    record Notice(WatchResponse response) implements Item {
        @Override
        public long bytes() {
            return NOTICE_BYTES;
        }
    }

    /// Whole revisions of one watch.
    static final class Part implements Item {
        private final Watcher watcher;
        private final long era;
        private final List<WatchEvent> events = new ArrayList<>(1);
        private long revision;
        private long bytes;
        private boolean isTaken;

        private Part(Watcher watcher, long era) {
            this.watcher = watcher;
            this.era = era;
        }

        Watcher watcher() {
            return watcher;
        }

        List<WatchEvent> events() {
            return events;
        }

        /// The newest revision in it.
        long revision() {
            return revision;
        }

        @Override
        public long bytes() {
            return bytes;
        }
    }

    private static final int NOTICE_BYTES = 128;

    private final OutboxBudget budget;
    private final long bytesMax;
    private final long partBytesMax;

    /// Guards all that follows, and [Watcher#lastPart].
    private final ReentrantLock lock = new ReentrantLock();

    private final ArrayDeque<Item> items = new ArrayDeque<>();
    private long bytes;

    /// Counts notices. Parts separated by a notice are not joined.
    private long era;

    private boolean isShort;

    /// Whether the stream has ended, so that nothing more is sent.
    private boolean isClosed;

    /// The size of the smallest offer refused since [#isRelieved] last returned true.
    private long wanted;

    /// @param budget shared with the other outboxes
    Outbox(OutboxBudget budget, long bytesMax, long partBytesMax) {
        this.budget = budget;
        this.bytesMax = bytesMax;
        this.partBytesMax = partBytesMax;
    }

    /// Adds one revision's events for one watch. Returns false if they do not fit; [#isRelieved]
    /// later reports when there is room. An empty outbox accepts any size.
    boolean offer(Watcher watcher, long revision, List<WatchEvent> events) {
        long cost = 0;
        for (var event : events) {
            cost += event.bytes();
        }
        lock.lock();
        try {
            if (isClosed) {
                return true;
            }
            if (bytes > 0 && bytes + cost > share()) {
                wanted = wanted == 0 ? cost : Math.min(wanted, cost);
                isShort = true;
                return false;
            }
            hold(cost);
            var part = partFor(watcher, cost);
            part.events.addAll(events);
            part.revision = revision;
            part.bytes += cost;
            return true;
        } finally {
            lock.unlock();
        }
    }

    private Part partFor(Watcher watcher, long cost) {
        var last = watcher.lastPart;
        if (last != null && !last.isTaken && last.era == era && last.bytes + cost <= partBytesMax) {
            return last;
        }
        var part = new Part(watcher, era);
        watcher.lastPart = part;
        items.add(part);
        return part;
    }

    /// Adds a notice, which always fits. While the outbox [#isFull], the client's requests are not
    /// read and no periodic notices are added.
    void put(WatchResponse notice) {
        lock.lock();
        try {
            if (!isClosed) {
                era++;
                hold(NOTICE_BYTES);
                items.add(new Notice(notice));
            }
        } finally {
            lock.unlock();
        }
    }

    /// Returns whether the outbox is more than half full. If so, [#isRelieved] later reports when
    /// it has drained.
    boolean isFull() {
        lock.lock();
        try {
            isShort |= bytes > bytesMax / 2;
            return bytes > bytesMax / 2;
        } finally {
            lock.unlock();
        }
    }

    /// Removes and returns the next item if `hasRoom` accepts its size; else returns null.
    @Nullable Item take(LongPredicate hasRoom) {
        lock.lock();
        try {
            var item = items.peek();
            if (item == null || !hasRoom.test(item.bytes())) {
                return null;
            }
            items.remove();
            hold(-item.bytes());
            if (item instanceof Part part) {
                part.isTaken = true;
                if (part.watcher.lastPart == part) {
                    part.watcher.lastPart = null;
                }
            }
            return item;
        } finally {
            lock.unlock();
        }
    }

    /// Returns true, once, when there is room again after the outbox was found full.
    boolean isRelieved() {
        lock.lock();
        try {
            // Wait until a refused offer fits, or it would be refused again and again.
            long share = share();
            boolean hasRoom = bytes == 0 || (bytes <= share / 2 && bytes + wanted <= share);
            boolean isRelieved = isShort && hasRoom;
            if (isRelieved) {
                isShort = false;
                wanted = 0;
            }
            return isRelieved;
        } finally {
            lock.unlock();
        }
    }

    /// Discards all queued and future items.
    void close() {
        lock.lock();
        try {
            isClosed = true;
            items.clear();
            hold(-bytes);
        } finally {
            lock.unlock();
        }
    }

    /// Returns this outbox's current limit. It has a minimum, so that clients that read are not
    /// starved by those that do not.
    private long share() {
        return Math.min(bytesMax, Math.max(bytesMax / 64, budget.share()));
    }

    private void hold(long more) {
        bytes += more;
        budget.take(more);
    }
}
