package dev.mainstay.server.sql.commit;

import dev.mainstay.sql.error.ClusterWait;
import dev.mainstay.sql.error.WaitEvent;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntSupplier;

/// A semaphore that serves its waiters in the order of their arrival, in a [ClusterWait]. The JDK's
/// fair semaphore would put a waiter last whenever it looks for a cancel request, so a request for
/// many permits could starve. Thread-safe.
final class FifoPermits {

    private final Queue<Thread> waiters = new ConcurrentLinkedQueue<>();
    private final AtomicInteger free;
    private final int total;

    FifoPermits(int permits) {
        free = new AtomicInteger(permits);
        total = permits;
    }

    /// Waits for permits, and returns how many it has taken. Has taken none if it throws.
    ///
    /// @param wanted asked whenever it is the caller's turn, since the need may change during the
    ///   wait
    int acquire(IntSupplier wanted, WaitEvent event) {
        var thread = Thread.currentThread();
        var taken = new AtomicInteger();
        waiters.add(thread);
        try {
            var _ =
                    ClusterWait.withoutDeadline(event)
                            .untilWoken(() ->
                                    thread.equals(waiters.peek())
                                            && tryTake(wanted.getAsInt(), taken));
            return taken.get();
        } finally {
            waiters.remove(thread);
            LockSupport.unpark(waiters.peek());
        }
    }

    /// Only the first waiter takes permits.
    private boolean tryTake(int permits, AtomicInteger taken) {
        assert permits <= total : "a wait for " + permits + " of " + total + " permits never ends";
        if (free.get() < permits) {
            return false;
        }
        int left = free.addAndGet(-permits);
        assert left >= 0 : "another waiter has taken " + -left + " of these permits";
        taken.set(permits);
        return true;
    }

    void release(int permits) {
        int now = free.addAndGet(permits);
        assert permits >= 0 && now <= total : permits + " permits return, and " + now + " are free";
        LockSupport.unpark(waiters.peek());
    }
}
