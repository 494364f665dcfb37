package dev.mainstay.server.pgwire;

import dev.mainstay.server.security.Tls;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.security.cert.X509Certificate;
import javax.net.ssl.SSLSocket;
import org.jspecify.annotations.Nullable;

/// Switches a client's connection to TLS, after SSLRequest or by direct negotiation.
final class PgTls {

    /// The first byte of a direct TLS handshake.
    static final int HANDSHAKE = 0x16;

    private static final String PROTOCOL = "postgresql";

    private final @Nullable Tls tls;
    private final Socket socket;
    private final MessageReader in;
    private final MessageWriter out;
    private @Nullable SSLSocket secured;

    PgTls(@Nullable Tls tls, Socket socket, MessageReader in, MessageWriter out) {
        this.tls = tls;
        this.socket = socket;
        this.in = in;
        this.out = out;
    }

    boolean isOn() {
        return secured != null;
    }

    /// Returns whether TLS is configured and not yet in use.
    boolean canBegin() {
        return tls != null && secured == null;
    }

    /// Runs the handshake after the response to SSLRequest.
    void begin() throws IOException {
        secure(null);
    }

    /// Runs a direct handshake, without SSLRequest. The client must name PostgreSQL by ALPN,
    /// because clients of other protocols could be tricked into connecting to this port.
    void beginDirect() throws IOException {
        var secure = secure(new ByteArrayInputStream(in.takeAll()));
        if (!PROTOCOL.equals(secure.getApplicationProtocol())) {
            throw new ProtocolViolation("direct TLS without ALPN " + PROTOCOL);
        }
    }

    private SSLSocket secure(@Nullable InputStream read) throws IOException {
        if (tls == null) {
            throw new ProtocolViolation("TLS is not configured");
        }
        var secure = tls.accept(socket, read);
        secure.setWantClientAuth(tls.requiresClientCertificate());
        var parameters = secure.getSSLParameters();
        parameters.setApplicationProtocols(new String[] {PROTOCOL});
        secure.setSSLParameters(parameters);
        secure.startHandshake();
        in.continueWith(secure.getInputStream());
        out.continueWith(secure.getOutputStream());
        secured = secure;
        return secure;
    }

    /// Returns the client's certificate chain; null if it sent none.
    X509Certificate @Nullable [] clientChain() {
        return secured == null ? null : Tls.peerChain(secured.getSession());
    }

    /// See [Tls#endPoint]; null in plain text.
    byte @Nullable [] endPoint() {
        return secured == null ? null : Tls.endPoint(secured.getSession());
    }

    /// Shuts TLS down, so that the client sees a clean end.
    void end() throws IOException {
        if (secured != null) {
            secured.close();
        }
    }
}
