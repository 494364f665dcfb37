package dev.mainstay.server;

import dev.mainstay.server.transport.NodeThreads;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;

/// Schedules a node's periodic work. Any thread.
final class NodeUpkeep {

    private final NodeThreads threads;

    NodeUpkeep(NodeThreads threads) {
        this.threads = threads;
    }

    /// Work that may block.
    interface Task {
        void run() throws InterruptedException;
    }

    /// Runs `task` periodically on the timer's thread, where it must not block.
    void onTimer(long millis, Runnable task) {
        var _ = threads.timer().scheduleWithFixedDelay(task, millis, millis, TimeUnit.MILLISECONDS);
    }

    /// Runs `task` periodically on an upkeep thread. A run is skipped while the last one is busy.
    void every(long millis, Task task) {
        everyIfDue(millis, () -> true, task);
    }

    /// Like [#every], but starts no thread unless `isDue`, which must not block.
    void everyIfDue(long millis, BooleanSupplier isDue, Task task) {
        var isRunning = new AtomicBoolean();
        onTimer(
                millis,
                () -> {
                    if (!isRunning.get()
                            && isDue.getAsBoolean()
                            && isRunning.compareAndSet(false, true)) {
                        threads.upkeep(() -> run(task, isRunning));
                    }
                });
    }

    private static void run(Task task, AtomicBoolean isRunning) {
        try {
            task.run();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            isRunning.set(false);
        }
    }

    /// Runs a task in 10 seconds on an upkeep thread, where it may block: closing a store flushes
    /// it. Does nothing if the node is stopping.
    void later(Runnable run) {
        if (!threads.isStopping()) {
            var _ = threads.timer().schedule(() -> threads.upkeep(run), 10, TimeUnit.SECONDS);
        }
    }
}
