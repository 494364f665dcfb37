package dev.mainstay.server.kv.json;

import io.grpc.Attributes;
import io.grpc.Grpc;
import io.grpc.netty.GrpcHttp2ConnectionHandler;
import io.grpc.netty.InternalProtocolNegotiationEvent;
import io.grpc.netty.InternalProtocolNegotiator;
import io.grpc.netty.InternalProtocolNegotiators;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.netty.ProtocolNegotiationEvent;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.AsciiString;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// gRPC and HTTP/1.1 on one port.
///
/// gRPC's hook for this is its protocol negotiator: ours looks at the first bytes and then either
/// lets gRPC's own go on or takes the connection out of gRPC's hands. gRPC still counts such a
/// connection as one of its transports: a server that shuts down closes it.
public final class PortUnification {

    /// How long a connection may take to say what it speaks.
    private static final Duration PATIENCE = Duration.ofSeconds(10);

    private static final Attributes.Key<Channel> CONNECTION =
            Attributes.Key.create("dev.mainstay.connection");

    private static final Attributes.Key<SentBytes> SENT =
            Attributes.Key.create("dev.mainstay.sent");

    private PortUnification() {}

    public static void configure(NettyServerBuilder server, JsonGateway gateway) {
        configure(server, gateway, PATIENCE);
    }

    /// @param door makes what stands before all else on a connection, such as TLS; may give null
    public static void configure(
            NettyServerBuilder server,
            JsonGateway gateway,
            Supplier<? extends @Nullable ChannelHandler> door) {
        configure(server, gateway, PATIENCE, door);
    }

    static void configure(NettyServerBuilder server, JsonGateway gateway, Duration patience) {
        configure(server, gateway, patience, () -> null);
    }

    private static void configure(
            NettyServerBuilder server,
            JsonGateway gateway,
            Duration patience,
            Supplier<? extends @Nullable ChannelHandler> door) {
        server.protocolNegotiator(
                new Negotiator(
                        InternalProtocolNegotiators.serverPlaintext(), gateway, patience, door));
        // gRPC would close every HTTP/1.1 connection when its handshake is not over in two
        // minutes; we have a limit of our own, and it is shorter.
        server.handshakeTimeout(Long.MAX_VALUE, TimeUnit.MILLISECONDS);
    }

    /// Ends the connection of a call with these attributes, and with it all its calls. Does nothing
    /// for a call of the JSON gateway.
    public static void hangUp(Attributes call) {
        var connection = call.get(CONNECTION);
        if (connection != null) {
            hangUp(connection);
        }
    }

    /// The same by its channel, which may have been closed already.
    public static void hangUp(Channel connection) {
        var first = connection.pipeline().firstContext();
        if (first != null) {
            // From before gRPC's handler, which would wait for its streams to end.
            var _ = first.close();
        }
    }

    /// Waits until the connection is closed. Not on the event loop.
    public static void awaitEnd(Attributes call) {
        var connection = call.get(CONNECTION);
        if (connection != null) {
            var _ = connection.closeFuture().awaitUninterruptibly(1, TimeUnit.SECONDS);
        }
    }

    /// Bytes that the system has taken for the client of a call with these attributes.
    public static long sentBytes(Attributes call) {
        var sent = call.get(SENT);
        return sent == null ? 0 : sent.bytes();
    }

    /// gRPC's event that begins its negotiation, with what its calls shall know of `connection`.
    static Object naming(Channel connection, SentBytes sent, Object event) {
        if (!(event instanceof ProtocolNegotiationEvent begins)) {
            return event;
        }
        var attributes =
                InternalProtocolNegotiationEvent.getAttributes(begins).toBuilder()
                        .set(CONNECTION, connection)
                        .set(SENT, sent);
        var secured = connection.pipeline().get(SslHandler.class);
        if (secured != null) {
            attributes.set(Grpc.TRANSPORT_ATTR_SSL_SESSION, secured.engine().getSession());
        }
        return InternalProtocolNegotiationEvent.withAttributes(begins, attributes.build());
    }

    private record Negotiator(
            InternalProtocolNegotiator.ProtocolNegotiator grpc,
            JsonGateway gateway,
            Duration patience,
            Supplier<? extends @Nullable ChannelHandler> door)
            implements InternalProtocolNegotiator.ProtocolNegotiator {

        @Override
        public AsciiString scheme() {
            return grpc.scheme();
        }

        @Override
        public ChannelHandler newHandler(GrpcHttp2ConnectionHandler handler) {
            return new ProtocolDetector(grpc.newHandler(handler), gateway, patience, door.get());
        }

        @Override
        public void close() {
            grpc.close();
        }
    }
}
