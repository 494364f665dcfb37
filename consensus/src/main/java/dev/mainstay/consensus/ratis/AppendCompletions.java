package dev.mainstay.consensus.ratis;

import dev.mainstay.support.Deadline;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.thirdparty.com.google.common.util.concurrent.ForwardingExecutorService;
import org.jspecify.annotations.Nullable;

/// Lets the thread that has received an AppendEntries request also complete it.
///
/// Ratis completes each request in a thread pool, because the log's writer must not take the log's
/// lock. The receiving thread waits meanwhile, so that costs two more thread switches for a
/// heartbeat and one for entries. This class takes the pool's place, and passes a task on to the
/// pool unless such a thread can run it. Thread-safe.
final class AppendCompletions extends ForwardingExecutorService {

    /// After so long a slow disk is left to the pool, and the caller can send keepalives.
    private static final Duration WAIT_MAX = Duration.ofMillis(100);

    /// Is bound while a thread passes a request to Ratis.
    private static final ScopedValue<Boolean> RECEIVING = ScopedValue.newInstance();

    /// A thread that waits for the disk, and the task that it is given.
    private static final class Waiter {
        final Thread thread = Thread.currentThread();
        final CompletableFuture<Runnable> task = new CompletableFuture<>();
    }

    private final ExecutorService pool;
    private final AtomicReference<@Nullable Waiter> waiting = new AtomicReference<>();

    AppendCompletions(ExecutorService pool) {
        this.pool = pool;
    }

    /// Replaces the division's pool.
    static AppendCompletions install(RaftServer.Division division) {
        var completions =
                new AppendCompletions((ExecutorService) RatisInternals.EXECUTOR.get(division));
        RatisInternals.EXECUTOR.set(division, completions);
        return completions;
    }

    /// Runs a request that waits for nothing.
    <A> CompletableFuture<A> heartbeat(Supplier<CompletableFuture<A>> request) {
        return ScopedValue.where(RECEIVING, true).call(request::get);
    }

    /// Runs a request that waits for the disk. The result is usually complete.
    ///
    /// @param meanwhile uses the wait, for as long as its argument returns true
    <A> CompletableFuture<A> entries(
            Supplier<CompletableFuture<A>> request, Consumer<BooleanSupplier> meanwhile) {
        var waiter = new Waiter();
        if (!waiting.compareAndSet(null, waiter)) {
            return heartbeat(request);
        }
        try {
            var answer = heartbeat(request);
            var _ = answer.whenComplete((_, _) -> wake(waiter));
            var end = Deadline.in(WAIT_MAX);
            BooleanSupplier isWaiting =
                    () -> !answer.isDone() && !waiter.task.isDone() && !end.hasPassed();
            meanwhile.accept(isWaiting);
            while (isWaiting.getAsBoolean()) {
                LockSupport.parkNanos(this, end.remainingNanos());
            }
            return answer;
        } finally {
            waiting.set(null);
            if (!waiter.task.complete(() -> {})) {
                waiter.task.join().run();
            }
        }
    }

    private static void wake(Waiter waiter) {
        if (!waiter.thread.equals(Thread.currentThread())) {
            LockSupport.unpark(waiter.thread);
        }
    }

    @Override
    public void execute(Runnable task) {
        var waiter = waiting.get();
        if (RECEIVING.isBound()) {
            task.run();
        } else if (waiter != null && waiter.task.complete(task)) {
            wake(waiter);
        } else {
            pool.execute(task);
        }
    }

    @Override
    protected ExecutorService delegate() {
        return pool;
    }
}
