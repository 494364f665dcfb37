package dev.mainstay.server.kv;

import com.google.protobuf.MessageLite;
import dev.mainstay.client.proto.CommitResponse;
import dev.mainstay.client.proto.DeleteRangeResponse;
import dev.mainstay.client.proto.PutResponse;
import dev.mainstay.client.proto.TxnResponse;
import io.grpc.Context;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import org.jspecify.annotations.Nullable;

/// Limits the bytes of large responses that clients have not yet read.
///
/// gRPC buffers a response in native memory whether or not its client reads, so clients that
/// request much and read nothing could exhaust that memory. The response to a read waits for its
/// [Turn]. The response to a write fails if there is no room. Streams are not counted, because they
/// wait until their client reads. Thread-safe.
final class ResponseBudget implements ServerInterceptor {

    /// The largest response. It is a fraction of the process's native memory limit
    /// (`bin/jvm.options`).
    static final long ANSWER_BYTES_MAX = 48L << 20;

    /// Smaller responses are not counted, because other limits bound their number.
    private static final int COUNTED_BYTES_MIN = 4 << 10;

    private static final Context.Key<Turn> TURN = Context.key("answer-turn");

    private final ResponseQueue queue = new ResponseQueue(ANSWER_BYTES_MAX);

    /// Reserves room for the response of one call.
    interface Turn {

        /// Returns whether the response may be sent now. If not, the caller discards it, and
        /// `again` runs when there is room for one of that size. `again` runs on any thread and
        /// must be quick.
        boolean isNow(MessageLite answer, Runnable again);
    }

    /// Returns the turn of the call that this thread is serving.
    static Turn turn() {
        var turn = TURN.get();
        return turn == null ? (_, _) -> true : turn;
    }

    /// Detects clients that do not read their responses. Call this about once a second.
    void checkSlowClients(long now) {
        queue.checkSlowClients(now);
    }

    private static EtcdError tooLarge(MessageLite answer) {
        return reportsChange(answer) ? EtcdError.DONE_AND_TOO_LARGE : EtcdError.ANSWER_TOO_LARGE;
    }

    private static boolean reportsChange(MessageLite answer) {
        return switch (answer) {
            case PutResponse _, DeleteRangeResponse _ -> true;
            case TxnResponse txn ->
                    txn.getResponsesList().stream()
                            .anyMatch(step ->
                                    step.hasResponsePut()
                                            || step.getResponseDeleteRange().getDeleted() > 0
                                            || reportsChange(step.getResponseTxn()));
            default -> false;
        };
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        if (call.getMethodDescriptor().getType() != MethodType.UNARY) {
            return next.startCall(call, headers);
        }
        var counted = new Counted<>(call);
        return new SimpleForwardingServerCallListener<>(next.startCall(counted, headers)) {

            // gRPC calls the service's method from here.
            @Override
            public void onHalfClose() {
                Context.current().withValue(TURN, counted).run(super::onHalfClose);
            }

            @Override
            public void onComplete() {
                counted.over();
                super.onComplete();
            }

            @Override
            public void onCancel() {
                counted.over();
                super.onCancel();
            }
        };
    }

    /// A unary call whose response is counted. One thread sends the response, and another ends the
    /// call.
    private final class Counted<Q, A> extends SimpleForwardingServerCall<Q, A> implements Turn {

        private final ResponseQueue.Reservation reservation;
        private boolean isRefused; // guarded by `this`

        Counted(ServerCall<Q, A> call) {
            super(call);
            reservation = new ResponseQueue.Reservation(call.getAttributes());
        }

        @Override
        public boolean isNow(MessageLite answer, Runnable again) {
            long bytes = answer.getSerializedSize();
            return bytes < COUNTED_BYTES_MIN
                    || bytes > ANSWER_BYTES_MAX
                    || queue.reserveOrQueue(reservation, bytes, again);
        }

        @Override
        public void sendMessage(A message) {
            var refusal = message instanceof MessageLite answer ? count(answer) : null;
            if (refusal == null) {
                super.sendMessage(message);
            } else if (message instanceof CommitResponse committed) {
                sendOutcome(committed);
            } else {
                super.close(refusal, new Metadata());
            }
        }

        /// Reports that a transaction was applied, without the answers for which there is no room.
        @SuppressWarnings("unchecked") // A is what `committed` is
        private void sendOutcome(CommitResponse committed) {
            synchronized (this) {
                isRefused = false;
            }
            super.sendMessage((A) StoreService.withoutSteps(committed));
        }

        /// Reserves room for a response. Returns null on success, else the error to send instead.
        private synchronized @Nullable Status count(MessageLite answer) {
            long bytes = answer.getSerializedSize();
            if (bytes < COUNTED_BYTES_MIN) {
                return null;
            }
            if (bytes > ANSWER_BYTES_MAX) {
                isRefused = true;
                return tooLarge(answer).status();
            }
            isRefused = !queue.tryReserve(reservation, bytes);
            // On a timeout, clients retry reads, and do not assume that a write has failed.
            return isRefused ? EtcdError.TIMED_OUT.status() : null;
        }

        @Override
        public void close(Status status, Metadata trailers) {
            if (!wasRefused()) {
                super.close(status, trailers);
            }
        }

        private synchronized boolean wasRefused() {
            return isRefused;
        }

        void over() {
            queue.release(reservation);
        }
    }
}
