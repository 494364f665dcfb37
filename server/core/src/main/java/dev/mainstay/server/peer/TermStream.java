package dev.mainstay.server.peer;

import dev.mainstay.consensus.Peers;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.ClientResponseObserver;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/// A stream of requests for one member's term, answered in order. There is one request for every
/// few reads, and a unary call for each would cost both sides several times as much. Any thread.
final class TermStream implements ClientResponseObserver<TermRequest, TermResponse> {

    static final String SERVICE = "mainstay.peer.Terms";

    static final MethodDescriptor<TermRequest, TermResponse> ASK =
            Rpcs.method(
                    SERVICE,
                    "Ask",
                    MethodType.BIDI_STREAMING,
                    TermRequest.getDefaultInstance(),
                    TermResponse.getDefaultInstance());

    private record Request(LongConsumer answer, long since) {}

    private final TermRequest request;
    private final long timeoutNanos;

    /// Guarded by `this`, like all below.
    private final Queue<Request> open = new ArrayDeque<>();

    private @Nullable ClientCallStreamObserver<TermRequest> call;
    private boolean isBroken;

    /// @param timeoutNanos after which a missing response breaks the stream
    TermStream(TermRequest request, long timeoutNanos) {
        this.request = request;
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
        return isBroken;
    }

    void ask(LongConsumer answer) {
        boolean isAsked;
        synchronized (this) {
            long now = System.nanoTime();
            var first = open.peek();
            var stream = isBroken ? null : call;
            if (stream != null && first != null && now - first.since > timeoutNanos) {
                isBroken = true;
                stream.cancel("no answer", null);
                stream = null;
            }
            isAsked = stream != null;
            if (stream != null) {
                open.add(new Request(answer, now));
                stream.onNext(request);
            }
        }
        if (!isAsked) {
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
        onCompleted();
    }

    @Override
    public void onCompleted() {
        end().forEach(pending -> pending.answer.accept(Peers.NO_ANSWER));
    }

    private synchronized List<Request> end() {
        isBroken = true;
        var left = new ArrayList<>(open);
        open.clear();
        return left;
    }
}
