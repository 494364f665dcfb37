package dev.mainstay.server.pgwire;

import dev.mainstay.server.security.Tls;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.security.cert.X509Certificate;
import javax.net.ssl.SSLSocket;
import org.jspecify.annotations.Nullable;

/// Encrypts a client's connection where the client asks for it.
final class PgTls {

    /// The first byte of a client that speaks TLS at once.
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

    /// Whether the client may go on with TLS.
    boolean canBegin() {
        return tls != null && secured == null;
    }

    /// After the answer to SSLRequest.
    void begin() throws IOException {
        secure(null);
    }

    /// For a client that does not ask first. It must say that it wants PostgreSQL: other protocols'
    /// clients could be tricked into speaking to this port.
    void beginAtOnce() throws IOException {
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
        secure.setWantClientAuth(tls.asksClients());
        var parameters = secure.getSSLParameters();
        parameters.setApplicationProtocols(new String[] {PROTOCOL});
        secure.setSSLParameters(parameters);
        secure.startHandshake();
        in.continueWith(secure.getInputStream());
        out.continueWith(secure.getOutputStream());
        secured = secure;
        return secure;
    }

    /// What the client has shown; null if nothing.
    X509Certificate @Nullable [] shown() {
        return secured == null ? null : Tls.shown(secured.getSession());
    }

    /// See [Tls#endPoint]; null in plain text.
    byte @Nullable [] endPoint() {
        return secured == null ? null : Tls.endPoint(secured.getSession());
    }

    /// Tells the client that nothing more comes.
    void end() throws IOException {
        if (secured != null) {
            secured.close();
        }
    }
}
