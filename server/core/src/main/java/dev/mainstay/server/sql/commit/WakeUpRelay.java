package dev.mainstay.server.sql.commit;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// Lets woken threads wake others. Waking a thread takes a system call, and the apply thread would
/// make one for each transaction of an entry. This way it makes about one for the entry.
/// Thread-safe.
///
/// The *relay* is a thread that was woken within [#park], and has not left that method yet. Others
/// queue while there is a relay, which wakes them before it returns.
final class WakeUpRelay {
    private final Queue<Thread> queued = new ConcurrentLinkedQueue<>();
    private final AtomicReference<@Nullable Sleeper> relay = new AtomicReference<>();

    /// One thread's wait.
    static final class Sleeper {
        /// The thread while it is within [#park]. Volatile: written by that thread.
        private volatile @Nullable Thread thread;
    }

    /// Parks for at most `nanos`, unless the wait is over.
    void park(Sleeper sleeper, BooleanSupplier isOver, long nanos) {
        sleeper.thread = Thread.currentThread();
        try {
            if (!isOver.getAsBoolean()) {
                LockSupport.parkNanos(nanos);
            }
        } finally {
            sleeper.thread = null;
            wakeQueued(sleeper);
        }
    }

    /// Wakes a thread whose wait is over.
    void wake(Sleeper sleeper) {
        var thread = sleeper.thread;
        if (thread == null) {
            return;
        }

        queued.add(thread);
        if (relay.compareAndSet(null, sleeper)) {
            LockSupport.unpark(thread);
            // The thread may have left before it became the relay.
            if (sleeper.thread == null) {
                wakeQueued(sleeper);
            }
        }
    }

    private void wakeQueued(Sleeper leaving) {
        relay.compareAndSet(leaving, null);
        for (var next = queued.poll(); next != null; next = queued.poll()) {
            if (!next.equals(Thread.currentThread())) {
                LockSupport.unpark(next);
            }
        }
    }
}
