package dev.mainstay.server.security;

import dev.mainstay.server.security.CertificateIssuer.Issued;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyStore;
import java.security.MessageDigest;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.time.Duration;
import java.util.Arrays;
import java.util.Base64;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;

/// A token that lets a new host join once: a short-lived client certificate with its key, and a
/// fingerprint of the cluster's authority.
///
/// @param authority the hash of the CA certificate that signs node certificates
public record JoinToken(byte[] authority, X509Certificate certificate, byte[] key) {

    /// How long a token for an operator is valid.
    public static final Duration LIFE = Duration.ofHours(1);

    /// The prefix of the certificate's common name; a number follows.
    static final String PREFIX = "join-";

    private static final int HASH_BYTES = 32;
    private static final char[] NO_PASSWORD = {};

    /// Returns whether a chain is a token's certificate. Its holder may join, and do nothing else.
    public static boolean isToken(X509Certificate @Nullable [] chain) {
        var name = Tls.commonName(chain);
        return name != null && name.startsWith(PREFIX);
    }

    static JoinToken of(X509Certificate authority, Issued issued) throws GeneralSecurityException {
        return new JoinToken(hash(authority), issued.certificate(), issued.key().getEncoded());
    }

    private static byte[] hash(X509Certificate certificate) throws GeneralSecurityException {
        return MessageDigest.getInstance("SHA-256").digest(certificate.getEncoded());
    }

    public String text() {
        try {
            var encoded = certificate.getEncoded();
            var all = ByteBuffer.allocate(HASH_BYTES + 1 + key.length + encoded.length);
            all.put(authority).put((byte) key.length).put(key).put(encoded);
            return Base64.getUrlEncoder().withoutPadding().encodeToString(all.array());
        } catch (CertificateException e) {
            throw new IllegalStateException(e);
        }
    }

    public static JoinToken parse(String text) throws IOException {
        try {
            var all = ByteBuffer.wrap(Base64.getUrlDecoder().decode(text.strip()));
            var authority = new byte[HASH_BYTES];
            all.get(authority);
            var key = new byte[all.get() & 0xFF];
            all.get(key);
            var encoded = new byte[all.remaining()];
            all.get(encoded);
            return new JoinToken(authority, CertificateIssuer.parse(encoded), key);
        } catch (RuntimeException | GeneralSecurityException e) {
            throw new IOException("this is no whole token: mainstay token makes one", e);
        }
    }

    public KeyManager[] keys() throws IOException {
        try {
            var store = KeyStore.getInstance("PKCS12");
            store.load(null, null);
            var own = KeyFactory.getInstance("EC").generatePrivate(new PKCS8EncodedKeySpec(key));
            store.setKeyEntry("token", own, NO_PASSWORD, new X509Certificate[] {certificate});
            var factory = KeyManagerFactory.getInstance("SunX509");
            factory.init(store, NO_PASSWORD);
            return factory.getKeyManagers();
        } catch (GeneralSecurityException e) {
            throw new IOException("the token has no key that could be used", e);
        }
    }

    /// Returns a trust manager for the cluster's nodes, whose chains include the CA certificate.
    public TrustManager trust() {
        return new Trust();
    }

    private final class Trust extends X509ExtendedTrustManager {

        private static final X509Certificate[] NOBODY = {};

        private X509ExtendedTrustManager by(X509Certificate[] chain) throws CertificateException {
            try {
                for (var one : chain) {
                    if (Arrays.equals(hash(one), authority)) {
                        return Tls.trust(one);
                    }
                }
            } catch (GeneralSecurityException | IOException e) {
                throw new CertificateException(e);
            }
            throw new CertificateException("the token is for another cluster");
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine)
                throws CertificateException {
            by(chain).checkServerTrusted(chain, type, engine);
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket)
                throws CertificateException {
            by(chain).checkServerTrusted(chain, type, socket);
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type)
                throws CertificateException {
            by(chain).checkServerTrusted(chain, type);
        }

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine)
                throws CertificateException {
            throw new CertificateException("only for calls");
        }

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket)
                throws CertificateException {
            throw new CertificateException("only for calls");
        }

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type)
                throws CertificateException {
            throw new CertificateException("only for calls");
        }

        @Override
        public X509Certificate[] getAcceptedIssuers() {
            return NOBODY;
        }
    }
}
