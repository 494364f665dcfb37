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

/// Bounds the bytes of large answers that clients have not taken yet.
///
/// gRPC puts an answer into native memory when it is given, whether its client reads or not:
/// clients that ask for much and read nothing would use up what the process has. What was read
/// waits for its turn ([Turn]); what was written, and finds no room, is refused. Streams are not
/// counted: they wait until their client reads. Any thread.
final class ResponseBudget implements ServerInterceptor {

    /// Of one answer. A part of the native memory that the process may use (`bin/jvm.options`).
    static final long ANSWER_BYTES_MAX = 48L << 20;

    /// Smaller answers are not counted: their number is bounded by other things.
    private static final int COUNTED_BYTES_MIN = 4 << 10;

    private static final Context.Key<Turn> TURN = Context.key("answer-turn");

    private final ResponseQueue line = new ResponseQueue(ANSWER_BYTES_MAX);

    /// Asks for room for the answer of one call.
    interface Turn {

        /// Whether the answer may be sent now. If not, it is to be forgotten: `again` runs when
        /// there is room for another like it, on any thread, which it must not keep for long.
        boolean isNow(MessageLite answer, Runnable again);
    }

    /// Of the call that this thread is just serving.
    static Turn turn() {
        var turn = TURN.get();
        return turn == null ? (_, _) -> true : turn;
    }

    /// Notes which clients take what they are sent. To be called every second or so.
    void look(long now) {
        line.look(now);
    }

    private static EtcdError tooLarge(MessageLite answer) {
        return tellsOfAChange(answer) ? EtcdError.DONE_AND_TOO_LARGE : EtcdError.ANSWER_TOO_LARGE;
    }

    private static boolean tellsOfAChange(MessageLite answer) {
        return switch (answer) {
            case PutResponse _, DeleteRangeResponse _ -> true;
            case TxnResponse txn ->
                    txn.getResponsesList().stream()
                            .anyMatch(step ->
                                    step.hasResponsePut()
                                            || step.getResponseDeleteRange().getDeleted() > 0
                                            || tellsOfAChange(step.getResponseTxn()));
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

            // Here the service's method is called.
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

    /// A unary call. Its answer comes from one thread, its end from another.
    private final class Counted<Q, A> extends SimpleForwardingServerCall<Q, A> implements Turn {

        private final ResponseQueue.Place place;
        private boolean isRefused; // guarded by `this`

        Counted(ServerCall<Q, A> call) {
            super(call);
            place = new ResponseQueue.Place(call.getAttributes());
        }

        @Override
        public boolean isNow(MessageLite answer, Runnable again) {
            long bytes = answer.getSerializedSize();
            return bytes < COUNTED_BYTES_MIN
                    || bytes > ANSWER_BYTES_MAX
                    || line.takesInTurn(place, bytes, again);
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

        /// That a transaction was carried out is told, also if there is no room for what it found.
        @SuppressWarnings("unchecked") // A is what `committed` is
        private void sendOutcome(CommitResponse committed) {
            synchronized (this) {
                isRefused = false;
            }
            super.sendMessage((A) StoreService.withoutSteps(committed));
        }

        /// Null if it may be sent, else why not.
        private synchronized @Nullable Status count(MessageLite answer) {
            long bytes = answer.getSerializedSize();
            if (bytes < COUNTED_BYTES_MIN) {
                return null;
            }
            if (bytes > ANSWER_BYTES_MAX) {
                isRefused = true;
                return tooLarge(answer).status();
            }
            isRefused = !line.takes(place, bytes);
            // Clients repeat reads after that, and take nothing that may have written for refused.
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
            line.over(place);
        }
    }
}
