package dev.mainstay.server.security;

import io.grpc.ChannelCredentials;
import io.grpc.TlsChannelCredentials;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.MessageDigest;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.function.Supplier;
import java.util.stream.Stream;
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
    static final String SERVER_AUTH = "1.3.6.1.5.5.7.3.1";
    static final String CLIENT_AUTH = "1.3.6.1.5.5.7.3.2";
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
    private final @Nullable String host;
    private final InstantSource clock;

    // Guarded by `this`.
    private List<FileTime> times;
    private Content content;

    /// Why the files are not in use; empty if they are.
    private String refusal = "";

    /// Volatile: written under the monitor of this object.
    private volatile Instant expiry;

    /// Volatile: written by [#review].
    private volatile List<String> warnings = List.of();

    /// Volatile: written under the monitor of this object.
    private volatile boolean isAuthorityShared;

    /// Volatile: written by the thread that starts the node.
    private volatile Supplier<List<String>> memberHosts = List::of;

    private record Own(List<X509Certificate> chain, X509ExtendedKeyManager keys) {}

    private record Authorities(List<X509Certificate> members, List<X509Certificate> clients) {

        List<X509Certificate> all() {
            return Stream.concat(members.stream(), clients.stream()).toList();
        }

        /// Returns whether an authority of the members also vouches for clients.
        boolean areShared() {
            return clients.stream()
                    .anyMatch(client ->
                            members.stream()
                                    .anyMatch(member ->
                                            member.getSubjectX500Principal()
                                                            .equals(
                                                                    client
                                                                            .getSubjectX500Principal())
                                                    || member.getSubjectX500Principal()
                                                            .equals(
                                                                    client
                                                                            .getIssuerX500Principal())));
        }
    }

    /// The contents of the files.
    private record Content(Own own, Authorities authorities, Revocations revoked) {

        CertificateCheck check() {
            return new CertificateCheck(
                    own.chain, authorities.members, authorities.clients, revoked);
        }

        ReloadableTrustManager.Trust trustIn(List<X509Certificate> some)
                throws IOException, GeneralSecurityException {
            return new ReloadableTrustManager.Trust(trust(some), revoked);
        }
    }

    /// See [#review]. Guarded by `this`.
    private boolean hasPeers = true;

    private Tls(Pems files, @Nullable String host, InstantSource clock)
            throws IOException, GeneralSecurityException {
        this.files = files;
        this.host = host;
        this.clock = clock;
        this.times = files.times();
        content = read(files, readOwn(files));
        expiry = content.check().expiry();
        isAuthorityShared = content.authorities.areShared();
        keys = new ReloadableKeyManager(content.own.keys);
        trust = new ReloadableTrustManager(content.trustIn(content.authorities.all()));
        memberTrust = new ReloadableTrustManager(content.trustIn(content.authorities.members));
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
        return open(files, null, InstantSource.system());
    }

    /// @param host the name by which members call this node; null if they use plain text
    public static Tls open(Pems files, @Nullable String host, InstantSource clock)
            throws IOException {
        try {
            // Read first, for a better error message than that of a missing modification time.
            var _ = read(files, readOwn(files));
            return new Tls(files, host, clock);
        } catch (GeneralSecurityException e) {
            throw new IOException("cannot use " + files.certificate + ": " + e.getMessage(), e);
        }
    }

    /// Returns what a gRPC client needs to show this certificate, and to trust its authority.
    public ChannelCredentials channelCredentials() {
        return TlsChannelCredentials.newBuilder().keyManager(keys()).trustManager(trust()).build();
    }

    private static Own readOwn(Pems files) throws IOException, GeneralSecurityException {
        var chain = PemFiles.certificates(files.certificate);
        return new Own(chain, keys(files, chain));
    }

    private static Content read(Pems files, Own own) throws IOException {
        // Without an authority, all members must share the same certificate.
        var clients = files.clientCa == null ? own.chain : PemFiles.certificates(files.clientCa);
        var members = files.memberCa == null ? clients : PemFiles.certificates(files.memberCa);
        var authorities = new Authorities(members, clients);
        return new Content(own, authorities, Revocations.read(files, authorities.all()));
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

    static X509ExtendedTrustManager trust(List<X509Certificate> trusted)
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

    /// Reads the files again if one has changed. The node refuses files that would make its peers
    /// refuse it, and tries them again at each call, because a certificate may become valid.
    public synchronized void reload() {
        try {
            var now = files.times();
            if (now.equals(times) && refusal.isEmpty()) {
                return;
            }
            times = now;
            adopt(read(files, readOwn(files)));
            refusal = "";
            LOG.info("reads its certificates again: {}", files.certificate);
        } catch (IOException | GeneralSecurityException e) {
            var reason =
                    e instanceof NoSuchFileException
                            ? "there is no file " + e.getMessage()
                            : String.valueOf(e.getMessage());
            if (!reason.equals(refusal)) {
                LOG.warn("goes on with the certificates it had: {}", reason);
            }
            refusal = reason;
            reloadTrust();
        }
    }

    /// Takes what is right in refused files, so that a bad certificate delays no revocation.
    private void reloadTrust() {
        try {
            adopt(read(files, content.own));
        } catch (IOException | GeneralSecurityException _) {
            try {
                adopt(
                        new Content(
                                content.own,
                                content.authorities,
                                Revocations.read(files, content.authorities.all())));
            } catch (IOException | GeneralSecurityException e) {
                LOG.debug("the revocation lists stay as they were", e);
            }
        }
    }

    /// Uses `next`, unless it has a kind of defect that the content in use does not have.
    private void adopt(Content next) throws IOException, GeneralSecurityException {
        var now = clock.instant();
        var check = next.check();
        var defects = check.defects(now, hasPeers ? host : null);
        defects.keySet().removeAll(content.check().defects(now, hasPeers ? host : null).keySet());
        if (next.own.chain.equals(content.own.chain)) {
            // A list counts even if it revokes this node.
            defects.remove(CertificateCheck.Defect.REVOKED);
        }
        if (!defects.isEmpty()) {
            throw new CertificateException(String.join(", ", defects.values()));
        }
        trust.change(next.trustIn(next.authorities.all()));
        memberTrust.change(next.trustIn(next.authorities.members));
        keys.change(next.own.keys);
        content = next;
        isAuthorityShared = next.authorities.areShared();
        expiry = check.expiry();
    }

    /// Renews the [#warnings], and writes the new ones to the journal.
    ///
    /// @param hasPeers whether the cluster has other members, which must accept the certificate
    public synchronized void review(boolean hasPeers) {
        this.hasPeers = hasPeers;
        var now = clock.instant();
        var check = content.check();
        var found = new ArrayList<>(check.renewals(now));
        for (var defect : check.defects(now, hasPeers ? host : null).values()) {
            found.add("has a bad certificate: " + defect);
        }
        found.stream()
                .filter(warning -> !warnings.contains(warning))
                .forEach(warning -> LOG.warn("this node {}", warning));
        if (!refusal.isEmpty()) {
            found.add(
                    "has refused its new certificate files, and uses the old ones until it"
                            + " restarts: "
                            + refusal);
        }
        warnings = List.copyOf(found);
    }

    /// Returns the warnings for `ha.health`. Never blocks.
    public List<String> warnings() {
        return warnings;
    }

    /// Returns when this node's certificate or the first of its issuers expires.
    public Instant expiry() {
        return expiry;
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

    /// Sets the hosts whose certificates are members', for a node whose members and clients share
    /// an authority. The supplier must not block.
    public void knowMembers(Supplier<List<String>> hosts) {
        memberHosts = hosts;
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

    /// Returns whether a chain belongs to a member. If one authority signs for members and clients,
    /// only the host that the certificate names can tell them apart.
    public boolean isMember(X509Certificate[] chain) {
        try {
            if (!allows(chain[0], SERVER_AUTH)) {
                return false;
            }
            boolean isNamed = !isAuthorityShared;
            for (var known : isNamed ? List.<String>of() : memberHosts.get()) {
                isNamed |= CertificateCheck.isFor(chain, known);
            }
            return isNamed && isTrusted(chain, memberTrust);
        } catch (CertificateException e) {
            return false;
        }
    }

    static boolean allows(X509Certificate certificate, String use) {
        try {
            var uses = certificate.getExtendedKeyUsage();
            return uses == null || uses.contains(use) || uses.contains(ANY_USE);
        } catch (CertificateException e) {
            return false;
        }
    }

    private static boolean isTrusted(X509Certificate[] chain, ReloadableTrustManager by) {
        try {
            by.recheckClient(chain);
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
