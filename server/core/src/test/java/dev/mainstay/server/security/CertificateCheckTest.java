package dev.mainstay.server.security;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CertificateCheckTest {

    @TempDir Path folder;
    private int day;
    private int changes;

    private Tls open(Tls.Pems files, String host) throws IOException {
        return Tls.open(files, host, () -> Instant.now().plus(Duration.ofDays(day)));
    }

    private void replace(Path file, Path by) throws IOException {
        Files.write(file, Files.readAllBytes(by));
        Files.setLastModifiedTime(file, FileTime.fromMillis(++changes));
    }

    private void replace(Tls.Pems files, Tls.Pems by) throws IOException {
        replace(files.certificate(), by.certificate());
        replace(files.key(), by.key());
    }

    private static String reload(Tls tls) {
        tls.reload();
        tls.review(true);
        return String.join("; ", tls.warnings());
    }

    private static String shown(Tls tls) {
        return String.valueOf(Tls.commonName(tls.keys().getCertificateChain("node")));
    }

    private static Tls.Pems issueFor(Certificates ca, String name, String host) {
        return ca.issue(
                name,
                -1,
                90,
                Map.of(
                        Extension.subjectAlternativeName,
                        new GeneralNames(new GeneralName(GeneralName.dNSName, host))));
    }

    private static Tls.Pems issueFor(Certificates ca, String name, KeyPurposeId use) {
        return ca.issue(
                name, -1, 90, Map.of(Extension.extendedKeyUsage, new ExtendedKeyUsage(use)));
    }

    @Test
    void underOneAuthority_onlyTheCertificateOfAMembersHost_isAMembers() throws IOException {
        var ca = new Certificates(folder);
        var node = issueFor(ca, "node", "db1.example");
        var twice =
                new Tls.Pems(
                        node.certificate(),
                        node.key(),
                        node.clientCa(),
                        node.clientCa(),
                        null,
                        null);
        var peer = PemFiles.certificates(issueFor(ca, "peer", "db2.example").certificate());
        var web = PemFiles.certificates(issueFor(ca, "web", "shop.example").certificate());
        for (var files : List.of(node, twice)) {
            var tls = open(files, "db1.example");
            tls.knowMembers(() -> List.of("db1.example", "db2.example"));

            assertThat(tls.isMember(peer.toArray(X509Certificate[]::new))).isTrue();
            assertThat(tls.isTrusted(web.toArray(X509Certificate[]::new))).isTrue();
            assertThat(tls.isMember(web.toArray(X509Certificate[]::new))).isFalse();
        }
    }

    @Test
    void aCertificateThatPeersWouldRefuse_isNotAdopted() throws IOException {
        var ca = new Certificates(folder);
        var node = ca.issue("node");
        var tls = open(node, "127.0.0.1");
        var bad =
                Map.of(
                        "expired on", ca.issue("a", -2, -1, Map.of()),
                        "not valid before", ca.issue("b", 1, 90, Map.of()),
                        "clientAuth", issueFor(ca, "c", KeyPurposeId.id_kp_serverAuth),
                        "serverAuth", issueFor(ca, "d", KeyPurposeId.id_kp_clientAuth),
                        "not for 127.0.0.1", issueFor(ca, "e", "db.example"),
                        "no chain", new Certificates(folder.resolve("other")).issue("f"),
                        "KeyUsage",
                                ca.issue(
                                        "g",
                                        -1,
                                        90,
                                        Map.of(Extension.keyUsage, new KeyUsage(KeyUsage.cRLSign))),
                        "does not fit",
                                new Tls.Pems(ca.issue("h").certificate(), ca.file("ca.key"), null));
        for (var each : bad.entrySet()) {
            replace(node, each.getValue());
            assertThat(reload(tls)).contains("has refused", each.getKey());
            assertThat(shown(tls)).isEqualTo("node");
        }

        replace(node, ca.issue("next"));
        assertThat(reload(tls)).isEmpty();
        assertThat(shown(tls)).isEqualTo("next");

        replace(ca.file("ca.crt"), folder.resolve("other/ca.crt"));
        assertThat(reload(tls)).contains("has refused", "no chain");
        tls.knowMembers(() -> List.of("127.0.0.1"));
        assertThat(tls.isMember(Objects.requireNonNull(tls.keys().getCertificateChain("node"))))
                .isTrue();
    }

    @Test
    void anEarlyCertificate_isAdopted_whenItBecomesValid() throws IOException {
        var ca = new Certificates(folder);
        var node = ca.issue("node", -9, 90, Map.of());
        day = -1;
        var tls = open(node, "localhost");
        replace(node, ca.issue("next", 0, 90, Map.of()));
        assertThat(reload(tls)).contains("not valid before");
        day = 0;
        assertThat(reload(tls)).isEmpty();
        assertThat(shown(tls)).isEqualTo("next");
    }

    @Test
    void aWildcard_standsForOneLabel() throws IOException {
        var node = issueFor(new Certificates(folder), "node", "*.db.example");
        assertThat(reload(open(node, "N1.db.example"))).isEmpty();
        assertThat(reload(open(node, "a.n1.db.example"))).contains("is not for");
    }

    @Test
    void anExpiry_isAnnouncedWeeksAhead_alsoThatOfAnIssuer() throws IOException {
        var ca = new Certificates(folder);
        var brief = open(ca.issue("brief", -1, 40, Map.of()), "localhost");
        var lasting = open(ca.issue("lasting", -1, 400, Map.of()), "localhost");
        assertThat(reload(brief)).isEmpty();
        day = 13;
        assertThat(reload(brief)).contains("expires on", "CN=brief");
        assertThat(reload(lasting)).isEmpty();
        day = 63;
        assertThat(reload(brief)).contains("CN=brief expired on");
        assertThat(reload(lasting)).contains("expires on", "CN=ca");
        assertThat(lasting.expiry()).isBefore(Instant.now().plus(Duration.ofDays(91)));
    }

    @Test
    void aRevocation_counts_whileACertificateIsRefused_andItsListExpiresToo() throws IOException {
        var ours = new OwnAuthority(folder);
        var tls = open(ours.first(), "::1");
        assertThat(reload(tls)).isEmpty();
        var gone = ours.client("gone");
        replace(ours.first(), new Certificates(folder.resolve("other")).issue("stranger"));
        ours.revoke(gone, tls);

        assertThat(
                        tls.isTrusted(
                                PemFiles.certificates(gone.certificate())
                                        .toArray(X509Certificate[]::new)))
                .isFalse();
        assertThat(reload(tls)).contains("has refused").doesNotContain("revocation list");
        day = 30 * 365 - 20;
        assertThat(reload(tls)).contains("revocation list that expires");
    }
}
