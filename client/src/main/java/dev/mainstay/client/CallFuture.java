package dev.mainstay.client;

import dev.mainstay.client.internal.CallFailure;
import dev.mainstay.client.internal.NodeConnection;
import dev.mainstay.client.internal.Receiver;
import dev.mainstay.client.internal.UnaryCall;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import org.jspecify.annotations.Nullable;

/// The future of a call in progress. Cancelling it ends the call.
///
/// @param <A> the protobuf response
/// @param <R> the result that the application gets
abstract class CallFuture<A, R> extends ResultFuture<R> implements Receiver<A> {

    // Set by the thread that starts the call, read by the one that cancels.
    private volatile @Nullable UnaryCall<?, ?> call;

    abstract R convert(A answer, NodeConnection from);

    MainstayException convert(CallFailure fault) {
        return Exceptions.of(fault);
    }

    final void attach(UnaryCall<?, ?> started) {
        call = started;
        if (isCancelled()) {
            started.cancel();
        }
    }

    @Override
    public void answered(A answer, NodeConnection from) {
        try {
            deliver(convert(answer, from));
        } catch (MainstayException e) {
            reject(e);
        }
    }

    @Override
    public void failed(CallFailure fault) {
        reject(convert(fault));
    }

    @Override
    public boolean cancel(boolean mayInterruptIfRunning) {
        boolean cancelled = super.cancel(mayInterruptIfRunning);
        var running = call;
        if (running != null) {
            running.cancel();
        }
        return cancelled;
    }

    /// Waits for one of the SDK's stages. An interrupt cancels the call.
    static <T> T await(CompletionStage<T> stage) throws InterruptedException {
        var future = stage.toCompletableFuture();
        try {
            return future instanceof ResultFuture<T> ours ? ours.getOrCancel() : future.get();
        } catch (InterruptedException e) {
            future.cancel(true);
            throw e;
        } catch (ExecutionException e) {
            throw unwrap(e);
        }
    }

    static MainstayException unwrap(ExecutionException e) {
        if (e.getCause() instanceof MainstayException ours) {
            // Replaces the event loop's stack trace with the caller's, which is more useful.
            ours.fillInStackTrace();
            return ours;
        }
        return new MainstayException("the client failed: " + e.getCause(), e);
    }
}
