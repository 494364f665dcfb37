package dev.mainstay.server.transport;

import dev.mainstay.consensus.ThrottledWarnings;
import io.grpc.Attributes;
import io.grpc.Context;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Grpc;
import io.grpc.InternalMetadata;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerStreamTracer;
import io.grpc.Status;
import java.net.SocketAddress;
import java.util.LinkedHashSet;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Limits the memory of partly received requests on the gRPC port, and of large unary requests
/// until they are answered.
///
/// gRPC keeps a call and its partial request until the client sends the rest, however long that
/// takes, so stalled clients could exhaust the memory. Over the limit, the connection of the oldest
/// request is closed: a healthy request takes milliseconds.
///
/// Must be registered both as stream tracer and as interceptor.
final class RequestBudget extends ServerStreamTracer.Factory implements ServerInterceptor {

    private static final Logger LOG = LoggerFactory.getLogger(RequestBudget.class);

    private static final Context.Key<Request> REQUEST = Context.key("request");

    /// Enough for about eighty of the largest requests at once.
    private static final long BYTES_MAX = 128L << 20;

    /// The overhead of a call besides its headers and request, rounded down so that a client may
    /// begin as many calls as a connection allows without being disconnected.
    private static final long CALL_BYTES = 2 << 10;

    private static final long LARGE_BYTES_MIN = 32 << 10;

    private final Consumer<Attributes> hangUp;

    /// Oldest first. Guarded by `this`, like `total`.
    private final LinkedHashSet<Request> requests = new LinkedHashSet<>();

    private long total;

    private final ThrottledWarnings warnings = new ThrottledWarnings();

    /// @param hangUp closes the connection with these attributes
    RequestBudget(Consumer<Attributes> hangUp) {
        this.hangUp = hangUp;
    }

    @Override
    public ServerStreamTracer newServerStreamTracer(String method, Metadata headers) {
        long bytes = 0;
        for (var part : InternalMetadata.serialize(headers)) {
            bytes += part.length;
        }
        return new Request(CALL_BYTES + bytes);
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        var request = REQUEST.get();
        return new SimpleForwardingServerCallListener<>(next.startCall(call, headers)) {
            @Override
            public void onHalfClose() {
                request.onHalfClose();
                super.onHalfClose();
            }
        };
    }

    /// Charges `bytes` to `request`, and returns the connection to close if that exceeds the limit.
    private synchronized @Nullable Attributes count(Request request, long bytes) {
        requests.add(request);
        total += bytes - request.counted;
        request.counted = bytes;
        if (total <= BYTES_MAX) {
            return null;
        }
        var connection = requests.getFirst().connection;
        var address = connection.get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR);
        requests.stream().filter(one -> one.isFrom(address)).toList().forEach(this::remove);
        return connection;
    }

    private synchronized void remove(Request request) {
        requests.remove(request);
        total -= request.counted;
        request.counted = 0;
    }

    private void close(Attributes connection) {
        logClosed(connection.get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR));
        hangUp.accept(connection);
    }

    private void logClosed(@Nullable SocketAddress address) {
        if (warnings.isDue()) {
            LOG.warn(
                    "hangs up on {}: unfinished requests take too much memory, and the oldest is"
                            + " its own. Of others it tells once a minute",
                    address);
        } else {
            LOG.debug("hangs up on {}", address);
        }
    }

    /// Traces one call's request; for a stream, the message being received. Called on the
    /// connection's event loop.
    private final class Request extends ServerStreamTracer {

        private final long callBytes;

        private Attributes connection = Attributes.EMPTY;

        private boolean isOnlyOne;

        /// The bytes received so far.
        private long bytes;

        /// The bytes charged to the budget, or 0. Written by the budget only.
        private volatile long counted;

        Request(long callBytes) {
            this.callBytes = callBytes;
        }

        @Override
        public Context filterContext(Context context) {
            return context.withValue(REQUEST, this);
        }

        @Override
        public void serverCallStarted(ServerCallInfo<?, ?> call) {
            connection = call.getAttributes();
            isOnlyOne = call.getMethodDescriptor().getType().clientSendsOneMessage();
            // A stream may stay silent indefinitely.
            if (isOnlyOne) {
                count();
            }
        }

        @Override
        public void inboundWireSize(long more) {
            bytes += more;
            count();
        }

        private void count() {
            var gone = RequestBudget.this.count(this, callBytes + bytes);
            if (gone != null) {
                close(gone);
            }
        }

        private boolean isFrom(@Nullable SocketAddress address) {
            return Objects.equals(connection.get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR), address);
        }

        @Override
        public void inboundMessageRead(int number, long wireBytes, long plainBytes) {
            if (!isOnlyOne) {
                release();
            }
        }

        /// Called when the client has half-closed the call, which only then begins its work.
        void onHalfClose() {
            if (bytes < LARGE_BYTES_MIN) {
                release();
            }
        }

        @Override
        public void streamClosed(Status status) {
            release();
        }

        private void release() {
            if (counted > 0) {
                remove(this);
            }
            bytes = 0;
        }
    }
}
