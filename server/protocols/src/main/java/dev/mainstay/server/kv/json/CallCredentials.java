package dev.mainstay.server.kv.json;

import dev.mainstay.server.security.Credentials;
import dev.mainstay.server.security.Credentials.Source;
import dev.mainstay.server.security.OperatorKey;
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
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/// Reads the [Credentials] of a gRPC call. The JSON gateway calls the services in process, and
/// describes its client's connection in headers; the same headers from the network are ignored.
public final class CallCredentials {

    private static final Metadata.Key<String> TOKEN = key("token");
    private static final Metadata.Key<String> AUTHORIZATION = key("authorization");
    private static final Metadata.Key<String> OPERATOR = key(OperatorKey.HEADER);
    private static final Metadata.Key<String> ADDRESS = key("mainstay-json-client");
    private static final Metadata.Key<String> ENCRYPTED = key("mainstay-json-tls");
    private static final Metadata.Key<String> SOURCE = key("mainstay-json-source");
    private static final Metadata.Key<byte[]> CERTIFICATE =
            Metadata.Key.of("mainstay-json-certificate-bin", Metadata.BINARY_BYTE_MARSHALLER);

    private CallCredentials() {}

    private static Metadata.Key<String> key(String name) {
        return Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER);
    }

    public static Credentials read(Attributes call, Metadata headers) {
        var from = call.get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR);
        var token = headers.get(TOKEN);
        var authorization = token == null ? headers.get(AUTHORIZATION) : token;
        var operatorKey = headers.get(OPERATOR);
        if (from instanceof InetSocketAddress) {
            var session = call.get(Grpc.TRANSPORT_ATTR_SSL_SESSION);
            return of(from, session, authorization, operatorKey, Source.DIRECT);
        }
        var address = headers.get(ADDRESS);
        var source = headers.get(SOURCE);
        return new Credentials(
                address == null ? null : InetAddress.ofLiteral(address),
                headers.containsKey(ENCRYPTED),
                readChain(headers),
                authorization,
                operatorKey,
                source == null ? Source.DIRECT : Source.valueOf(source));
    }

    static Credentials of(
            @Nullable SocketAddress from,
            @Nullable SSLSession session,
            @Nullable String authorization,
            @Nullable String operatorKey,
            Source source) {
        return new Credentials(
                from instanceof InetSocketAddress address ? address.getAddress() : null,
                session != null,
                Tls.peerChain(session),
                authorization,
                operatorKey,
                source);
    }

    private static X509Certificate @Nullable [] readChain(Metadata headers) {
        var encoded = headers.getAll(CERTIFICATE);
        if (encoded == null) {
            return null;
        }
        var chain = new ArrayList<X509Certificate>();
        try {
            for (var bytes : encoded) {
                chain.add(
                        (X509Certificate)
                                CertificateFactory.getInstance("X.509")
                                        .generateCertificate(new ByteArrayInputStream(bytes)));
            }
        } catch (CertificateException e) {
            throw new AssertionError("the handshake has read this certificate", e);
        }
        return chain.toArray(X509Certificate[]::new);
    }

    /// Returns the headers of a call in process, from which [#read] gets the same credentials.
    static Metadata toHeaders(Credentials credentials) {
        var headers = new Metadata();
        put(headers, ADDRESS, credentials.address() == null ? null : credentials.host());
        put(headers, ENCRYPTED, credentials.isEncrypted() ? "1" : null);
        var authorization = credentials.authorization();
        put(
                headers,
                TOKEN,
                authorization == null ? null : authorization.replaceFirst("^Bearer ", ""));
        put(headers, OPERATOR, credentials.operatorKey());
        put(headers, SOURCE, credentials.source().name());
        var chain = credentials.chain();
        try {
            for (int i = 0; chain != null && i < chain.length; i++) {
                headers.put(CERTIFICATE, chain[i].getEncoded());
            }
        } catch (CertificateException e) {
            throw new AssertionError("the handshake has read this certificate", e);
        }
        return headers;
    }

    private static void put(Metadata headers, Metadata.Key<String> key, @Nullable String value) {
        if (value != null) {
            headers.put(key, value);
        }
    }
}
