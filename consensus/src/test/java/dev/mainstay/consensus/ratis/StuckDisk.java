package dev.mainstay.consensus.ratis;

import dev.mainstay.support.Await;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.ratis.util.CodeInjectionForTesting;

/// The disk of a member whose log writes nothing until told.
final class StuckDisk {

    private static final String WORKER = "SegmentedRaftLogWorker.runWorker";

    private final CountDownLatch isReady = new CountDownLatch(1);
    private final AtomicInteger stuckWriters = new AtomicInteger();

    /// Runs `start`, and gives this disk to the members that it starts.
    <T> T under(int members, Callable<T> start) throws Exception {
        CodeInjectionForTesting.put(WORKER, (_, _, _) -> await());
        try {
            var started = start.call();
            // The log's writer looks for the hook on its own thread, which may begin late.
            Await.until("each writer is stuck", () -> stuckWriters.get() >= members);
            return started;
        } finally {
            CodeInjectionForTesting.remove(WORKER);
        }
    }

    private boolean await() {
        stuckWriters.incrementAndGet();
        try {
            isReady.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return true;
    }

    void ready() {
        isReady.countDown();
    }
}
