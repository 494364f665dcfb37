package dev.mainstay.consensus.ratis;

import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import org.apache.ratis.util.CodeInjectionForTesting;

/// The disk of a member whose log writes nothing until told.
final class StuckDisk {

    private static final String WORKER = "SegmentedRaftLogWorker.runWorker";

    private final CountDownLatch isReady = new CountDownLatch(1);

    /// Runs `start`, and gives this disk to the members that it starts.
    <T> T under(Callable<T> start) throws Exception {
        CodeInjectionForTesting.put(WORKER, (_, _, _) -> await());
        try {
            return start.call();
        } finally {
            CodeInjectionForTesting.remove(WORKER);
        }
    }

    private boolean await() {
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
