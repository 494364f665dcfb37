package dev.mainstay.server.condition;

import dev.mainstay.support.Deadline;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/// Notices that tasks wait long for the event loop, which other members cannot tell from a blocked
/// gRPC port. For one thread, which asks several times a second.
final class EventLoopMeter {

    private static final Duration SLOW = Duration.ofMillis(150);
    private static final Duration MEMORY = Duration.ofSeconds(3);

    private final Executor eventLoop;
    private CompletableFuture<Void> task = CompletableFuture.completedFuture(null);
    private Deadline due = Deadline.now();
    private Deadline busyUntil = Deadline.now();

    EventLoopMeter(Executor eventLoop) {
        this.eventLoop = eventLoop;
    }

    boolean isBusy() {
        if (task.isDone()) {
            task = CompletableFuture.runAsync(() -> {}, eventLoop);
            due = Deadline.in(SLOW);
        } else if (due.hasPassed()) {
            busyUntil = Deadline.in(MEMORY);
        }
        return !busyUntil.hasPassed();
    }
}
