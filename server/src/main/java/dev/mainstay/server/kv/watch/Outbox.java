package dev.mainstay.server.kv.watch;

import dev.mainstay.client.proto.WatchResponse;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/// What waits to be sent on one stream, bounded in bytes, and more so the more others hold back.
/// Filled by the dispatcher, emptied by the event loop; the lock is held for a few instructions
/// only.
///
/// A watch's events keep their order, and a notice comes after all that was put before it and
/// before all that is put after it: that is what makes a progress notice true. Between two notices,
/// revisions of one watch are joined into one part.
final class Outbox {

    /// Something to send.
    sealed interface Item {
        /// What it keeps in memory.
        long bytes();
    }

    /// A response that is complete.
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

    private final OutboxBudget room;
    private final long bytesMax;
    private final long partBytesMax;

    /// Guards all that follows, and [Watcher#lastPart].
    private final ReentrantLock lock = new ReentrantLock();

    private final ArrayDeque<Item> items = new ArrayDeque<>();
    private long bytes;

    /// Counts notices: parts of different eras are not joined.
    private long era;

    private boolean isShort;

    /// Nothing is sent any more.
    private boolean isClosed;

    /// What the smallest one needs that was turned away since somebody was told last.
    private long wanted;

    /// @param room shared with the other outboxes
    Outbox(OutboxBudget room, long bytesMax, long partBytesMax) {
        this.room = room;
        this.bytesMax = bytesMax;
        this.partBytesMax = partBytesMax;
    }

    /// One revision for one watch; false if there is no room, and then the outbox will tell when
    /// there is ([#isRelieved]). An empty outbox has room for anything.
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

    /// Always has room: who asks for notices is slowed down at the other end, and nobody is told
    /// unasked, when it [#isFull].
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

    /// Whether it is more than half full; if so, the outbox will tell when it is not any more.
    boolean isFull() {
        lock.lock();
        try {
            isShort |= bytes > bytesMax / 2;
            return bytes > bytesMax / 2;
        } finally {
            lock.unlock();
        }
    }

    /// The next item, if there is one and `hasRoom` for as many bytes.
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

    /// Whether somebody was turned away and there is room again now; says so once.
    boolean isRelieved() {
        lock.lock();
        try {
            // Who needs more would be turned away again, without end.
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

    /// Forgets everything, and whatever is still to come.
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

    /// Never next to nothing: who reads is not to wait for those who do not.
    private long share() {
        return Math.min(bytesMax, Math.max(bytesMax / 64, room.share()));
    }

    private void hold(long more) {
        bytes += more;
        room.take(more);
    }
}
