package dev.mainstay.server.kv;

import com.google.protobuf.MessageLite;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Sends the one response of a unary call, from any thread.
final class UnaryReply<T> {

    private static final Logger LOG = LoggerFactory.getLogger(UnaryReply.class);

    private final ServerCallStreamObserver<T> call;
    private final ResponseBudget.Turn turn = ResponseBudget.turn();

    private UnaryReply(ServerCallStreamObserver<T> call) {
        this.call = call;
    }

    /// Must be called before the service's method returns.
    static <T> UnaryReply<T> to(StreamObserver<T> observer) {
        var call = (ServerCallStreamObserver<T>) observer;
        // Without a handler, responding to a cancelled call throws.
        call.setOnCancelHandler(() -> {});
        return new UnaryReply<>(call);
    }

    /// Like [#to], and runs `cancelled` if the client cancels.
    static <T> UnaryReply<T> to(StreamObserver<T> observer, Runnable cancelled) {
        var call = (ServerCallStreamObserver<T>) observer;
        call.setOnCancelHandler(cancelled);
        return new UnaryReply<>(call);
    }

    void send(T answer) {
        if (trySend(call, answer)) {
            call.onCompleted();
        }
    }

    /// Sends a response that can be recomputed. If there is no room now, the response is discarded,
    /// and `again` runs when there is. `again` runs on any thread and must be quick.
    void sendInTurn(T answer, Runnable again) {
        if (!(answer instanceof MessageLite message) || turn.isNow(message, again)) {
            send(answer);
        }
    }

    /// Sends a message. Returns false if native memory is exhausted, as clients that do not read
    /// can cause. The call has then been ended and must not be used again.
    static <T> boolean trySend(StreamObserver<T> call, T message) {
        try {
            call.onNext(message);
            return true;
        } catch (OutOfMemoryError e) {
            // This is native memory. Heap exhaustion exits the process and never gets here.
            LOG.warn("a call was ended, as its answer could not be sent: {}", e.getMessage());
            return false;
        }
    }

    void fail(EtcdError error) {
        fail(error.asRuntimeException());
    }

    void fail(StatusRuntimeException status) {
        call.onError(status);
    }
}
