package dev.mainstay.server.security;

import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import javax.security.auth.x500.X500Principal;
import org.bouncycastle.asn1.ASN1Encodable;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;

/// An authority and the certificates that it signs, as PEM files in a folder: `ca.crt`, and for
/// each name a `.crt` and a `.key`. All are for 127.0.0.1.
///
/// They stand for an operator's own certificates, so [CertificateIssuer] does not make them, and
/// they have none of its extensions.
public final class Certificates {

    private static final Duration DAY = Duration.ofDays(1);

    private final Path folder;
    private final KeyPair authority = newKeys();

    public Certificates(Path folder) {
        this.folder = folder;
        write("ca", authority, Extension.basicConstraints, new BasicConstraints(true));
    }

    /// Signed by the authority.
    public Tls.Pems issue(String name) {
        var hosts =
                new GeneralName[] {
                    new GeneralName(GeneralName.iPAddress, "127.0.0.1"),
                    new GeneralName(GeneralName.dNSName, "localhost")
                };
        write(name, newKeys(), Extension.subjectAlternativeName, new GeneralNames(hosts));
        return new Tls.Pems(file(name + ".crt"), file(name + ".key"), file("ca.crt"));
    }

    public Path file(String name) {
        return folder.resolve(name);
    }

    private static KeyPair newKeys() {
        try {
            return KeyPairGenerator.getInstance("EC").generateKeyPair();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    private void write(
            String name, KeyPair keys, ASN1ObjectIdentifier extension, ASN1Encodable value) {
        var now = Instant.now();
        try {
            var certificate =
                    new JcaX509v3CertificateBuilder(
                                    new X500Principal("CN=ca"),
                                    new BigInteger(64, new SecureRandom()),
                                    Date.from(now.minus(DAY)),
                                    Date.from(now.plus(DAY.multipliedBy(90))),
                                    new X500Principal("CN=" + name),
                                    keys.getPublic())
                            .addExtension(extension, false, value)
                            .build(
                                    new JcaContentSignerBuilder("SHA384withECDSA")
                                            .build(authority.getPrivate()));
            Files.createDirectories(folder);
            Files.writeString(
                    file(name + ".crt"), PemFiles.text("CERTIFICATE", certificate.getEncoded()));
            Files.writeString(file(name + ".key"), PemFiles.text(keys.getPrivate()));
        } catch (IOException | OperatorCreationException e) {
            throw new IllegalStateException(e);
        }
    }
}
