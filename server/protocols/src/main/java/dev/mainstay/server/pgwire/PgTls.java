package dev.mainstay.server.pgwire;

import dev.mainstay.server.security.Tls;
import java.io.IOException;
import java.security.cert.X509Certificate;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/// Switches a client's connection to TLS, after SSLRequest or by direct negotiation.
final class PgTls {

    /// The first byte of a direct TLS handshake.
    static final int HANDSHAKE = 0x16;

    private static final String PROTOCOL = "postgresql";

    private final @Nullable Tls tls;
    private final ClientSocket socket;
    private final MessageReader in;
    private @Nullable Secured secured;

    private record Secured(SSLEngine engine, TlsTransport transport) {}

    PgTls(@Nullable Tls tls, ClientSocket socket, MessageReader in) {
        this.tls = tls;
        this.socket = socket;
        this.in = in;
    }

    /// Returns null in plain text.
    @Nullable SSLSession session() {
        return secured == null ? null : secured.engine.getSession();
    }

    /// Returns whether TLS is configured and not yet in use.
    boolean canBegin() {
        return tls != null && secured == null;
    }

    /// Runs the handshake after the response to SSLRequest.
    void begin() throws IOException {
        secure(new byte[0]);
    }

    /// Runs a direct handshake, without SSLRequest. The client must name PostgreSQL by ALPN,
    /// because clients of other protocols could be tricked into connecting to this port.
    void beginDirect() throws IOException {
        var secure = secure(in.takeAll());
        if (!PROTOCOL.equals(secure.getApplicationProtocol())) {
            throw new ProtocolViolation("direct TLS without ALPN " + PROTOCOL);
        }
    }

    private SSLEngine secure(byte[] consumed) throws IOException {
        if (tls == null) {
            throw new ProtocolViolation("TLS is not configured");
        }
        var engine = tls.context().createSSLEngine();
        engine.setUseClientMode(false);
        engine.setWantClientAuth(tls.requiresClientCertificate());
        var parameters = engine.getSSLParameters();
        parameters.setApplicationProtocols(new String[] {PROTOCOL});
        engine.setSSLParameters(parameters);
        secured = new Secured(engine, socket.secure(engine, consumed));
        return engine;
    }

    /// Returns the client's certificate chain; null if it sent none.
    X509Certificate @Nullable [] clientChain() {
        return Tls.peerChain(session());
    }

    /// See [Tls#endPoint]; null in plain text.
    byte @Nullable [] endPoint() {
        return secured == null ? null : Tls.endPoint(secured.engine.getSession());
    }

    /// Shuts TLS down, so that the client sees a clean end.
    void end() throws IOException {
        if (secured != null) {
            secured.transport.close();
        }
    }
}
