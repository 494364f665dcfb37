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
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Semaphore;
import java.util.function.BooleanSupplier;

/// Tells who waits for changes of some keys, and leaves all others alone.
///
/// One virtual thread follows the feed for all of them, as long as there are any: thousands may
/// wait for a lock or observe an election, and would otherwise each look at every change. The lock
/// guards `listeners`, `ranges` and `isFollowed`.
final class KeyChanges {

    private static final long BATCH_BYTES_MAX = 1 << 20;

    /// Hears on the follower's thread; must return at once.
    interface Listener {

        void changed(Change change, long revision);

        /// Changes may be missing. Those after this call are not.
        void lost();
    }

    private final Gateway gateway;
    private final Object lock = new Object();
    private final RangeTree<Listener> listeners = new RangeTree<>();

    /// How many ranges each listener has.
    private final Map<Listener, Integer> ranges = new HashMap<>();

    private boolean isFollowed;

    /// Released for the follower: something was published, or nobody listens any more.
    private final Semaphore news = new Semaphore(0);

    KeyChanges(Gateway gateway) {
        this.gateway = gateway;
    }

    /// `listener` hears of each change in `range` that the store does not show after this call, and
    /// maybe of some that it does.
    void add(KeyRange range, Listener listener) {
        synchronized (lock) {
            listeners.add(range, listener);
            ranges.merge(listener, 1, Integer::sum);
            if (!isFollowed) {
                isFollowed = true;
                var cursor = fromNow();
                Thread.ofVirtual().name("key-changes").start(() -> follow(cursor));
            }
        }
    }

    /// Takes back one [#add] of the same two.
    void remove(KeyRange range, Listener listener) {
        synchronized (lock) {
            listeners.remove(range, listener);
            ranges.computeIfPresent(listener, (_, count) -> count == 1 ? null : count - 1);
            if (ranges.isEmpty()) {
                news.release();
            }
        }
    }

    /// Waits until `isOver`, which is asked at the beginning and whenever one of `keys` has been
    /// deleted.
    void awaitDeletion(List<Key> keys, BooleanSupplier isOver) throws InterruptedException {
        var deletions = new Deletions();
        try {
            // The order is the proof: a deletion is either heard of from now on, or already in the
            // store that is asked next.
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

    /// Follows until nobody listens any more, or what comes next has been compacted.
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

    /// On the apply thread. One permit is enough: what it stands for is looked at after it is
    /// taken.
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
