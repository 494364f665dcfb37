package dev.mainstay.server.kv;

import com.google.protobuf.MessageLite;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The place where one unary call is answered, once, from whichever thread has the answer.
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
        // Without a handler an answer to a cancelled call is an exception where it is sent.
        call.setOnCancelHandler(() -> {});
        return new UnaryReply<>(call);
    }

    /// As [#to]; `cancelled` hears when the client gives up.
    static <T> UnaryReply<T> to(StreamObserver<T> observer, Runnable cancelled) {
        var call = (ServerCallStreamObserver<T>) observer;
        call.setOnCancelHandler(cancelled);
        return new UnaryReply<>(call);
    }

    void send(T answer) {
        if (sends(call, answer)) {
            call.onCompleted();
        }
    }

    /// For an answer that can be made once more: if there is no room for it now, it is forgotten,
    /// and `again` runs when there is, on any thread, which it must not keep for long.
    void sendInTurn(T answer, Runnable again) {
        if (!(answer instanceof MessageLite message) || turn.isNow(message, again)) {
            send(answer);
        }
    }

    /// False if there was no native memory for the message, as clients that read nothing may use it
    /// up: then the call was ended, and is not to be touched any more.
    static <T> boolean sends(StreamObserver<T> call, T message) {
        try {
            call.onNext(message);
            return true;
        } catch (OutOfMemoryError e) {
            // That of the heap is not seen here: the process ends by it.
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
