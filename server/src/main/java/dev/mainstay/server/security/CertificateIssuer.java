package dev.mainstay.server.security;

import java.io.ByteArrayInputStream;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.MessageDigest;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.Signature;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import javax.security.auth.x500.X500Principal;

/// One who vouches for others by certificates (X.509, with keys of the curve P-256).
record CertificateIssuer(X509Certificate certificate, PrivateKey key) {

    private static final Duration LIFE = Duration.ofDays(30 * 365);

    /// Clocks differ.
    private static final Duration BEFORE = Duration.ofDays(1);

    private static final byte[] YES = Der.of(Der.BOOLEAN, new byte[] {(byte) 0xFF});
    private static final byte[] ECDSA_SHA256 =
            Der.of(Der.SEQUENCE, Der.oid(1, 2, 840, 10045, 4, 3, 2));
    private static final byte[] SERVER = Der.oid(1, 3, 6, 1, 5, 5, 7, 3, 1);
    private static final byte[] CLIENT = Der.oid(1, 3, 6, 1, 5, 5, 7, 3, 2);

    /// What somebody can show.
    record Issued(X509Certificate certificate, PrivateKey key) {}

    static CertificateIssuer make(String name) throws GeneralSecurityException {
        var keys = newKeys();
        var extensions =
                List.of(
                        // It vouches for others, and signs certificates and lists of revoked ones.
                        extension(19, true, Der.of(Der.SEQUENCE, YES)),
                        extension(15, true, Der.of(Der.BITS, new byte[] {1, 6})),
                        extension(14, false, Der.of(Der.OCTETS, number(keys.getPublic()))));
        var self = new X500Principal("CN=" + name);
        return new CertificateIssuer(
                sign(self, keys.getPrivate(), self, keys.getPublic(), LIFE, extensions),
                keys.getPrivate());
    }

    static KeyPair newKeys() throws GeneralSecurityException {
        var generator = KeyPairGenerator.getInstance("EC");
        generator.initialize(new ECGenParameterSpec("secp256r1"));
        return generator.generateKeyPair();
    }

    /// A certificate for clients.
    Issued client(String name, Duration life) throws GeneralSecurityException {
        var keys = newKeys();
        var made = vouch(name, keys.getPublic(), life, List.of(extension(37, false, use(CLIENT))));
        return new Issued(made, keys.getPrivate());
    }

    /// A certificate for a node, which others reach under any of these names.
    X509Certificate node(String name, PublicKey key, Duration life, List<String> hosts)
            throws GeneralSecurityException {
        var names = new byte[hosts.size()][];
        for (int i = 0; i < names.length; i++) {
            names[i] = host(hosts.get(i));
        }
        return vouch(
                name,
                key,
                life,
                List.of(
                        extension(37, false, use(SERVER, CLIENT)),
                        extension(17, false, Der.of(Der.SEQUENCE, names))));
    }

    private static byte[] host(String host) {
        try {
            return Der.of(Der.FIELD + 7, InetAddress.ofLiteral(host).getAddress());
        } catch (IllegalArgumentException e) {
            return Der.of(Der.FIELD + 2, host.getBytes(StandardCharsets.US_ASCII));
        }
    }

    private static byte[] use(byte[]... uses) {
        return Der.of(Der.SEQUENCE, uses);
    }

    private X509Certificate vouch(String name, PublicKey owner, Duration life, List<byte[]> special)
            throws GeneralSecurityException {
        var extensions = new ArrayList<>(special);
        extensions.add(extension(15, true, Der.of(Der.BITS, new byte[] {7, (byte) 0x80})));
        var whose = Der.of(Der.FIELD, number(certificate.getPublicKey()));
        extensions.add(extension(35, false, Der.of(Der.SEQUENCE, whose)));
        var issuer = certificate.getSubjectX500Principal();
        return sign(issuer, key, new X500Principal("CN=" + name), owner, life, extensions);
    }

    private static byte[] extension(int kind, boolean isCritical, byte[] value) {
        var content = Der.of(Der.OCTETS, value);
        return isCritical
                ? Der.of(Der.SEQUENCE, Der.oid(2, 5, 29, kind), YES, content)
                : Der.of(Der.SEQUENCE, Der.oid(2, 5, 29, kind), content);
    }

    /// By which certificates name a key.
    private static byte[] number(PublicKey key) throws GeneralSecurityException {
        return Arrays.copyOf(MessageDigest.getInstance("SHA-256").digest(key.getEncoded()), 20);
    }

    private static X509Certificate sign(
            X500Principal issuer,
            PrivateKey by,
            X500Principal subject,
            PublicKey owner,
            Duration life,
            List<byte[]> extensions)
            throws GeneralSecurityException {
        var serial = new byte[16];
        new SecureRandom().nextBytes(serial);
        serial[0] = (byte) ((serial[0] & 0x3F) | 0x40);
        var now = Instant.now();
        var content =
                Der.of(
                        Der.SEQUENCE,
                        Der.of(Der.AROUND, Der.of(Der.INTEGER, new byte[] {2})),
                        Der.of(Der.INTEGER, serial),
                        ECDSA_SHA256,
                        issuer.getEncoded(),
                        Der.of(Der.SEQUENCE, Der.time(now.minus(BEFORE)), Der.time(now.plus(life))),
                        subject.getEncoded(),
                        owner.getEncoded(),
                        Der.of(
                                Der.AROUND + 3,
                                Der.of(Der.SEQUENCE, extensions.toArray(byte[][]::new))));
        return parse(signed(content, by));
    }

    /// A list of revoked certificates with this one alone. It never runs out.
    byte[] revoke(X509Certificate revoked) throws GeneralSecurityException {
        var now = Der.time(Instant.now());
        var serial = Der.of(Der.INTEGER, revoked.getSerialNumber().toByteArray());
        var content =
                Der.of(
                        Der.SEQUENCE,
                        ECDSA_SHA256,
                        certificate.getSubjectX500Principal().getEncoded(),
                        now,
                        Der.time(certificate.getNotAfter().toInstant()),
                        Der.of(Der.SEQUENCE, Der.of(Der.SEQUENCE, serial, now)));
        return signed(content, key);
    }

    private static byte[] signed(byte[] content, PrivateKey by) throws GeneralSecurityException {
        var signature = Signature.getInstance("SHA256withECDSA");
        signature.initSign(by);
        signature.update(content);
        return Der.of(Der.SEQUENCE, content, ECDSA_SHA256, Der.bits(signature.sign()));
    }

    static X509Certificate parse(byte[] certificate) throws GeneralSecurityException {
        return (X509Certificate)
                CertificateFactory.getInstance("X.509")
                        .generateCertificate(new ByteArrayInputStream(certificate));
    }
}
