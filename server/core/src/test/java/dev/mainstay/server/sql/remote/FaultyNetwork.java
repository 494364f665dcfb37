package dev.mainstay.server.sql.remote;

import dev.mainstay.statemachine.mvcc.ByteSource;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/// The network between [LinkedNodes]. As with TCP, a call that has lost a message delivers no later
/// one in that direction.
final class FaultyNetwork implements ClientInterceptor {
    /// Volatile, like the next field: written by the test.
    volatile boolean losesRequests;

    volatile boolean losesResponses;

    /// The follower's requests so far.
    final Queue<LinkProtocol.Op> sent = new ConcurrentLinkedQueue<>();

    private Runnable reset = () -> {};

    /// Breaks the newest call. Runs on the follower's event loop.
    void reset() {
        reset.run();
    }

    @Override
    public <Q, A> ClientCall<Q, A> interceptCall(
            MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
        return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
            private boolean isMute;
            private boolean isDeaf;

            @Override
            public void start(ClientCall.Listener<A> listener, Metadata headers) {
                reset =
                        () -> {
                            isMute = true;
                            cancel("connection reset", null);
                        };
                super.start(
                        new SimpleForwardingClientCallListener<>(listener) {
                            @Override
                            public void onMessage(A message) {
                                isDeaf |= losesResponses;
                                if (!isDeaf) {
                                    super.onMessage(message);
                                }
                            }
                        },
                        headers);
            }

            @Override
            public void sendMessage(Q message) {
                var in = new ByteSource((byte[]) message);
                var _ = in.varint();
                sent.add(LinkProtocol.Op.of(in.int8()));
                isMute |= losesRequests;
                if (!isMute) {
                    super.sendMessage(message);
                }
            }
        };
    }
}
