package dev.mainstay.sql.memory;

import dev.mainstay.sql.error.Interrupts;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.support.BackgroundPacer;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/// The threads of parallel scans, which all sessions of one node share. Nothing waits for a worker:
/// whoever gets none does the work itself. Thread-safe.
public final class ParallelWorkers {

    private static final int PROCESSORS = Runtime.getRuntime().availableProcessors();

    private final AtomicInteger running = new AtomicInteger();

    public static int processors() {
        return PROCESSORS;
    }

    /// Starts a worker unless `limit` workers are running. Returns null if it did not, else a
    /// future that completes when the worker no longer counts as running.
    public @Nullable Future<?> tryStart(int limit, Runnable work) {
        if (running.getAndUpdate(count -> count < limit ? count + 1 : count) >= limit) {
            return null;
        }
        var paced = BackgroundPacer.forWorker(work);
        try {
            return SqlThreads.submit(
                    "sql-worker",
                    () -> {
                        try {
                            paced.run();
                        } finally {
                            NodeHeap.OF_PROCESS.done();
                            running.decrementAndGet();
                        }
                    });
        } catch (SqlException _) {
            // The system has no thread left.
            running.decrementAndGet();
            return null;
        }
    }

    /// Waits for a worker whose ranges were abandoned, and has it notice that within a long
    /// function call too.
    public static void awaitAbandoned(Future<?> worker) {
        if (worker.isDone()) {
            return;
        }
        Interrupts.raise();
        try {
            var _ = await(worker, Long.MAX_VALUE);
        } finally {
            Interrupts.lower();
        }
    }

    /// Returns false if the worker is still running after `millis`.
    public static boolean await(Future<?> worker, long millis) {
        try {
            worker.get(millis, TimeUnit.MILLISECONDS);
        } catch (TimeoutException _) {
            return false;
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException _) {
            // The session reads the range itself, and reports the error if it meets it too.
        }
        return true;
    }
}
