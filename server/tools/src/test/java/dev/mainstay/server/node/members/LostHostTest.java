package dev.mainstay.server.node.members;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.server.admin.JoinService;
import dev.mainstay.server.cli.Cli;
import dev.mainstay.server.cli.CommandOutput;
import dev.mainstay.server.cli.FakeNode;
import dev.mainstay.server.node.InProcessNode;
import dev.mainstay.server.node.Node;
import dev.mainstay.server.security.CertificateAuthority;
import dev.mainstay.server.security.JoinToken;
import dev.mainstay.server.security.OwnAuthority;
import dev.mainstay.support.Await;
import io.grpc.Grpc;
import io.grpc.TlsChannelCredentials;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A cluster with its own authority loses its first host, and later its majority.
class LostHostTest {

    @TempDir private Path folder;

    private static int run(String... arguments) {
        return Cli.run(arguments, new FakeNode());
    }

    private static String mode(Path file) throws IOException {
        return PosixFilePermissions.toString(Files.getPosixFilePermissions(file));
    }

    @Test
    void anySurvivor_letsANewHostIn_andGivesABackupWithoutAMajority() throws Exception {
        var ours = new OwnAuthority(folder.resolve("n0"));
        var calm = "ha.election_timeout = 4s";
        var first = InProcessNode.configure(folder, "n0", calm).with(ours.first());
        var second =
                InProcessNode.configure(folder, "n1", "node.directory = n0/n1", calm)
                        .with(ours.member("n1"));
        var third =
                InProcessNode.configure(folder, "n2", "node.directory = n0/n2", calm)
                        .with(ours.member("n2"));
        var nodes = new ArrayList<>(InProcessNode.found(first, second, third));
        try {
            second.sql("ALTER ROLE postgres PASSWORD 'super'");
            var keys = CertificateAuthority.open(second.config().directory()).keys();
            Await.until(keys::arePresent);
            assertThat(mode(keys.folder().resolve("ca.key"))).isEqualTo("rw-------");

            nodes.removeFirst().close();
            Await.until(() -> run("status", "--config", second.file().toString()) == 3);
            var command = second.sql("SELECT ha.replace_member('n0')");
            join(second, command.substring(command.indexOf("--token ") + "--token ".length()));

            nodes.removeLast().close();
            Await.until(() -> run("status", "--config", second.file().toString()) == 1);
            var backup = folder.resolve("all.bak");
            assertThat(
                            CommandOutput.of(
                                    1,
                                    "backup",
                                    "--config",
                                    second.file().toString(),
                                    backup.toString()))
                    .contains("may lack commits", "--local");
            assertThat(
                            CommandOutput.of(
                                    0,
                                    "backup",
                                    "--local",
                                    "--endpoints",
                                    second.address(),
                                    "--user",
                                    "postgres:super",
                                    backup.toString()))
                    .contains(backup.toString());
            assertThat(mode(backup)).isEqualTo("rw-------");
        } finally {
            nodes.forEach(Node::close);
        }
    }

    private static void join(InProcessNode at, String text) throws IOException {
        var token = JoinToken.parse(text);
        var credentials =
                TlsChannelCredentials.newBuilder()
                        .keyManager(token.keys())
                        .trustManager(token.trust());
        var channel = Grpc.newChannelBuilder(at.address(), credentials.build()).build();
        try {
            assertThat(
                            JoinService.requestCertificate(
                                    channel,
                                    "n0",
                                    "127.0.0.1",
                                    CertificateAuthority.newKeys().getPublic()))
                    .containsKey("node.crt");
        } finally {
            channel.shutdownNow();
        }
    }

    @Test
    void aMember_wantsItsAuthoritysKeys_andASuccessors_butNoOlderOrForeignOnes()
            throws IOException {
        var ours = new OwnAuthority(folder.resolve("n0"));
        var _ = ours.member("n1");
        var member = CertificateAuthority.open(folder.resolve("n0/n1")).keys();
        var first = ours.authority().keys();
        var old = first.certificates();

        assertThat(member.wants(old)).isTrue();
        member.write(first.read());
        assertThat(member.wants(old)).isFalse();

        var _ = CertificateAuthority.create(folder.resolve("n0"));
        assertThat(member.wants(first.certificates())).isTrue();
        assertThat(first.wants(old)).isFalse();
        assertThat(
                        member.wants(
                                CertificateAuthority.create(folder.resolve("other"))
                                        .keys()
                                        .certificates()))
                .isFalse();
    }
}
