package dev.mainstay.server.peer;

import dev.mainstay.consensus.Peers;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.ClientResponseObserver;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/// A stream of requests for one member's term, answered in order. There is one request for every
/// few reads, and a unary call for each would cost both sides several times as much. Any thread.
final class TermStream implements ClientResponseObserver<TermRequest, TermResponse> {

    static final String SERVICE = "mainstay.peer.Terms";

    static final MethodDescriptor<TermRequest, TermResponse> ASK =
            MethodDescriptor.<TermRequest, TermResponse>newBuilder()
                    .setType(MethodDescriptor.MethodType.BIDI_STREAMING)
                    .setFullMethodName(MethodDescriptor.generateFullMethodName(SERVICE, "Ask"))
                    .setRequestMarshaller(ProtoUtils.marshaller(TermRequest.getDefaultInstance()))
                    .setResponseMarshaller(ProtoUtils.marshaller(TermResponse.getDefaultInstance()))
                    .build();

    /// How long unary calls are used for a member whose build lacks this stream. It may be upgraded
    /// at any time.
    private static final long OLD_NANOS = TimeUnit.SECONDS.toNanos(30);

    private record Request(LongConsumer answer, long since) {}

    private final TermRequest request;
    private final Consumer<LongConsumer> unaryCall;
    private final long timeoutNanos;

    /// Guarded by `this`, like all below.
    private final Queue<Request> open = new ArrayDeque<>();

    private @Nullable ClientCallStreamObserver<TermRequest> call;
    private boolean isBroken;

    /// When the member last reported that it lacks this stream.
    private @Nullable Long oldSince;

    /// @param unaryCall requests the term by a unary call
    /// @param timeoutNanos after which a missing response breaks the stream
    TermStream(TermRequest request, Consumer<LongConsumer> unaryCall, long timeoutNanos) {
        this.request = request;
        this.unaryCall = unaryCall;
        this.timeoutNanos = timeoutNanos;
    }

    void open(Channel channel) {
        ClientCalls.asyncBidiStreamingCall(channel.newCall(ASK, CallOptions.DEFAULT), this);
    }

    @Override
    public synchronized void beforeStart(ClientCallStreamObserver<TermRequest> started) {
        call = started;
    }

    /// Returns whether this stream should be replaced by a new one.
    synchronized boolean isOver() {
        return isBroken && (oldSince == null || System.nanoTime() - oldSince > OLD_NANOS);
    }

    void ask(LongConsumer answer) {
        boolean isAsked;
        boolean isOld;
        synchronized (this) {
            long now = System.nanoTime();
            var first = open.peek();
            var stream = isBroken ? null : call;
            if (stream != null && first != null && now - first.since > timeoutNanos) {
                isBroken = true;
                stream.cancel("no answer", null);
                stream = null;
            }
            isOld = oldSince != null;
            isAsked = stream != null;
            if (stream != null) {
                open.add(new Request(answer, now));
                stream.onNext(request);
            }
        }
        if (isOld) {
            unaryCall.accept(answer);
        } else if (!isAsked) {
            answer.accept(Peers.NO_ANSWER);
        }
    }

    @Override
    public void onNext(TermResponse response) {
        Request pending;
        synchronized (this) {
            pending = open.poll();
        }
        if (pending != null) {
            pending.answer.accept(response.getTerm());
        }
    }

    @Override
    public void onError(Throwable t) {
        if (Status.fromThrowable(t).getCode() == Status.Code.UNIMPLEMENTED) {
            end(true).forEach(pending -> unaryCall.accept(pending.answer));
        } else {
            onCompleted();
        }
    }

    @Override
    public void onCompleted() {
        end(false).forEach(pending -> pending.answer.accept(Peers.NO_ANSWER));
    }

    private synchronized List<Request> end(boolean isOld) {
        isBroken = true;
        oldSince = isOld ? (Long) System.nanoTime() : null;
        var left = new ArrayList<>(open);
        open.clear();
        return left;
    }
}
