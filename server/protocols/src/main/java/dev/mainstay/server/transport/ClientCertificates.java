package dev.mainstay.server.transport;

import dev.mainstay.server.kv.json.PortUnification;
import dev.mainstay.server.security.ThrottledAudit;
import dev.mainstay.server.security.Tls;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import io.netty.util.ReferenceCountUtil;
import java.net.InetSocketAddress;
import java.security.cert.X509Certificate;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import javax.net.ssl.SSLHandshakeException;
import org.jspecify.annotations.Nullable;

/// Tracks the client certificates of the gRPC port's connections, gRPC or HTTP/1.1, audits them,
/// and closes connections whose certificate is not trusted. Any thread.
final class ClientCertificates {

    private static final String API = "etcd";

    private final Tls tls;
    private final ThrottledAudit audit = new ThrottledAudit();
    private final Map<Channel, X509Certificate[]> open = new ConcurrentHashMap<>();

    ClientCertificates(Tls tls) {
        this.tls = tls;
    }

    /// Returns the handler for one connection, which goes right after the TLS handler.
    ChannelHandler newHandler() {
        return new CertificateCheck();
    }

    /// Closes the connections whose certificates are no longer trusted.
    void closeUntrusted() {
        open.forEach((connection, chain) -> {
            if (!tls.isTrusted(chain)) {
                reject(connection, chain);
            }
        });
    }

    private void reject(Channel connection, X509Certificate[] chain) {
        audit.refused(API, name(chain), from(connection), "the certificate is taken no more");
        PortUnification.hangUp(connection);
    }

    private static String name(X509Certificate[] chain) {
        return Objects.requireNonNullElse(Tls.commonName(chain), "");
    }

    private static String from(Channel connection) {
        return connection.remoteAddress() instanceof InetSocketAddress address
                ? address.getAddress().getHostAddress()
                : "-";
    }

    /// Checks the certificate before the first byte passes, because a handshake that resumes an
    /// earlier session does not. Runs on the connection's event loop.
    private final class CertificateCheck extends ChannelInboundHandlerAdapter {

        @Override
        public void channelRead(ChannelHandlerContext context, Object bytes) {
            var connection = context.channel();
            var chain = clientChain(connection);
            if (chain != null && !tls.isTrusted(chain)) {
                ReferenceCountUtil.release(bytes);
                reject(connection, chain);
                return;
            }
            if (chain != null) {
                open.put(connection, chain);
                var _ = connection.closeFuture().addListener(_ -> open.remove(connection));
                audit.loggedIn(API, name(chain), from(connection), "certificate");
            }
            context.fireChannelRead(bytes);
            if (!context.isRemoved()) {
                context.pipeline().remove(this);
            }
        }

        private static X509Certificate @Nullable [] clientChain(Channel connection) {
            var secured = connection.pipeline().get(SslHandler.class);
            return secured == null ? null : Tls.peerChain(secured.engine().getSession());
        }

        @Override
        public void userEventTriggered(ChannelHandlerContext context, Object event) {
            if (event instanceof SslHandshakeCompletionEvent end
                    && end.cause() instanceof SSLHandshakeException why) {
                audit.refused(API, "", from(context.channel()), String.valueOf(why.getMessage()));
            }
            context.fireUserEventTriggered(event);
        }
    }
}
