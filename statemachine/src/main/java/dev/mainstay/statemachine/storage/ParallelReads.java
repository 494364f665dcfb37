package dev.mainstay.statemachine.storage;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/// A thread pool for parallel disk reads. Idle threads end after a while.
final class ParallelReads implements AutoCloseable {

    private static final int THREADS_MAX = 8;
    private static final int IDLE_SECONDS_MAX = 10;

    private final ThreadPoolExecutor threads =
            new ThreadPoolExecutor(
                    THREADS_MAX,
                    THREADS_MAX,
                    IDLE_SECONDS_MAX,
                    TimeUnit.SECONDS,
                    new LinkedBlockingQueue<>(),
                    Thread.ofPlatform().daemon().name("read-ahead-", 0).factory());

    ParallelReads() {
        threads.allowCoreThreadTimeOut(true);
    }

    /// Runs all `reads` and waits for them. Errors are ignored, since the real read will meet them
    /// again.
    void run(List<Runnable> reads) {
        var shares = new ArrayList<Callable<Object>>();
        for (int first = 0; first < Math.min(THREADS_MAX, reads.size()); first++) {
            int from = first;
            shares.add(
                    Executors.callable(() -> {
                        for (int i = from; i < reads.size(); i += THREADS_MAX) {
                            reads.get(i).run();
                        }
                    }));
        }
        try {
            threads.invokeAll(shares);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public void close() {
        threads.shutdown();
    }
}
