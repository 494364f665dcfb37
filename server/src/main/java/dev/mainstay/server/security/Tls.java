package dev.mainstay.server.security;

import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.MessageDigest;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import javax.naming.InvalidNameException;
import javax.naming.ldap.LdapName;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedKeyManager;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The certificate that a node presents and the authorities that it trusts. They come from PEM
/// files, which [#reload] reads again when they have changed. Any thread.
public final class Tls {

    private static final Logger LOG = LoggerFactory.getLogger(Tls.class);

    /// How long a TLS session can be resumed. After that, a client's certificate is checked again.
    public static final int SESSION_SECONDS = 30;

    private static final char[] NO_PASSWORD = {};
    private static final String SERVER_AUTH = "1.3.6.1.5.5.7.3.1";
    private static final String ANY_USE = "2.5.29.37.0";

    /// @param clientCa the authorities of clients; null if clients need no certificate
    /// @param memberCa the authorities of members; null to use `clientCa`
    /// @param revoked a file of revocation lists, or null
    /// @param revokedFolder a [RevokedFolder] with further lists, which need not exist
    public record Pems(
            Path certificate,
            Path key,
            @Nullable Path clientCa,
            @Nullable Path memberCa,
            @Nullable Path revoked,
            @Nullable Path revokedFolder) {

        public Pems(Path certificate, Path key, @Nullable Path clientCa) {
            this(certificate, key, clientCa, null, null, null);
        }

        private List<FileTime> times() throws IOException {
            var times = new ArrayList<FileTime>();
            for (var file : new @Nullable Path[] {certificate, key, clientCa, memberCa, revoked}) {
                if (file != null) {
                    times.add(Files.getLastModifiedTime(file));
                }
            }
            if (revokedFolder != null) {
                for (var file : new RevokedFolder(revokedFolder).files()) {
                    times.add(Files.getLastModifiedTime(file));
                }
            }
            return times;
        }
    }

    private final Pems files;
    private final ReloadableKeyManager keys;
    private final ReloadableTrustManager trust;
    private final ReloadableTrustManager memberTrust;
    private final SSLContext context;
    private final SSLContext memberContext;
    private List<FileTime> times;

    /// The contents of the files at one moment.
    private record Content(
            X509ExtendedKeyManager keys,
            ReloadableTrustManager.Trust all,
            ReloadableTrustManager.Trust members) {}

    private Tls(Pems files) throws IOException, GeneralSecurityException {
        this.files = files;
        this.times = files.times();
        var content = read(files);
        keys = new ReloadableKeyManager(content.keys);
        trust = new ReloadableTrustManager(content.all);
        memberTrust = new ReloadableTrustManager(content.members);
        context = context(trust);
        memberContext = context(memberTrust);
    }

    private SSLContext context(TrustManager whom) throws GeneralSecurityException {
        var made = SSLContext.getInstance("TLS");
        made.init(new KeyManager[] {keys}, new TrustManager[] {whom}, null);
        made.getServerSessionContext().setSessionTimeout(SESSION_SECONDS);
        return made;
    }

    /// @throws IOException with a message that names the file that is wrong
    public static Tls open(Pems files) throws IOException {
        try {
            // Read first, for a better error message than that of a missing modification time.
            var _ = read(files);
            return new Tls(files);
        } catch (GeneralSecurityException e) {
            throw new IOException("cannot use " + files.certificate + ": " + e.getMessage(), e);
        }
    }

    private static Content read(Pems files) throws IOException, GeneralSecurityException {
        var chain = PemFiles.certificates(files.certificate);
        var keys = keys(files, chain);
        // Without an authority, all members must share the same certificate.
        var clients = files.clientCa == null ? chain : PemFiles.certificates(files.clientCa);
        var members = files.memberCa == null ? clients : PemFiles.certificates(files.memberCa);
        var all = new ArrayList<>(members);
        all.addAll(clients);
        var revoked = Revocations.read(files, all);
        return new Content(
                keys,
                new ReloadableTrustManager.Trust(trust(all), revoked),
                new ReloadableTrustManager.Trust(trust(members), revoked));
    }

    private static X509ExtendedKeyManager keys(Pems files, List<X509Certificate> chain)
            throws IOException, GeneralSecurityException {
        var store = KeyStore.getInstance("PKCS12");
        store.load(null, null);
        var key = PemFiles.key(files.key, chain.getFirst());
        store.setKeyEntry("node", key, NO_PASSWORD, chain.toArray(X509Certificate[]::new));
        // SunX509 keeps the same key aliases across reloads.
        var factory = KeyManagerFactory.getInstance("SunX509");
        factory.init(store, NO_PASSWORD);
        return (X509ExtendedKeyManager) factory.getKeyManagers()[0];
    }

    /// Returns a trust manager for the authorities in a PEM file.
    public static X509ExtendedTrustManager trustIn(Path authority) throws IOException {
        try {
            return trust(PemFiles.certificates(authority));
        } catch (GeneralSecurityException e) {
            throw new IOException("cannot use " + authority + ": " + e.getMessage(), e);
        }
    }

    static X509ExtendedTrustManager trust(X509Certificate authority)
            throws IOException, GeneralSecurityException {
        return trust(List.of(authority));
    }

    private static X509ExtendedTrustManager trust(List<X509Certificate> trusted)
            throws IOException, GeneralSecurityException {
        var store = KeyStore.getInstance("PKCS12");
        store.load(null, null);
        for (var certificate : trusted) {
            store.setCertificateEntry("trusted" + store.size(), certificate);
        }
        var factory = TrustManagerFactory.getInstance("PKIX");
        factory.init(store);
        return (X509ExtendedTrustManager) factory.getTrustManagers()[0];
    }

    /// Reads the files again if one has changed. An error is logged, and the node keeps its current
    /// certificates.
    public synchronized void reload() {
        try {
            var now = files.times();
            if (now.equals(times)) {
                return;
            }
            times = now;
            var content = read(files);
            trust.change(content.all);
            memberTrust.change(content.members);
            keys.change(content.keys);
            LOG.info("reads its certificates again: {}", files.certificate);
        } catch (IOException | GeneralSecurityException e) {
            LOG.warn("goes on with the certificates it had: {}", e.getMessage());
        }
    }

    /// Returns when the first certificate of this node's chain expires.
    public Instant expiry() {
        return Arrays.stream(Objects.requireNonNull(keys.getCertificateChain("node")))
                .map(certificate -> certificate.getNotAfter().toInstant())
                .min(Instant::compareTo)
                .orElseThrow();
    }

    /// Returns the context, which stays the same object across reloads.
    public SSLContext context() {
        return context;
    }

    public X509ExtendedKeyManager keys() {
        return keys;
    }

    /// Returns the trust manager for both clients and members.
    public X509ExtendedTrustManager trust() {
        return trust;
    }

    public X509ExtendedTrustManager memberTrust() {
        return memberTrust;
    }

    /// Returns whether members have an authority of their own, which distinguishes them from
    /// clients.
    public boolean hasMemberAuthority() {
        return files.memberCa != null;
    }

    /// Returns whether clients must present a certificate unless they authenticate otherwise.
    public boolean requiresClientCertificate() {
        return files.clientCa != null;
    }

    /// Starts TLS as the client of a member, which must prove to be `host`.
    public SSLSocket connectToMember(Socket connected, String host) throws IOException {
        var secure =
                (SSLSocket)
                        memberContext
                                .getSocketFactory()
                                .createSocket(connected, host, connected.getPort(), true);
        var parameters = secure.getSSLParameters();
        parameters.setEndpointIdentificationAlgorithm("HTTPS");
        secure.setSSLParameters(parameters);
        secure.startHandshake();
        return secure;
    }

    /// Returns whether a connection with this peer chain may stay open. Expiry alone does not end
    /// it.
    public boolean isTrusted(X509Certificate[] chain) {
        return isTrusted(chain, trust);
    }

    /// Returns whether a chain belongs to a member. If one authority signs for both, a client-only
    /// certificate does not.
    public boolean isMember(X509Certificate[] chain) {
        return (hasMemberAuthority() || mayServe(chain[0])) && isTrusted(chain, memberTrust);
    }

    private static boolean mayServe(X509Certificate certificate) {
        try {
            var uses = certificate.getExtendedKeyUsage();
            return uses == null || uses.contains(SERVER_AUTH) || uses.contains(ANY_USE);
        } catch (CertificateException e) {
            return false;
        }
    }

    private static boolean isTrusted(X509Certificate[] chain, ReloadableTrustManager by) {
        try {
            by.checkClientTrusted(chain, chain[0].getPublicKey().getAlgorithm());
            return true;
        } catch (CertificateException e) {
            for (Throwable cause = e; cause != null; cause = cause.getCause()) {
                if (cause instanceof CertificateExpiredException) {
                    return !by.isRevoked(chain);
                }
            }
            LOG.debug("a certificate is not taken: {}", e.getMessage());
            return false;
        }
    }

    /// Returns the peer's certificate chain; null if it presented none.
    public static X509Certificate @Nullable [] peerChain(@Nullable SSLSession session) {
        if (session == null) {
            return null;
        }
        try {
            var chain = session.getPeerCertificates();
            return Arrays.copyOf(chain, chain.length, X509Certificate[].class);
        } catch (SSLPeerUnverifiedException e) {
            return null;
        }
    }

    /// Returns the hash of this side's certificate for channel binding (RFC 5929,
    /// `tls-server-end-point`); null if its algorithm defines none.
    public static byte @Nullable [] endPoint(SSLSession session) {
        var own = session.getLocalCertificates();
        if (own == null || !(own[0] instanceof X509Certificate certificate)) {
            return null;
        }
        var signed = certificate.getSigAlgName().toUpperCase(Locale.ROOT);
        int with = signed.indexOf("WITH");
        if (with < 0) {
            return null;
        }
        var hash =
                switch (signed.substring(0, with)) {
                    case "MD5", "SHA1", "SHA256" -> "SHA-256";
                    case "SHA384" -> "SHA-384";
                    case "SHA512" -> "SHA-512";
                    default -> null;
                };
        try {
            return hash == null
                    ? null
                    : MessageDigest.getInstance(hash).digest(certificate.getEncoded());
        } catch (GeneralSecurityException e) {
            LOG.debug("a certificate has no hash", e);
            return null;
        }
    }

    /// Returns the common name of a chain's first certificate; null if there is none.
    public static @Nullable String commonName(X509Certificate @Nullable [] chain) {
        if (chain == null) {
            return null;
        }
        try {
            for (var part : new LdapName(chain[0].getSubjectX500Principal().getName()).getRdns()) {
                if (part.getType().equalsIgnoreCase("CN")) {
                    return String.valueOf(part.getValue());
                }
            }
        } catch (InvalidNameException e) {
            LOG.debug("a certificate's name cannot be read", e);
        }
        return null;
    }

    /// Starts TLS as the server of a member, which must present a certificate.
    public SSLSocket acceptMember(Socket connection, InputStream read) throws IOException {
        var secure =
                (SSLSocket) memberContext.getSocketFactory().createSocket(connection, read, true);
        secure.setNeedClientAuth(true);
        secure.startHandshake();
        return secure;
    }
}
