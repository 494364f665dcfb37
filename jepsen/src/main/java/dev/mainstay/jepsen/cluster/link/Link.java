package dev.mainstay.jepsen.cluster.link;

import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.UnaryOperator;

/// One directed link: its current impairment, and how often it has affected traffic. Thread-safe.
final class Link {

    private final ReentrantLock lock = new ReentrantLock();
    private final Condition changed = lock.newCondition();
    // Changed under the lock, but volatile because it is read for every chunk of every stream.
    private volatile LinkImpairment now = LinkImpairment.NONE;
    private final LongAdder hindered = new LongAdder();
    // Written once, by the thread that builds the arena.
    private volatile long latencyNanos;

    /// Returns the time that all traffic takes. It adds to the delay of a fault, and is no evidence
    /// of one.
    long latencyNanos() {
        return latencyNanos;
    }

    void latencyNanos(long nanos) {
        latencyNanos = nanos;
    }

    LinkImpairment now() {
        return now;
    }

    void change(UnaryOperator<LinkImpairment> to) {
        lock.lock();
        try {
            now = to.apply(now);
            changed.signalAll();
        } finally {
            lock.unlock();
        }
    }

    /// Waits while the link is cut.
    void awaitOpen() throws InterruptedException {
        if (!now.isCut()) {
            return;
        }
        lock.lock();
        try {
            while (now.isCut()) {
                changed.await();
            }
        } finally {
            lock.unlock();
        }
    }

    /// Counts a frame or chunk that was dropped, delayed or held back.
    void count() {
        hindered.increment();
    }

    long hindered() {
        return hindered.sum();
    }

    /// Returns the delay plus a random jitter.
    static long travelNanos(LinkImpairment hindrance) {
        var jitter = hindrance.jitterNanos();
        return hindrance.delayNanos()
                + (jitter == 0 ? 0 : ThreadLocalRandom.current().nextLong(jitter));
    }

    static boolean isLost(LinkImpairment hindrance) {
        return hindrance.lossPercent() > 0
                && ThreadLocalRandom.current().nextInt(100) < hindrance.lossPercent();
    }
}
