package dev.mainstay.server.security;

import dev.mainstay.consensus.DurableFiles;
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
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.regex.Pattern;

/// Reads certificates and private keys as openssl writes them. Whatever is wrong names the file.
final class PemFiles {

    private static final Pattern KEY =
            Pattern.compile(
                    "-----BEGIN ((?:RSA |EC |ENCRYPTED )?)PRIVATE KEY-----([^-]*)-----END ");

    private static final byte[] VERSION = {2, 1, 0};

    private PemFiles() {}

    /// In the order of the file: the node's own first, then those that vouch for it.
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

    /// The private key that belongs to a certificate.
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
            var encoded = form.isEmpty() ? bytes : wrapped(bytes, owner);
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
            return Files.readAllBytes(file);
        } catch (NoSuchFileException e) {
            throw new IOException("there is no file " + file, e);
        } catch (IOException e) {
            throw new IOException("cannot read " + file + ": " + e.getMessage(), e);
        }
    }

    /// What root has written belongs to whom the folder around it belongs to.
    static void giveAway(Path file) throws IOException {
        var folder = file.toAbsolutePath().getParent();
        if (folder != null && System.getProperty("user.name", "").equals("root")) {
            Files.setOwner(file, Files.getOwner(folder));
        }
    }

    /// Writes a file whole or not at all, and the folder for it if there is none.
    static void keep(Path folder, String name, byte[] content) throws IOException {
        if (!Files.exists(folder)) {
            PrivateFiles.createFolder(folder);
            giveAway(folder);
            DurableFiles.syncDirectory(folder.resolve(".."));
        }
        DurableFiles.replace(folder.resolve(name), content);
        giveAway(folder.resolve(name));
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

    /// The older forms lack what PKCS #8 says about the algorithm; the certificate says the same.
    private static byte[] wrapped(byte[] key, PublicKey owner) {
        var said = owner.getEncoded();
        // A sequence that begins with another: the algorithm.
        int at = headerLength(said, 0);
        int length = headerLength(said, at) + contentLength(said, at);
        var algorithm = Arrays.copyOfRange(said, at, at + length);
        return Der.of(Der.SEQUENCE, VERSION, algorithm, Der.of(Der.OCTETS, key));
    }

    private static int headerLength(byte[] der, int at) {
        int first = der[at + 1] & 0xFF;
        return first < 0x80 ? 2 : 2 + (first & 0x7F);
    }

    private static int contentLength(byte[] der, int at) {
        int first = der[at + 1] & 0xFF;
        if (first < 0x80) {
            return first;
        }
        int length = 0;
        for (int i = 0; i < (first & 0x7F); i++) {
            length = length << 8 | (der[at + 2 + i] & 0xFF);
        }
        return length;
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
        signature.update(VERSION);
        var signed = signature.sign();
        signature.initVerify(owner);
        signature.update(VERSION);
        return signature.verify(signed);
    }
}
