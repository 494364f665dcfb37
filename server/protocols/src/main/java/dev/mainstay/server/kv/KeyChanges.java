package dev.mainstay.server.kv;

import dev.mainstay.server.gateway.Gateway;
import dev.mainstay.server.kv.watch.RangeTree;
import dev.mainstay.statemachine.feed.Change;
import dev.mainstay.statemachine.feed.CompactedException;
import dev.mainstay.statemachine.feed.Feed;
import dev.mainstay.statemachine.feed.FeedCursor;
import dev.mainstay.statemachine.feed.RevisionChanges;
import dev.mainstay.statemachine.mvcc.Key;
import dev.mainstay.statemachine.mvcc.KeyRange;
import dev.mainstay.support.Threads;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Semaphore;
import java.util.function.BooleanSupplier;

/// Notifies listeners of changes to the keys that they have registered.
///
/// One virtual thread reads the feed for all listeners, as long as there are any. Thousands may
/// wait for a lock or observe an election, and each would otherwise examine every change. The lock
/// guards `listeners`, `ranges` and `isFollowed`.
final class KeyChanges {

    private static final long BATCH_BYTES_MAX = 1 << 20;

    /// Is called on the thread that reads the feed, and must not block.
    interface Listener {

        void changed(Change change, long revision);

        /// Reports that earlier changes may have been missed. Later changes are delivered again.
        void lost();
    }

    private final Gateway gateway;
    private final Object lock = new Object();
    private final RangeTree<Listener> listeners = new RangeTree<>();

    /// How many ranges each listener has.
    private final Map<Listener, Integer> ranges = new HashMap<>();

    private boolean isFollowed;

    /// Wakes the feed thread, after a publication or when the last listener has left.
    private final Semaphore news = new Semaphore(0);

    KeyChanges(Gateway gateway) {
        this.gateway = gateway;
    }

    /// Registers a listener. It receives every change in `range` that the store does not yet show
    /// when this returns, and possibly some earlier ones.
    void add(KeyRange range, Listener listener) {
        synchronized (lock) {
            listeners.add(range, listener);
            ranges.merge(listener, 1, Integer::sum);
            if (!isFollowed) {
                isFollowed = true;
                var cursor = fromNow();
                Threads.virtual("key-changes").start(() -> follow(cursor));
            }
        }
    }

    /// Undoes one [#add] with the same arguments.
    void remove(KeyRange range, Listener listener) {
        synchronized (lock) {
            listeners.remove(range, listener);
            ranges.computeIfPresent(listener, (_, count) -> count == 1 ? null : count - 1);
            if (ranges.isEmpty()) {
                news.release();
            }
        }
    }

    /// Waits until `isOver` is true. The condition is tested at the start and after each deletion
    /// of one of `keys`.
    void awaitDeletion(List<Key> keys, BooleanSupplier isOver) throws InterruptedException {
        var deletions = new Deletions();
        try {
            // Register before testing, so that every deletion is either delivered or already in the
            // store.
            keys.forEach(key -> add(KeyRange.only(key), deletions));
            while (!isOver.getAsBoolean()) {
                deletions.heard.acquire();
                deletions.heard.drainPermits();
            }
        } finally {
            keys.forEach(key -> remove(KeyRange.only(key), deletions));
        }
    }

    private static final class Deletions implements Listener {

        private final Semaphore heard = new Semaphore(0);

        @Override
        public void changed(Change change, long revision) {
            if (change.now() == null) {
                heard.release();
            }
        }

        @Override
        public void lost() {
            heard.release();
        }
    }

    private FeedCursor fromNow() {
        var feed = gateway.feed();
        return feed.open(feed.newest() + 1);
    }

    private void follow(FeedCursor first) {
        Feed.Listener published = _ -> publish();
        gateway.feed().subscribe(published);
        try {
            var cursor = first;
            while (isOvertaken(cursor)) {
                cursor = fromNow();
                synchronized (lock) {
                    ranges.keySet().forEach(Listener::lost);
                }
            }
        } finally {
            gateway.feed().unsubscribe(published);
        }
    }

    /// Reads the feed until no listener is left (false) or the next revision has been compacted
    /// (true).
    private boolean isOvertaken(FeedCursor cursor) {
        try (cursor) {
            while (isNeeded()) {
                pass(cursor.next(BATCH_BYTES_MAX));
            }
            return false;
        } catch (CompactedException e) {
            return true;
        }
    }

    private boolean isNeeded() {
        synchronized (lock) {
            isFollowed = !ranges.isEmpty();
            return isFollowed;
        }
    }

    /// Wakes the feed thread from the apply thread. One permit is enough, because the feed is read
    /// after the permit is taken.
    private void publish() {
        if (news.availablePermits() == 0) {
            news.release();
        }
    }

    private void pass(List<RevisionChanges> batch) {
        if (batch.isEmpty()) {
            news.acquireUninterruptibly();
            news.drainPermits();
        }
        for (var revised : batch) {
            synchronized (lock) {
                for (var change : revised.changes()) {
                    listeners.forEachHolding(
                            change.key(), listener -> listener.changed(change, revised.revision()));
                }
            }
        }
    }
}
