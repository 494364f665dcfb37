package dev.mainstay.server.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.security.cert.X509Certificate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TlsTest {

    @TempDir Path folder;

    private static String shown(Tls tls) {
        var alias = tls.keys().chooseServerAlias("EC", null, null);
        return tls.keys().getCertificateChain(alias)[0].getSubjectX500Principal().getName();
    }

    @Test
    void wrongFiles_areRefusedByName() throws IOException {
        var certificates = new Certificates(folder);
        var node = certificates.issue("node");
        var other = certificates.issue("other");
        var missing = folder.resolve("missing.key");
        var text = Files.writeString(folder.resolve("text.crt"), "hello");

        assertThatThrownBy(() -> Tls.open(new Tls.Pems(node.certificate(), other.key(), null)))
                .hasMessage("the key in %s does not fit the certificate of CN=node", other.key());
        assertThatThrownBy(() -> Tls.open(new Tls.Pems(node.certificate(), missing, null)))
                .hasMessage("there is no file %s", missing);
        assertThatThrownBy(() -> Tls.open(new Tls.Pems(text, node.key(), null)))
                .hasMessageContaining(text + " ");
    }

    @Test
    void changedFiles_areTaken_andBrokenOnesAreNot() throws IOException {
        var certificates = new Certificates(folder);
        var node = certificates.issue("node");
        var next = certificates.issue("next");
        var tls = Tls.open(node);

        Files.copy(next.certificate(), node.certificate(), StandardCopyOption.REPLACE_EXISTING);
        Files.setLastModifiedTime(node.certificate(), FileTime.fromMillis(1));
        tls.reload();
        assertThat(shown(tls)).isEqualTo("CN=node");

        Files.copy(next.key(), node.key(), StandardCopyOption.REPLACE_EXISTING);
        Files.setLastModifiedTime(node.key(), FileTime.fromMillis(1));
        tls.reload();
        assertThat(shown(tls)).isEqualTo("CN=next");
    }

    private static boolean isTaken(Tls.Pems whose, Tls by) throws IOException {
        return by.isTrusted(
                PemFiles.certificates(whose.certificate()).toArray(X509Certificate[]::new));
    }

    @Test
    void aGivenListOfRevoked_counts_ifOneOfOurAuthoritiesSignedIt() throws IOException {
        var ours = new OwnAuthority(folder.resolve("ours"));
        var gone = ours.client("gone");
        var _ = ours.authority().revoke(gone.certificate());
        var list = ours.authority().revoked().files().getFirst();
        var node = ours.first();
        var tls =
                Tls.open(
                        new Tls.Pems(
                                node.certificate(), node.key(), node.clientCa(), null, list, null));

        assertThat(isTaken(gone, tls)).isFalse();
        assertThat(isTaken(ours.client("stays"), tls)).isTrue();
        var other = new OwnAuthority(folder.resolve("other")).first();
        var foreign =
                new Tls.Pems(other.certificate(), other.key(), other.clientCa(), null, list, null);
        assertThatThrownBy(() -> Tls.open(foreign))
                .hasMessageContaining("none of our authorities signed");
    }

    @Test
    void aChainThatHasPassed_isRefusedOnceItIsRevoked() throws IOException {
        var ours = new OwnAuthority(folder);
        var gone = ours.client("gone");
        var tls = Tls.open(ours.first());
        assertThat(isTaken(gone, tls)).isTrue();

        var _ = ours.authority().revoke(gone.certificate());
        tls.reload();

        assertThat(isTaken(gone, tls)).isFalse();
        assertThat(isTaken(gone, tls)).as("the next call").isFalse();
    }

    /// Such lists remain after a restore, or after an old certificate authority was retired.
    @Test
    void listsOfAnotherAuthority_inTheOwnFolder_stopNothing() throws IOException {
        var before = new OwnAuthority(folder.resolve("before"));
        var _ = before.authority().revoke(before.client("gone").certificate());
        var name = before.authority().revoked().names().getFirst();
        var ours = new OwnAuthority(folder.resolve("ours"));
        ours.authority().revoked().write(name, before.authority().revoked().read(name));

        assertThat(isTaken(ours.client("gone"), Tls.open(ours.first()))).isTrue();
    }

    @Test
    void anAuthority_revokesNeitherItself_norItsNode_norStrangers() throws IOException {
        var ours = new OwnAuthority(folder);
        var stranger = new OwnAuthority(folder.resolve("other")).client("app").certificate();
        var authority = ours.authority();

        assertThatThrownBy(() -> authority.revoke(folder.resolve("tls/ca.crt")))
                .hasMessageContaining("is an authority's certificate");
        assertThatThrownBy(() -> authority.revoke(ours.first().certificate()))
                .hasMessageContaining("this node's own");
        assertThatThrownBy(() -> authority.revoke(stranger))
                .hasMessageContaining("was not made with the keys");
        assertThat(authority.revoked().names()).isEmpty();
    }
}
