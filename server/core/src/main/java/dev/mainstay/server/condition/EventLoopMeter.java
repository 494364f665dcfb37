package dev.mainstay.server.condition;

import dev.mainstay.support.Deadline;
import dev.mainstay.support.Threads;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/// Notices that tasks wait long for the event loop, which other members cannot tell from a blocked
/// gRPC port. For one thread, which asks several times a second.
final class EventLoopMeter {

    private static final Duration SLOW = Duration.ofMillis(150);
    private static final Duration MEMORY = Duration.ofSeconds(3);

    private final Executor eventLoop;
    private CompletableFuture<Void> task = CompletableFuture.completedFuture(null);
    private Deadline due = Deadline.now();
    private Deadline busyUntil = Deadline.now();

    /// Written by the virtual thread that follows each task.
    private volatile long queueMillis;

    EventLoopMeter(Executor eventLoop) {
        this.eventLoop = eventLoop;
    }

    boolean isBusy() {
        if (task.isDone()) {
            long began = System.nanoTime();
            task =
                    CompletableFuture.runAsync(
                            () -> Threads.virtual("loop-meter").start(() -> recordWait(began)),
                            eventLoop);
            due = Deadline.in(SLOW);
        } else if (due.hasPassed()) {
            busyUntil = Deadline.in(MEMORY);
        }
        return !busyUntil.hasPassed();
    }

    private void recordWait(long beganNanos) {
        long fading = queueMillis * 9 / 10;
        queueMillis =
                Math.max(fading, TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - beganNanos));
    }

    /// Returns the longest recent wait for the event loop and then for a virtual thread. An answer
    /// from another member waits for both.
    long queueMillis() {
        return queueMillis;
    }
}
