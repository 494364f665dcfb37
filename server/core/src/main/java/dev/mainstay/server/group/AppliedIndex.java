package dev.mainstay.server.group;

import dev.mainstay.support.ConvoyFreeLock;
import java.util.ArrayList;
import java.util.List;
import java.util.PriorityQueue;
import java.util.concurrent.locks.ReentrantLock;

/// The last log index that this member has applied, and the reads that wait for a later one.
///
/// The apply thread advances it; any thread may wait.
public final class AppliedIndex {

    /// Many reads time out while a member is far behind. Their waiters are swept out whenever the
    /// queue has doubled since the last sweep, and has at least this size.
    private static final int SWEEP_MIN = 1_024;

    /// A callback that waits for an index.
    public interface Waiter {

        /// Called at once on the caller's thread, or later on the event loop. Must not block.
        void reached();

        /// Returns whether [#reached] only wakes a thread, so that the apply thread calls it
        /// itself.
        default boolean isWakeUp() {
            return false;
        }

        /// Returns whether the waiter has given up. Any thread.
        default boolean isOver() {
            return false;
        }
    }

    private record Waiting(long index, Waiter waiter) {}

    private final ReentrantLock lock = new ConvoyFreeLock();

    /// Guarded by `lock`.
    private int sweepAt = SWEEP_MIN;

    /// Guarded by `lock`.
    private final PriorityQueue<Waiting> waiters =
            new PriorityQueue<>((a, b) -> Long.compare(a.index, b.index));

    /// Volatile: read without the lock.
    private volatile long applied;

    public AppliedIndex(long applied) {
        this.applied = applied;
    }

    public long get() {
        return applied;
    }

    /// Calls `waiter` once `index` is applied.
    public void whenAtLeast(long index, Waiter waiter) {
        if (applied < index) {
            lock.lock();
            try {
                // Check again under the lock: the apply thread sets the index before it takes the
                // lock, so either we see the index here or it sees our waiter.
                if (applied < index) {
                    add(new Waiting(index, waiter));
                    return;
                }
            } finally {
                lock.unlock();
            }
        }
        waiter.reached();
    }

    /// The caller holds the lock.
    private void add(Waiting waiting) {
        if (waiters.size() >= sweepAt) {
            waiters.removeIf(w -> w.waiter.isOver());
            sweepAt = Math.max(SWEEP_MIN, 2 * waiters.size());
        }
        waiters.add(waiting);
    }

    int waiting() {
        lock.lock();
        try {
            return waiters.size();
        } finally {
            lock.unlock();
        }
    }

    /// Moves the index back, because a diverged state was replaced by one that may be older. Apply
    /// thread.
    void rewind(long index) {
        applied = Math.min(applied, index);
    }

    /// Advances the index, and returns the waiters that are due for the caller to run. Apply
    /// thread.
    List<Runnable> advance(long index) {
        assert index >= applied : "applied index went back: " + applied + " to " + index;
        applied = index;
        lock.lock();
        try {
            if (waiters.isEmpty() || waiters.peek().index > index) {
                return List.of();
            }
            var due = new ArrayList<Runnable>();
            while (!waiters.isEmpty() && waiters.peek().index <= index) {
                var waiter = waiters.poll().waiter;
                if (waiter.isWakeUp()) {
                    waiter.reached();
                } else {
                    due.add(waiter::reached);
                }
            }
            return due;
        } finally {
            lock.unlock();
        }
    }
}
