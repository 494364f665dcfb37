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
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Serves gRPC and HTTP/1.1 on one port.
///
/// It installs a gRPC protocol negotiator that inspects the first bytes, and then either continues
/// with gRPC's own negotiator or takes the connection over. gRPC still counts such a connection as
/// one of its transports, and closes it at shutdown.
public final class PortUnification {

    /// How long a connection may take to send its first bytes.
    private static final Duration PATIENCE = Duration.ofSeconds(10);

    private static final Attributes.Key<Channel> CONNECTION =
            Attributes.Key.create("dev.mainstay.connection");

    private static final Attributes.Key<SentBytes> SENT =
            Attributes.Key.create("dev.mainstay.sent");

    private PortUnification() {}

    /// @param isHolding whether new connections must wait before their first bytes are read
    /// @param firstHandler supplies the first handler of each connection, such as TLS, or null
    public static void configure(
            NettyServerBuilder server,
            JsonGateway gateway,
            BooleanSupplier isHolding,
            Supplier<? extends @Nullable ChannelHandler> firstHandler) {
        configure(server, gateway, PATIENCE, isHolding, firstHandler);
    }

    static void configure(NettyServerBuilder server, JsonGateway gateway, Duration patience) {
        configure(server, gateway, patience, () -> false, () -> null);
    }

    private static void configure(
            NettyServerBuilder server,
            JsonGateway gateway,
            Duration patience,
            BooleanSupplier isHolding,
            Supplier<? extends @Nullable ChannelHandler> firstHandler) {
        server.protocolNegotiator(
                new Negotiator(
                        InternalProtocolNegotiators.serverPlaintext(),
                        gateway,
                        patience,
                        isHolding,
                        firstHandler));
        // gRPC would close every HTTP/1.1 connection after two minutes, as an unfinished handshake.
        // Our own limit is shorter anyway.
        server.handshakeTimeout(Long.MAX_VALUE, TimeUnit.MILLISECONDS);
    }

    /// Closes the connection of the call with these attributes, ending all its calls. Does nothing
    /// for a call of the JSON gateway.
    public static void hangUp(Attributes call) {
        var connection = call.get(CONNECTION);
        if (connection != null) {
            hangUp(connection);
        }
    }

    /// Closes a connection, which may be closed already.
    public static void hangUp(Channel connection) {
        var first = connection.pipeline().firstContext();
        if (first != null) {
            // Bypass gRPC's handler, which would wait for its streams to end.
            var _ = first.close();
        }
    }

    /// Runs `action` on the event loop once the network connection with these attributes is closed.
    public static void whenClosed(Attributes connection, Runnable action) {
        var closed = Objects.requireNonNull(connection.get(CONNECTION)).closeFuture();
        var _ = closed.addListener(_ -> action.run());
    }

    /// Waits until the connection is closed. Not on the event loop.
    public static void awaitEnd(Attributes call) {
        var connection = call.get(CONNECTION);
        if (connection != null) {
            var _ = connection.closeFuture().awaitUninterruptibly(1, TimeUnit.SECONDS);
        }
    }

    /// Returns the bytes that the operating system has accepted for the connection of this call.
    public static long sentBytes(Attributes call) {
        var sent = call.get(SENT);
        return sent == null ? 0 : sent.bytes();
    }

    /// Adds the connection's details to gRPC's negotiation event, so that its calls see them as
    /// attributes.
    static Object withConnection(Channel connection, SentBytes sent, Object event) {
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
            BooleanSupplier isHolding,
            Supplier<? extends @Nullable ChannelHandler> firstHandler)
            implements InternalProtocolNegotiator.ProtocolNegotiator {

        @Override
        public AsciiString scheme() {
            return grpc.scheme();
        }

        @Override
        public ChannelHandler newHandler(GrpcHttp2ConnectionHandler handler) {
            return new ProtocolDetector(
                    grpc.newHandler(handler), gateway, patience, isHolding, firstHandler.get());
        }

        @Override
        public void close() {
            grpc.close();
        }
    }
}
