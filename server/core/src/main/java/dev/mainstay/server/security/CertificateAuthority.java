package dev.mainstay.server.security;

import dev.mainstay.consensus.DurableFiles;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyPair;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.security.spec.X509EncodedKeySpec;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The cluster's own certificate authority, in the folder `tls` of a member's data directory. It
/// signs node certificates with one key, and client certificates with another. Every member holds
/// the private keys ([AuthorityKeys]), so every member can admit new ones.
public final class CertificateAuthority {

    /// The folder's name within the data directory.
    public static final String FOLDER = "tls";

    private static final Duration NODE_LIFE = Duration.ofDays(10 * 365);
    private static final Duration CLIENT_LIFE = Duration.ofDays(5 * 365);

    private static final String NODES = "ca";
    private static final String CLIENTS = "clients";
    private static final String SELF = "node";

    /// The files that a new member receives. Writing the last one completes them.
    private static final List<String> JOIN_FILES = List.of("ca.crt", "clients.crt", "node.crt");

    private final Path folder;

    private CertificateAuthority(Path folder) {
        this.folder = folder;
    }

    public static boolean isIn(Path directory) {
        return Files.exists(directory.resolve(FOLDER));
    }

    public static CertificateAuthority open(Path directory) {
        return new CertificateAuthority(directory.resolve(FOLDER));
    }

    /// Returns whether this member can issue certificates.
    public boolean hasKeys() {
        return keys().arePresent();
    }

    public AuthorityKeys keys() {
        return new AuthorityKeys(folder);
    }

    private X509Certificate certificate(String name) throws IOException {
        return PemFiles.certificates(folder.resolve(name + ".crt")).getFirst();
    }

    private CertificateIssuer issuer(String name) throws IOException {
        var certificate = certificate(name);
        return new CertificateIssuer(
                certificate, PemFiles.key(folder.resolve(name + ".key"), certificate));
    }

    /// Creates a new authority. Certificates of an earlier one stay trusted.
    public static CertificateAuthority create(Path directory) throws IOException {
        var number = HexFormat.of().toHexDigits(ThreadLocalRandom.current().nextInt());
        var files = new LinkedHashMap<String, String>();
        try {
            for (var name : List.of(NODES, CLIENTS)) {
                var whom = name.equals(NODES) ? "nodes" : name;
                var made = CertificateIssuer.selfSigned("Mainstay %s %s".formatted(number, whom));
                var trusted = PemFiles.text(made.certificate());
                if (isIn(directory)) {
                    trusted += Files.readString(directory.resolve(FOLDER).resolve(name + ".crt"));
                }
                files.put(name + ".key", PemFiles.text(made.key()));
                files.put(name + ".crt", trusted);
            }
        } catch (GeneralSecurityException e) {
            throw new IOException("no authority could be made: " + e.getMessage(), e);
        }
        if (isIn(directory)) {
            open(directory).keys().write(files);
            return open(directory);
        }
        return write(directory, files);
    }

    /// Writes the files; atomically if the folder does not exist yet.
    private static CertificateAuthority write(Path directory, Map<String, String> files)
            throws IOException {
        var folder = directory.resolve(FOLDER);
        var into = isIn(directory) ? folder : directory.resolve(FOLDER + ".new");
        if (!into.equals(folder)) {
            DurableFiles.deleteTree(into);
            PrivateFiles.createFolder(directory);
            PrivateFiles.createFolder(into);
            PemFiles.chownToFolderOwner(into);
        }
        for (var file : files.entrySet()) {
            PrivateFiles.replace(into.resolve(file.getKey()), file.getValue());
        }
        if (!into.equals(folder)) {
            Files.move(into, folder, StandardCopyOption.ATOMIC_MOVE);
            DurableFiles.syncDirectory(directory);
        }
        return open(directory);
    }

    /// Issues a certificate for a new member's key. Returns it with the CA certificates, by file
    /// name.
    public Map<String, String> issueForNode(String node, String host, byte[] key)
            throws IOException {
        try {
            var owner = KeyFactory.getInstance("EC").generatePublic(new X509EncodedKeySpec(key));
            return Map.of(
                    JOIN_FILES.get(0), Files.readString(folder.resolve(JOIN_FILES.get(0))),
                    JOIN_FILES.get(1), Files.readString(folder.resolve(JOIN_FILES.get(1))),
                    JOIN_FILES.get(2), chain(node, host, owner));
        } catch (GeneralSecurityException | IllegalArgumentException e) {
            throw new IOException("no certificate could be made: " + e.getMessage(), e);
        }
    }

    public static KeyPair newKeys() throws IOException {
        try {
            return CertificateIssuer.newKeys();
        } catch (GeneralSecurityException e) {
            throw new IOException("no keys could be made: " + e.getMessage(), e);
        }
    }

    /// Stores the files that another member has issued for this key.
    public static CertificateAuthority adopt(
            Path directory, Map<String, String> joinFiles, PrivateKey key) throws IOException {
        if (!joinFiles.keySet().containsAll(JOIN_FILES)) {
            throw new IOException("the other node did not say what a new member needs");
        }
        var files = new LinkedHashMap<String, String>();
        files.put(SELF + ".key", PemFiles.text(key));
        JOIN_FILES.forEach(name -> files.put(name, joinFiles.get(name)));
        // Keys that were here belong to an earlier authority; the other members offer the newest.
        Files.deleteIfExists(directory.resolve(FOLDER).resolve(NODES + ".key"));
        // Delete the certificate first: after a crash, a key without a certificate is requested
        // again.
        Files.deleteIfExists(directory.resolve(FOLDER).resolve(SELF + ".crt"));
        return write(directory, files);
    }

    /// Returns whether the node has a certificate of this authority for `host`, with at least half
    /// of its lifetime left.
    public boolean isCertified(String host) throws IOException {
        var certificate = folder.resolve(SELF + ".crt");
        if (!Files.exists(certificate)) {
            return false;
        }
        var known = PemFiles.certificates(certificate).getFirst();
        var half = Instant.now().plus(NODE_LIFE.dividedBy(2));
        return known.getNotAfter().toInstant().isAfter(half)
                && names(known).contains(canonicalHost(host))
                && isIssuedBy(known, NODES);
    }

    private boolean isIssuedBy(X509Certificate certificate, String authority) throws IOException {
        try {
            certificate.verify(certificate(authority).getPublicKey());
            return true;
        } catch (GeneralSecurityException e) {
            return false;
        }
    }

    /// Returns the node's TLS files, after issuing its certificate if needed. Without the
    /// authority's keys, the node must already have one.
    public Tls.Pems certify(String node, String host) throws IOException {
        var certificate = folder.resolve(SELF + ".crt");
        var key = folder.resolve(SELF + ".key");
        if (hasKeys() && !isCertified(host)) {
            var keys = newKeys();
            // Delete the certificate first: after a crash, a key without a certificate is replaced.
            Files.deleteIfExists(certificate);
            PrivateFiles.replace(key, PemFiles.text(keys.getPrivate()));
            var joinFiles = issueForNode(node, host, keys.getPublic().getEncoded());
            remember(joinFiles);
            PrivateFiles.replace(certificate, Objects.requireNonNull(joinFiles.get("node.crt")));
        }
        if (!Files.exists(certificate)
                || !names(PemFiles.certificates(certificate).getFirst())
                        .contains(canonicalHost(host))) {
            throw new IOException(
                    ("this node has no certificate for %s: start it with --join and --token, once,"
                                    + " as a new member")
                            .formatted(host));
        }
        return files();
    }

    /// Returns the paths of the node's TLS files. Writes nothing.
    public Tls.Pems files() {
        return new Tls.Pems(
                folder.resolve(SELF + ".crt"),
                folder.resolve(SELF + ".key"),
                folder.resolve(CLIENTS + ".crt"),
                folder.resolve(NODES + ".crt"),
                null,
                revoked().path());
    }

    private String chain(String node, String host, PublicKey key)
            throws GeneralSecurityException, IOException {
        var hosts = new ArrayList<>(List.of("localhost", "127.0.0.1", "::1"));
        if (!hosts.contains(host)) {
            hosts.addFirst(host);
        }
        var nodes = issuer(NODES);
        return PemFiles.text(nodes.issueNode(node, key, NODE_LIFE, hosts))
                + PemFiles.text(nodes.certificate());
    }

    /// Returns a host in the form in which certificates report addresses.
    private static String canonicalHost(String host) {
        try {
            return InetAddress.ofLiteral(host).getHostAddress();
        } catch (IllegalArgumentException e) {
            return host;
        }
    }

    private static List<String> names(X509Certificate certificate) throws IOException {
        try {
            var names = certificate.getSubjectAlternativeNames();
            return names == null
                    ? List.of()
                    : names.stream()
                            .map(name -> String.valueOf(name.get(1)))
                            .collect(Collectors.toList());
        } catch (CertificateParsingException e) {
            throw new IOException("cannot read a certificate: " + e.getMessage(), e);
        }
    }

    /// Issues a client certificate, and writes it into a folder with its key and `ca.crt`.
    public void issueForClient(String client, Path into) throws IOException {
        try {
            var made = issuer(CLIENTS).issueClient(client, CLIENT_LIFE);
            if (!Files.exists(into)) {
                PrivateFiles.createFolder(into);
                PemFiles.chownToFolderOwner(into);
            }
            var key = into.resolve(client + ".key");
            var certificate = into.resolve(client + ".crt");
            var authority = into.resolve("ca.crt");
            PrivateFiles.write(key, PemFiles.text(made.key()));
            remember(PemFiles.text(made.certificate()));
            Files.writeString(certificate, PemFiles.text(made.certificate()));
            Files.writeString(authority, Files.readString(folder.resolve(NODES + ".crt")));
            for (var file : List.of(key, certificate, authority)) {
                PemFiles.chownToFolderOwner(file);
            }
        } catch (GeneralSecurityException e) {
            throw new IOException("no certificate could be made: " + e.getMessage(), e);
        }
    }

    /// Keeps a copy of the certificate from [#issueForNode], so that it can be revoked when its
    /// host is gone.
    public void remember(Map<String, String> joinFiles) throws IOException {
        remember(Objects.requireNonNull(joinFiles.get(SELF + ".crt")));
    }

    private void remember(String chain) throws IOException {
        var bytes = chain.getBytes(StandardCharsets.US_ASCII);
        try {
            var issued = CertificateIssuer.parse(bytes);
            // A joining host chooses its own name, so sanitize it.
            var whose = String.valueOf(Tls.commonName(new X509Certificate[] {issued}));
            var name =
                    "%.63s.%.8s.crt".formatted(whose.replaceAll("[^\\w@.-]", "_"), serial(issued));
            PemFiles.writeAtomically(folder.resolve("issued"), name, bytes);
        } catch (GeneralSecurityException e) {
            throw new IOException("cannot read a certificate: " + e.getMessage(), e);
        }
    }

    private static String serial(X509Certificate certificate) {
        return certificate.getSerialNumber().toString(16);
    }

    public RevokedFolder revoked() {
        return new RevokedFolder(folder.resolve("revoked"));
    }

    /// Permanently revokes the first certificate in a file, a client's or a node's.
    ///
    /// @return its common name
    public String revoke(Path file) throws IOException {
        var revoked = PemFiles.certificates(file).getFirst();
        var own = folder.resolve(SELF + ".crt");
        if (revoked.getBasicConstraints() >= 0) {
            throw new IOException(
                    file + " is an authority's certificate, not a client's or a node's");
        }
        if (Files.exists(own) && revoked.equals(PemFiles.certificates(own).getFirst())) {
            throw new IOException(file + " is this node's own: it would shut itself out");
        }
        var by = isIssuedBy(revoked, NODES) ? NODES : CLIENTS;
        if (!isIssuedBy(revoked, by)) {
            throw new IOException(file + " was not made with the keys in " + folder);
        }
        try {
            var list = PemFiles.text("X509 CRL", issuer(by).revoke(revoked));
            revoked().write(serial(revoked) + ".crl", list.getBytes(StandardCharsets.US_ASCII));
        } catch (GeneralSecurityException e) {
            throw new IOException("no list could be signed: " + e.getMessage(), e);
        }
        return String.valueOf(Tls.commonName(new X509Certificate[] {revoked}));
    }

    /// Creates a token that admits one new member within `life`.
    public JoinToken token(Duration life) throws IOException {
        try {
            var name = JoinToken.PREFIX + HexFormat.of().toHexDigits(System.nanoTime());
            // After a rotation, this node presents the old authority's certificate until it
            // restarts.
            var own = folder.resolve(SELF + ".crt");
            var presented =
                    Files.exists(own) ? PemFiles.certificates(own).getLast() : certificate(NODES);
            return JoinToken.of(presented, issuer(CLIENTS).issueClient(name, life));
        } catch (GeneralSecurityException e) {
            throw new IOException("no token could be made: " + e.getMessage(), e);
        }
    }

    /// Returns the number of the token with this certificate; null if it is not a token of this
    /// authority.
    public @Nullable String token(X509Certificate presented) throws IOException {
        var chain = new X509Certificate[] {presented};
        return JoinToken.isToken(chain) && isIssuedBy(presented, CLIENTS)
                ? String.valueOf(Tls.commonName(chain)).substring(JoinToken.PREFIX.length())
                : null;
    }
}
