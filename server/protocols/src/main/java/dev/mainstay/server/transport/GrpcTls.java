package dev.mainstay.server.transport;

import dev.mainstay.server.config.NodeConfig;
import dev.mainstay.server.security.Tls;
import io.grpc.netty.GrpcSslContexts;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.ssl.ApplicationProtocolConfig;
import io.netty.handler.ssl.ApplicationProtocolConfig.Protocol;
import io.netty.handler.ssl.ApplicationProtocolConfig.SelectedListenerFailureBehavior;
import io.netty.handler.ssl.ApplicationProtocolConfig.SelectorFailureBehavior;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.OptionalSslHandler;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// TLS on the gRPC port and on connections to other nodes' gRPC ports.
///
/// @param server the context for incoming connections
/// @param members the context for connections to other nodes; null while they use plain text
/// @param isRequired whether other machines must use TLS
public record GrpcTls(
        SslContext server,
        @Nullable SslContext members,
        boolean isRequired,
        ClientCertificates clientCertificates) {

    private static final int HANDSHAKE = 0x16;

    /// Returns null if TLS is not configured.
    public static @Nullable GrpcTls of(@Nullable Tls tls, NodeConfig.Security security)
            throws IOException {
        if (tls == null) {
            return null;
        }
        var server =
                SslContextBuilder.forServer(tls.keys())
                        .trustManager(tls.trust())
                        .clientAuth(
                                tls.requiresClientCertificate()
                                        ? ClientAuth.REQUIRE
                                        : ClientAuth.NONE)
                        .sslProvider(SslProvider.JDK)
                        .sessionTimeout(Tls.SESSION_SECONDS)
                        .applicationProtocolConfig(
                                new ApplicationProtocolConfig(
                                        Protocol.ALPN,
                                        SelectorFailureBehavior.NO_ADVERTISE,
                                        SelectedListenerFailureBehavior.ACCEPT,
                                        // A client that offers both is not a gRPC client.
                                        List.of("http/1.1", "h2")))
                        .build();
        var client =
                SslContextBuilder.forClient()
                        .keyManager(tls.keys())
                        .trustManager(tls.memberTrust());
        return new GrpcTls(
                server,
                security.areMembersEncrypted()
                        ? GrpcSslContexts.configure(client, SslProvider.JDK).build()
                        : null,
                security.isTlsRequired(),
                new ClientCertificates(tls));
    }

    /// Returns the first handler of a new connection, which detects whether it uses TLS.
    ChannelHandler newDetector() {
        return new TlsDetector(server, isRequired, clientCertificates.newHandler());
    }

    private static final class TlsDetector extends OptionalSslHandler {

        private final boolean isRequired;
        private final ChannelHandler certificateCheck;

        private TlsDetector(
                SslContext context, boolean isRequired, ChannelHandler certificateCheck) {
            super(context);
            this.isRequired = isRequired;
            this.certificateCheck = certificateCheck;
        }

        @Override
        public void handlerAdded(ChannelHandlerContext context) {
            context.pipeline().addAfter(context.name(), null, certificateCheck);
        }

        @Override
        protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out)
                throws Exception {
            boolean isPlain = in.isReadable() && in.getByte(in.readerIndex()) != HANDSHAKE;
            if (isPlain && isRequired && !isLoopback(context)) {
                in.skipBytes(in.readableBytes());
                var _ = context.close();
                return;
            }
            super.decode(context, in, out);
        }

        private static boolean isLoopback(ChannelHandlerContext context) {
            return context.channel().remoteAddress() instanceof InetSocketAddress address
                    && address.getAddress().isLoopbackAddress();
        }
    }
}
