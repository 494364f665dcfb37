package dev.mainstay.client;

import dev.mainstay.client.internal.Threads;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/// A future that the application gets. The SDK ends it with [#deliver] or [#reject], which run the
/// application's callbacks on a thread of their own. On the event loop, a callback that blocks
/// would stop all calls and the renewal of all leases.
class ResultFuture<R> extends CompletableFuture<R> {

    private final AtomicBoolean isSettled = new AtomicBoolean();

    // Set by the thread of a blocking method, whose future has no callbacks and so needs no thread.
    private volatile boolean isPrivate;

    /// Runs blocking work on its own thread, which is interrupted if the application ends the
    /// future first.
    ///
    /// @param disposal gets a result that comes too late
    static <R> ResultFuture<R> of(Callable<R> work, Consumer<R> disposal) {
        var future =
                new ResultFuture<R>() {
                    @Override
                    void discard(R result) {
                        disposal.accept(result);
                    }
                };
        var worker =
                Threads.unstarted(
                        "mainstay-wait",
                        () -> {
                            try {
                                future.deliver(work.call());
                            } catch (Exception e) {
                                future.reject(e);
                            }
                        });
        worker.start();
        var unused = future.whenComplete((result, failure) -> worker.interrupt());
        return future;
    }

    /// Disposes of a result that arrived after the caller had given up.
    void discard(R result) {}

    void deliver(R result) {
        Runnable completion =
                () -> {
                    if (!complete(result)) {
                        discard(result);
                    }
                };
        if (!settle(completion)) {
            discard(result);
        }
    }

    /// Fails the future. Returns false if the SDK has ended it before.
    final boolean reject(Throwable failure) {
        return settle(() -> completeExceptionally(failure));
    }

    private boolean settle(Runnable completion) {
        if (isSettled.getAndSet(true)) {
            return false;
        }
        if (isPrivate) {
            completion.run();
        } else {
            Threads.start("mainstay-callback", completion);
        }
        return true;
    }

    /// Waits on behalf of a blocking method. An interrupt cancels the call, or discards its result.
    final R getOrCancel() throws InterruptedException, ExecutionException {
        isPrivate = getNumberOfDependents() == 0;
        try {
            return get();
        } catch (InterruptedException e) {
            if (!cancel(true) && !isCompletedExceptionally()) {
                discard(join());
            }
            throw e;
        }
    }
}
