package dev.mainstay.server.security;

import dev.mainstay.consensus.DurableFiles;
import dev.mainstay.server.config.TextFile;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.regex.Pattern;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.asn1.x509.SubjectPublicKeyInfo;

/// Reads and writes certificates and private keys in PEM form, as openssl does. Every error names
/// the file.
///
/// Only keys in the forms older than PKCS #8 need Bouncy Castle.
final class PemFiles {

    private static final Pattern KEY =
            Pattern.compile(
                    "-----BEGIN ((?:RSA |EC |ENCRYPTED )?)PRIVATE KEY-----([^-]*)-----END ");

    private PemFiles() {}

    /// Reads the certificates in the order of the file: in a chain, the leaf and then its issuers.
    static List<X509Certificate> certificates(Path file) throws IOException {
        var found = new ArrayList<X509Certificate>();
        try {
            var bytes = new ByteArrayInputStream(read(file));
            for (var one : CertificateFactory.getInstance("X.509").generateCertificates(bytes)) {
                found.add((X509Certificate) one);
            }
        } catch (CertificateException e) {
            throw new IOException(file + " is no certificate in PEM form: " + e.getMessage(), e);
        }
        if (found.isEmpty()) {
            throw new IOException(file + " has no certificate in PEM form");
        }
        return found;
    }

    /// Reads an unencrypted private key, and checks that it belongs to the certificate.
    static PrivateKey key(Path file, X509Certificate certificate) throws IOException {
        var text = KEY.matcher(new String(read(file), StandardCharsets.ISO_8859_1));
        if (!text.find()) {
            throw new IOException(file + " has no private key in PEM form");
        }
        var form = text.group(1);
        if (form.startsWith("ENCRYPTED") || text.group(2).contains(":")) {
            throw new IOException(file + " is encrypted; a node needs a key without a password");
        }
        var owner = certificate.getPublicKey();
        try {
            var bytes = Base64.getMimeDecoder().decode(text.group(2));
            var encoded = form.isEmpty() ? bytes : toPkcs8(bytes, owner);
            var key =
                    KeyFactory.getInstance(owner.getAlgorithm())
                            .generatePrivate(new PKCS8EncodedKeySpec(encoded));
            if (fits(key, owner)) {
                return key;
            }
        } catch (GeneralSecurityException | IllegalArgumentException e) {
            throw new IOException(misfit(file, certificate), e);
        }
        throw new IOException(misfit(file, certificate));
    }

    private static String misfit(Path file, X509Certificate certificate) {
        return "the key in %s does not fit the certificate of %s"
                .formatted(file, certificate.getSubjectX500Principal().getName());
    }

    static byte[] read(Path file) throws IOException {
        try {
            return TextFile.read(file).getBytes(StandardCharsets.UTF_8);
        } catch (NoSuchFileException e) {
            throw new IOException("there is no file " + file, e);
        } catch (IOException e) {
            throw new IOException("cannot read " + file + " as PEM: " + TextFile.reason(e), e);
        }
    }

    /// When running as root, gives the file to the owner of its folder, so that the node can read
    /// it.
    static void chownToFolderOwner(Path file) throws IOException {
        var folder = file.toAbsolutePath().getParent();
        if (folder != null && System.getProperty("user.name", "").equals("root")) {
            Files.setOwner(file, Files.getOwner(folder));
        }
    }

    /// Writes a file atomically, and creates its folder if that is missing.
    static void writeAtomically(Path folder, String name, byte[] content) throws IOException {
        if (!Files.exists(folder)) {
            PrivateFiles.createFolder(folder);
            chownToFolderOwner(folder);
            DurableFiles.syncDirectory(folder.resolve(".."));
        }
        DurableFiles.replace(folder.resolve(name), content);
        chownToFolderOwner(folder.resolve(name));
    }

    static String text(X509Certificate certificate) throws CertificateException {
        return text("CERTIFICATE", certificate.getEncoded());
    }

    static String text(PrivateKey key) {
        return text("PRIVATE KEY", key.getEncoded());
    }

    static String text(String type, byte[] content) {
        var lines = Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(content);
        return "-----BEGIN %s-----\n%s\n-----END %s-----\n".formatted(type, lines, type);
    }

    /// Converts an `RSA PRIVATE KEY` (PKCS #1) or an `EC PRIVATE KEY` (SEC 1) to PKCS #8. These
    /// forms do not name their algorithm, so it is taken from the public key.
    private static byte[] toPkcs8(byte[] key, PublicKey owner) throws IOException {
        var algorithm = SubjectPublicKeyInfo.getInstance(owner.getEncoded()).getAlgorithm();
        return new PrivateKeyInfo(algorithm, key).getEncoded();
    }

    private static boolean fits(PrivateKey key, PublicKey owner) throws GeneralSecurityException {
        var algorithm =
                switch (owner.getAlgorithm()) {
                    case "RSA" -> "SHA256withRSA";
                    case "EC" -> "SHA256withECDSA";
                    default -> owner.getAlgorithm();
                };
        var signature = Signature.getInstance(algorithm);
        signature.initSign(key);
        signature.update(owner.getEncoded());
        var signed = signature.sign();
        signature.initVerify(owner);
        signature.update(owner.getEncoded());
        return signature.verify(signed);
    }
}
