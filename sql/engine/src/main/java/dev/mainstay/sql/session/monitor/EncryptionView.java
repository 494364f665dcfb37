package dev.mainstay.sql.session.monitor;

import dev.mainstay.sql.session.SessionContext;
import dev.mainstay.sql.type.Numeric;
import java.math.BigDecimal;
import java.security.cert.X509Certificate;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import javax.security.auth.x500.X500Principal;
import org.jspecify.annotations.Nullable;

/// Builds the rows of `pg_stat_ssl`.
final class EncryptionView {

    private EncryptionView() {}

    static Map<String, @Nullable Object> row(SessionContext session) {
        var row = new HashMap<String, @Nullable Object>();
        var tls = session.login.tls();
        row.put("pid", session.processId);
        // A session of the console does not know the connection of its request.
        row.put("ssl", session.client.isConsole() ? null : (Object) (tls != null));
        if (tls != null) {
            row.put("version", tls.getProtocol());
            row.put("cipher", tls.getCipherSuite());
            // The JDK enables only AES with 128 or 256 bits, and ChaCha20, which has 256.
            row.put("bits", tls.getCipherSuite().contains("AES_128") ? 128 : 256);
            var client = certificate(tls);
            if (client != null) {
                row.put("client_dn", name(client.getSubjectX500Principal()));
                row.put("client_serial", Numeric.of(new BigDecimal(client.getSerialNumber())));
                row.put("issuer_dn", name(client.getIssuerX500Principal()));
            }
        }
        return row;
    }

    private static @Nullable X509Certificate certificate(SSLSession tls) {
        try {
            return (X509Certificate) tls.getPeerCertificates()[0];
        } catch (SSLPeerUnverifiedException e) {
            return null;
        }
    }

    /// Writes a name as OpenSSL does, such as `/O=Example/CN=ann`.
    private static String name(X500Principal principal) {
        var parts = List.of(principal.getName().split("(?<!\\\\),", -1));
        return "/" + String.join("/", parts.reversed());
    }
}
