package dev.mainstay.support;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/// A call that no interrupt ends, such as one to a dead mount or to a name server. It runs on a
/// thread of its own, so that the caller can stop waiting. Thread-safe.
///
/// The call may never return, so its thread has no [ThreadOwner] and is never joined. A call for
/// which nobody waits any more goes on, even beside a restarted node: a write that has timed out
/// may still arrive. Whatever the call throws goes to its result, and never ends the node.
public final class BoundedCall<T> {

    private static final long STEP_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final CompletableFuture<T> result = new CompletableFuture<>();
    private final String timeoutMessage;

    private BoundedCall(String timeoutMessage) {
        this.timeoutMessage = timeoutMessage;
    }

    /// @param timeoutMessage what [#await] reports if the call has not returned
    public static <T> BoundedCall<T> start(String timeoutMessage, Callable<T> work) {
        var call = new BoundedCall<T>(timeoutMessage);
        try {
            Thread.ofPlatform().daemon().name("bounded-call").start(() -> call.run(work));
        } catch (OutOfMemoryError e) {
            // The system has no thread left. That is temporary, and must not end the caller.
            call.result.completeExceptionally(e);
        }
        return call;
    }

    private void run(Callable<T> work) {
        try {
            result.complete(work.call());
        } catch (Exception | Error e) {
            result.completeExceptionally(e);
        }
    }

    public CompletableFuture<T> result() {
        return result;
    }

    public boolean isDone() {
        return result.isDone();
    }

    /// Waits for the result. A pause of this process counts as a second at most.
    ///
    /// @throws IOException if the call fails or times out, or if the caller is interrupted
    public T await(Duration timeout) throws IOException {
        long left = timeout.toNanos();
        do {
            try {
                return result.get(Math.min(left, STEP_NANOS), TimeUnit.NANOSECONDS);
            } catch (TimeoutException _) {
                left -= STEP_NANOS;
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
                throw new InterruptedIOException("interrupted");
            } catch (ExecutionException e) {
                if (e.getCause() instanceof AssertionError broken) {
                    throw broken;
                }
                throw e.getCause() instanceof IOException failure
                        ? failure
                        : new IOException(e.getCause());
            }
        } while (left > 0);
        throw new IOException(timeoutMessage);
    }
}
