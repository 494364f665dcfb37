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
import java.util.HashMap;
import java.util.Map;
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
        write(
                "ca",
                authority,
                -1,
                90,
                Map.of(Extension.basicConstraints, new BasicConstraints(true)));
    }

    /// Signed by the authority.
    public Tls.Pems issue(String name) {
        return issue(name, -1, 90, Map.of());
    }

    /// Issues a certificate that is valid between two days, which count from now.
    Tls.Pems issue(
            String name, int fromDay, int toDay, Map<ASN1ObjectIdentifier, ASN1Encodable> more) {
        var hosts =
                new GeneralName[] {
                    new GeneralName(GeneralName.iPAddress, "127.0.0.1"),
                    new GeneralName(GeneralName.dNSName, "localhost")
                };
        var extensions = new HashMap<>(more);
        extensions.putIfAbsent(Extension.subjectAlternativeName, new GeneralNames(hosts));
        write(name, newKeys(), fromDay, toDay, extensions);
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
            String name,
            KeyPair keys,
            int fromDay,
            int toDay,
            Map<ASN1ObjectIdentifier, ASN1Encodable> extensions) {
        var now = Instant.now();
        try {
            var builder =
                    new JcaX509v3CertificateBuilder(
                            new X500Principal("CN=ca"),
                            new BigInteger(64, new SecureRandom()),
                            Date.from(now.plus(DAY.multipliedBy(fromDay))),
                            Date.from(now.plus(DAY.multipliedBy(toDay))),
                            new X500Principal("CN=" + name),
                            keys.getPublic());
            for (var extension : extensions.entrySet()) {
                builder.addExtension(extension.getKey(), false, extension.getValue());
            }
            var certificate =
                    builder.build(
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
