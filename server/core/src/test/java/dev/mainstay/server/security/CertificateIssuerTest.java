package dev.mainstay.server.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPairGenerator;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.asn1.x509.AuthorityKeyIdentifier;
import org.bouncycastle.asn1.x509.SubjectKeyIdentifier;
import org.bouncycastle.cert.X509CertificateHolder;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class CertificateIssuerTest {

    /// A throwaway CA that a released build created, with a client that it issued and revoked.
    private static final Path RELEASED =
            Path.of("src/test/resources/dev/mainstay/server/security/released");

    private static final Duration DAY = Duration.ofDays(1);

    @TempDir Path folder;

    @Test
    void caOfAReleasedBuild_issuesCertificates_thatNameItsKeyAsItDoes() throws Exception {
        var ca = PemFiles.certificates(RELEASED.resolve("clients.crt")).getFirst();
        var issuer = new CertificateIssuer(ca, PemFiles.key(RELEASED.resolve("clients.key"), ca));

        var issued = issuer.issueClient("app", DAY).certificate();

        issued.verify(ca.getPublicKey());
        assertThat(issued.getIssuerX500Principal()).isEqualTo(ca.getSubjectX500Principal());
        var ofIssued = new X509CertificateHolder(issued.getEncoded()).getExtensions();
        var ofCa = new X509CertificateHolder(ca.getEncoded()).getExtensions();
        assertThat(AuthorityKeyIdentifier.fromExtensions(ofIssued).getKeyIdentifierOctets())
                .isEqualTo(SubjectKeyIdentifier.fromExtensions(ofCa).getKeyIdentifier());
    }

    @Test
    void revocationListOfAReleasedBuild_stillRevokes() throws Exception {
        var revocations = new Revocations(Revocations.lists(RELEASED.resolve("gone.crl")));
        var chain = PemFiles.certificates(RELEASED.resolve("gone.crt"));

        assertThatThrownBy(() -> revocations.check(chain.toArray(X509Certificate[]::new)))
                .hasMessage("revoked: CN=gone");
    }

    @ParameterizedTest
    @ValueSource(strings = {"RSA", "EC"})
    void key_isRead_inTheFormsOlderThanPkcs8(String algorithm) throws Exception {
        var generator = KeyPairGenerator.getInstance(algorithm);
        // The search for primes of the default size can take most of a minute.
        generator.initialize(algorithm.equals("RSA") ? 2048 : 384);
        var keys = generator.generateKeyPair();
        var certificate =
                CertificateIssuer.selfSigned("ca")
                        .issueNode("node", keys.getPublic(), DAY, List.of("localhost"));
        var bare = PrivateKeyInfo.getInstance(keys.getPrivate().getEncoded()).getPrivateKey();
        var file = folder.resolve("node.key");

        Files.writeString(file, PemFiles.text(algorithm + " PRIVATE KEY", bare.getOctets()));
        assertThat(PemFiles.key(file, certificate)).isEqualTo(keys.getPrivate());

        Files.writeString(file, PemFiles.text(algorithm + " PRIVATE KEY", new byte[] {1, 2, 3}));
        assertThatThrownBy(() -> PemFiles.key(file, certificate))
                .hasMessageContaining("does not fit the certificate");
    }
}
