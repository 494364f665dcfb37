package dev.mainstay.support;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/// A call that no interrupt ends, on a thread of its own, so that the caller can stop waiting. The
/// call then goes on: a write that has timed out may still arrive. Whatever the call throws goes to
/// its result, and never ends the node. Thread-safe.
public final class BoundedCall<T> extends CompletableFuture<T> {

    private static final long STEP_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final String callee;

    /// A call to a mount, a name server or another service outside the cluster.
    public interface External<T extends @Nullable Object, E extends Exception> {
        T call() throws E;
    }

    /// An [External] call without a result.
    public interface ExternalAction {
        void run() throws IOException;
    }

    private BoundedCall(String callee) {
        this.callee = callee;
    }

    /// @param callee what is called, for the message that it does not answer
    public static <T> BoundedCall<T> start(String callee, Callable<T> work) {
        var call = new BoundedCall<T>(callee);
        try {
            Threads.platform("call").start(() -> call.run(work));
        } catch (OutOfMemoryError e) {
            // The system has no thread left. That is temporary, and must not end the caller.
            call.completeExceptionally(e);
        }
        return call;
    }

    private void run(Callable<T> work) {
        try {
            complete(work.call());
        } catch (Exception | Error e) {
            completeExceptionally(e);
        }
    }

    /// Returns whether the call ends in time. A pause of this process counts as a second at most.
    public boolean awaitDone(Duration timeout) throws InterruptedIOException {
        for (long left = timeout.toNanos(); left > 0 && !isDone(); left -= STEP_NANOS) {
            try {
                get(Math.min(left, STEP_NANOS), TimeUnit.NANOSECONDS);
            } catch (ExecutionException | TimeoutException _) {
                // The loop's condition tells the two apart.
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
                throw new InterruptedIOException("interrupted");
            }
        }
        return isDone();
    }

    /// @throws IOException if the call fails or times out, or if the caller is interrupted
    public T await(Duration timeout) throws IOException {
        if (!awaitDone(timeout)) {
            throw new IOException(callee + " does not answer");
        }
        if (!isCompletedExceptionally()) {
            return resultNow();
        }
        throw switch (exceptionNow()) {
            case AssertionError broken -> throw broken;
            case IOException failure -> failure;
            case Throwable other -> new IOException(callee + ": " + other, other);
        };
    }

    /// Makes a call that may never return, on the calling thread. A node that stops meanwhile does
    /// not wait for that thread, and does not interrupt it: the interrupt would hang in closing the
    /// thread's file. If the call returns after all, it throws [ThreadOwner.Stopped], so the thread
    /// never goes on with a closed store. The call itself must use no store.
    public static <T extends @Nullable Object, E extends Exception> T mayHang(External<T, E> call)
            throws E {
        var owner = ThreadOwner.current();
        if (!owner.beginHanging()) {
            return call.call();
        }
        try {
            return call.call();
        } finally {
            owner.endHanging();
        }
    }

    /// Like [#mayHang], for a call without a result.
    public static void runMayHang(ExternalAction action) throws IOException {
        var _ =
                mayHang(() -> {
                    action.run();
                    return action;
                });
    }
}
