package dev.mainstay.server.security;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.math.BigInteger;
import java.net.InetAddress;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.MessageDigest;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.Date;
import java.util.List;
import javax.security.auth.x500.X500Principal;
import org.bouncycastle.asn1.DEROctetString;
import org.bouncycastle.asn1.x509.AuthorityKeyIdentifier;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.CRLReason;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.asn1.x509.SubjectKeyIdentifier;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.cert.jcajce.JcaX509v2CRLBuilder;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.ContentSigner;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;

/// A CA certificate with its private key. Signs X.509 certificates and revocation lists, with keys
/// on the curve P-256. Bouncy Castle encodes them; the JDK does the cryptography.
record CertificateIssuer(X509Certificate certificate, PrivateKey key) {

    private static final Duration CA_LIFETIME = Duration.ofDays(30 * 365);

    /// Certificates are backdated by this much, so that a host whose clock is behind accepts them.
    private static final Duration CLOCK_SKEW = Duration.ofDays(1);

    /// A new certificate with its private key.
    record Issued(X509Certificate certificate, PrivateKey key) {}

    /// Creates a new key and a self-signed CA certificate for it.
    static CertificateIssuer selfSigned(String name) throws GeneralSecurityException, IOException {
        var keys = newKeys();
        var usage = new KeyUsage(KeyUsage.keyCertSign | KeyUsage.cRLSign);
        var keyId = new SubjectKeyIdentifier(keyIdentifier(keys.getPublic()));
        var builder =
                builder(new X500Principal("CN=" + name), name, keys.getPublic(), CA_LIFETIME)
                        .addExtension(Extension.basicConstraints, true, new BasicConstraints(true))
                        .addExtension(Extension.keyUsage, true, usage)
                        .addExtension(Extension.subjectKeyIdentifier, false, keyId);
        var certificate = parse(builder.build(signer(keys.getPrivate())).getEncoded());
        return new CertificateIssuer(certificate, keys.getPrivate());
    }

    static KeyPair newKeys() throws GeneralSecurityException {
        var generator = KeyPairGenerator.getInstance("EC");
        generator.initialize(new ECGenParameterSpec("secp256r1"));
        return generator.generateKeyPair();
    }

    /// Creates a new key and a client certificate for it.
    Issued issueClient(String name, Duration lifetime)
            throws GeneralSecurityException, IOException {
        var keys = newKeys();
        var usage = new ExtendedKeyUsage(KeyPurposeId.id_kp_clientAuth);
        var builder =
                builder(certificate.getSubjectX500Principal(), name, keys.getPublic(), lifetime)
                        .addExtension(Extension.extendedKeyUsage, false, usage);
        return new Issued(signLeaf(builder), keys.getPrivate());
    }

    /// Issues a node's certificate, valid for these host names and addresses. A node is both the
    /// server and the client of the other nodes.
    X509Certificate issueNode(String name, PublicKey nodeKey, Duration lifetime, List<String> hosts)
            throws GeneralSecurityException, IOException {
        var purposes =
                new KeyPurposeId[] {KeyPurposeId.id_kp_serverAuth, KeyPurposeId.id_kp_clientAuth};
        var names = hosts.stream().map(CertificateIssuer::hostName).toArray(GeneralName[]::new);
        return signLeaf(
                builder(certificate.getSubjectX500Principal(), name, nodeKey, lifetime)
                        .addExtension(
                                Extension.extendedKeyUsage, false, new ExtendedKeyUsage(purposes))
                        .addExtension(
                                Extension.subjectAlternativeName, false, new GeneralNames(names)));
    }

    /// Returns a revocation list, in DER, that names one certificate. The list is valid as long as
    /// the CA certificate is.
    byte[] revoke(X509Certificate revoked) throws GeneralSecurityException, IOException {
        var now = Date.from(Instant.now());
        return new JcaX509v2CRLBuilder(certificate, now)
                .setNextUpdate(certificate.getNotAfter())
                .addCRLEntry(revoked.getSerialNumber(), now, CRLReason.unspecified)
                .build(signer(key))
                .getEncoded();
    }

    /// Reads one certificate, in DER or PEM.
    static X509Certificate parse(byte[] certificate) throws GeneralSecurityException {
        return (X509Certificate)
                CertificateFactory.getInstance("X.509")
                        .generateCertificate(new ByteArrayInputStream(certificate));
    }

    private static GeneralName hostName(String host) {
        try {
            var address = InetAddress.ofLiteral(host).getAddress();
            return new GeneralName(GeneralName.iPAddress, new DEROctetString(address));
        } catch (IllegalArgumentException _) {
            return new GeneralName(GeneralName.dNSName, host);
        }
    }

    private static X509v3CertificateBuilder builder(
            X500Principal issuer, String name, PublicKey subjectKey, Duration lifetime) {
        // Always 32 hexadecimal digits: file names contain the serial number.
        var serial = new BigInteger(126, new SecureRandom()).setBit(126);
        var now = Instant.now();
        return new JcaX509v3CertificateBuilder(
                issuer,
                serial,
                Date.from(now.minus(CLOCK_SKEW)),
                Date.from(now.plus(lifetime)),
                new X500Principal("CN=" + name),
                subjectKey);
    }

    private X509Certificate signLeaf(X509v3CertificateBuilder builder)
            throws GeneralSecurityException, IOException {
        var issuerKeyId = new AuthorityKeyIdentifier(keyIdentifier(certificate.getPublicKey()));
        return parse(
                builder.addExtension(
                                Extension.keyUsage, true, new KeyUsage(KeyUsage.digitalSignature))
                        .addExtension(Extension.authorityKeyIdentifier, false, issuerKeyId)
                        .build(signer(key))
                        .getEncoded());
    }

    /// Computes the identifier by which a certificate refers to its issuer's key. The formula must
    /// not change: stored CA certificates contain its result, and OpenSSL compares the two.
    private static byte[] keyIdentifier(PublicKey key) throws GeneralSecurityException {
        return Arrays.copyOf(MessageDigest.getInstance("SHA-256").digest(key.getEncoded()), 20);
    }

    private static ContentSigner signer(PrivateKey key) throws GeneralSecurityException {
        try {
            return new JcaContentSignerBuilder("SHA256withECDSA").build(key);
        } catch (OperatorCreationException e) {
            throw new GeneralSecurityException(e.getMessage(), e);
        }
    }
}
