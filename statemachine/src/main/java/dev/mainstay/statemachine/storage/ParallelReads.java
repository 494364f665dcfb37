package dev.mainstay.statemachine.storage;

import dev.mainstay.support.Threads;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/// A thread pool for parallel disk reads. Idle threads end after a while. Errors are ignored, since
/// the real read will meet them again.
final class ParallelReads implements AutoCloseable {

    private static final int THREADS_MAX = 32;
    private static final int QUEUED_MAX = 1_024;
    private static final int CLOSE_SECONDS_MAX = 10;

    private final ThreadPoolExecutor threads =
            Threads.platform("prefetch").pool(THREADS_MAX, new LinkedBlockingQueue<>());

    /// Runs all `reads` and waits for them.
    void run(List<Runnable> reads) {
        try {
            threads.invokeAll(shares(reads));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /// Starts the reads, or drops them if too many others wait.
    void start(List<Runnable> reads) {
        if (threads.getQueue().size() < QUEUED_MAX) {
            for (var share : shares(reads)) {
                var _ = threads.submit(share);
            }
        }
    }

    /// Gives each thread consecutive reads, which often need the same block.
    private List<Callable<Object>> shares(List<Runnable> reads) {
        var shares = new ArrayList<Callable<Object>>();
        int size = Math.ceilDiv(reads.size(), THREADS_MAX);
        for (int from = 0; from < reads.size(); from += size) {
            var share = reads.subList(from, Math.min(reads.size(), from + size));
            shares.add(Executors.callable(() -> share.forEach(this::runUnlessClosed)));
        }
        return shares;
    }

    private void runUnlessClosed(Runnable read) {
        if (!threads.isShutdown()) {
            read.run();
        }
    }

    /// Drops the queued reads, and waits for the running ones.
    @Override
    public void close() {
        threads.shutdown();
        try {
            threads.awaitTermination(CLOSE_SECONDS_MAX, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
