package dev.mainstay.client.internal;

import io.grpc.ClientCall;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.Metadata;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;

/// A call that does nothing once the client's event loop has stopped.
///
/// gRPC hands each operation to the event loop, even after the call has ended, and a stopped loop
/// rejects it. That exception would replace the one which tells the application whether its write
/// may have been committed. The channels are shut down before the loop, so a call that has started
/// tells its listener of the end.
final class CloseTolerantCall<Q, A> extends SimpleForwardingClientCall<Q, A> {

    CloseTolerantCall(ClientCall<Q, A> call) {
        super(call);
    }

    @Override
    public void start(Listener<A> listener, Metadata headers) {
        try {
            super.start(listener, headers);
        } catch (RejectedExecutionException e) {
            listener.onClose(CallFailure.CLOSED.withCause(e), new Metadata());
        }
    }

    @Override
    public void request(int messages) {
        unlessStopped(() -> super.request(messages));
    }

    @Override
    public void sendMessage(Q message) {
        unlessStopped(() -> super.sendMessage(message));
    }

    @Override
    public void halfClose() {
        unlessStopped(super::halfClose);
    }

    @Override
    public void cancel(@Nullable String message, @Nullable Throwable cause) {
        unlessStopped(() -> super.cancel(message, cause));
    }

    private static void unlessStopped(Runnable operation) {
        try {
            operation.run();
        } catch (RejectedExecutionException ignored) {
            // The listener has learned that the call has ended.
        }
    }
}
