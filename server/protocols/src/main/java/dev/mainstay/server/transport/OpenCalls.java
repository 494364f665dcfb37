package dev.mainstay.server.transport;

import dev.mainstay.support.Deadline;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.ServerStreamTracer;
import io.grpc.Status;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Counts the unary calls that are not answered yet. A stopping node waits for them, and for those
/// that clients send before they receive GOAWAY.
final class OpenCalls extends ServerStreamTracer.Factory {

    private static final Logger LOG = LoggerFactory.getLogger(OpenCalls.class);

    /// A client with an open stream is assumed to have received GOAWAY after this much silence.
    private static final Duration QUIET = Duration.ofMillis(250);

    /// The methods of the open unary calls.
    private final Map<OneCall, String> open = new ConcurrentHashMap<>();

    /// The number of open streams by client address; no entry for none.
    private final Map<SocketAddress, Integer> streams = new ConcurrentHashMap<>();

    /// Volatile: written by the event loop, and when the wait begins.
    private volatile Deadline quietFrom = Deadline.in(QUIET);

    @Override
    public ServerStreamTracer newServerStreamTracer(String method, Metadata headers) {
        return new OneCall();
    }

    private final class OneCall extends ServerStreamTracer {

        private boolean isCounted;

        /// Null unless the call is a stream.
        private @Nullable SocketAddress client;

        @Override
        public void serverCallStarted(ServerCallInfo<?, ?> call) {
            isCounted = call.getMethodDescriptor().getType() == MethodType.UNARY;
            if (isCounted) {
                open.put(this, call.getMethodDescriptor().getFullMethodName());
                quietFrom = Deadline.in(QUIET);
                return;
            }
            client = call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR);
            if (client != null) {
                streams.merge(client, 1, Integer::sum);
            }
        }

        @Override
        public void streamClosed(Status status) {
            if (isCounted) {
                open.remove(this);
            } else if (client != null) {
                streams.computeIfPresent(client, (_, count) -> count == 1 ? null : count - 1);
            }
        }
    }

    /// Waits for the calls to end, after GOAWAY was sent. gRPC closes a connection without streams
    /// once its client has confirmed the GOAWAY and has all responses. A connection with a stream
    /// stays open, so only its silence shows that it is done.
    ///
    /// @param connections counts the open connections
    void awaitEnd(IntSupplier connections, Deadline deadline) throws InterruptedException {
        quietFrom = Deadline.in(QUIET);
        var _ = deadline.await(Duration.ofMillis(10), () -> !isBusy(connections.getAsInt()));
        if (!open.isEmpty()) {
            LOG.warn(
                    "stops without answering these calls: {}",
                    open.values().stream()
                            .collect(
                                    Collectors.groupingBy(
                                            method -> method, Collectors.counting())));
        }
    }

    private boolean isBusy(int connections) {
        return !open.isEmpty()
                || connections > streams.size()
                || (connections > 0 && !quietFrom.hasPassed());
    }
}
