package dev.mainstay.server.kv.json;

import dev.mainstay.server.security.Tls;
import io.grpc.Attributes;
import io.grpc.Grpc;
import io.grpc.Metadata;
import java.io.ByteArrayInputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/// The connection that a call arrived on. The JSON gateway calls the services in process and passes
/// its client's origin in headers; the same headers from the network are ignored.
///
/// @param address null for a call from this process itself
/// @param certificates the chain that the client presented; empty if none
public record CallOrigin(
        @Nullable InetAddress address, boolean isEncrypted, List<X509Certificate> certificates) {

    private static final Metadata.Key<String> ADDRESS =
            Metadata.Key.of("mainstay-json-client", Metadata.ASCII_STRING_MARSHALLER);
    private static final Metadata.Key<String> ENCRYPTED =
            Metadata.Key.of("mainstay-json-tls", Metadata.ASCII_STRING_MARSHALLER);
    private static final Metadata.Key<byte[]> CERTIFICATE =
            Metadata.Key.of("mainstay-json-certificate-bin", Metadata.BINARY_BYTE_MARSHALLER);

    public static CallOrigin of(Attributes call, Metadata headers) {
        var from = call.get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR);
        return from instanceof InetSocketAddress
                ? of(from, call.get(Grpc.TRANSPORT_ATTR_SSL_SESSION))
                : read(headers);
    }

    static CallOrigin of(@Nullable SocketAddress from, @Nullable SSLSession session) {
        var shown = Tls.peerChain(session);
        return new CallOrigin(
                from instanceof InetSocketAddress address ? address.getAddress() : null,
                session != null,
                shown == null ? List.of() : List.of(shown));
    }

    private static CallOrigin read(Metadata headers) {
        var address = headers.get(ADDRESS);
        var encoded = headers.getAll(CERTIFICATE);
        var chain = new ArrayList<X509Certificate>();
        try {
            for (var bytes : encoded == null ? List.<byte[]>of() : encoded) {
                chain.add(
                        (X509Certificate)
                                CertificateFactory.getInstance("X.509")
                                        .generateCertificate(new ByteArrayInputStream(bytes)));
            }
        } catch (CertificateException e) {
            throw new AssertionError("the handshake has read this certificate", e);
        }
        return new CallOrigin(
                address == null ? null : InetAddress.ofLiteral(address),
                headers.containsKey(ENCRYPTED),
                List.copyOf(chain));
    }

    void writeTo(Metadata headers) {
        if (address != null) {
            headers.put(ADDRESS, address.getHostAddress());
        }
        if (isEncrypted) {
            headers.put(ENCRYPTED, "1");
        }
        try {
            for (var certificate : certificates) {
                headers.put(CERTIFICATE, certificate.getEncoded());
            }
        } catch (CertificateException e) {
            throw new AssertionError("the handshake has read this certificate", e);
        }
    }

    /// Returns the certificates as an array for [Tls], or null if there are none.
    public X509Certificate @Nullable [] shown() {
        return certificates.isEmpty() ? null : certificates.toArray(X509Certificate[]::new);
    }

    /// Returns the address as the server log shows it.
    public String host() {
        return address == null ? "-" : address.getHostAddress();
    }
}
