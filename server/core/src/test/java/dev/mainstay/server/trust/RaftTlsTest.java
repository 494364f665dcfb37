package dev.mainstay.server.trust;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.consensus.MemberId;
import dev.mainstay.consensus.PeerEncryption;
import dev.mainstay.server.config.NodeConfig;
import dev.mainstay.server.security.Certificates;
import dev.mainstay.server.security.OwnAuthority;
import dev.mainstay.server.security.Tls;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RaftTlsTest {

    private static final MemberId CALLED = new MemberId("n0", 1);
    private static final MemberId CALLER = new MemberId("n1", 2);

    @TempDir static Path folder;

    /// The certificates are shared by the tests, because each takes a second to create.
    private static Tls.Pems called;

    private static Tls.Pems caller;

    @BeforeAll
    static void makeCertificates() {
        var ours = new Certificates(folder);
        called = ours.issue("n0");
        caller = ours.issue("n1");
    }

    private static RaftTls tls(MemberId self, Tls.Pems files, boolean isSpokenByAll)
            throws IOException {
        var security =
                new NodeConfig.Security(
                        files.certificate(), files.key(), files.clientCa(), true, true);
        var tls = Tls.open(files);
        tls.knowMembers(() -> List.of("127.0.0.1"));
        return new RaftTls(tls, security, self, isSpokenByAll);
    }

    /// Returns the caller's first byte as the called side receives it. Closing early ends the
    /// caller's wait.
    @SuppressWarnings("try")
    private static int heard(PeerEncryption caller, PeerEncryption called) throws IOException {
        try (var port = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                var from = new Socket(port.getInetAddress(), port.getLocalPort());
                var to = port.accept()) {
            var asked =
                    CompletableFuture.runAsync(() -> {
                        try {
                            caller.secureOutgoing(from, CALLED, "127.0.0.1").out().write('R');
                        } catch (IOException _) {
                            // The other side reports the reason.
                        }
                    });
            try {
                return called.secureIncoming(to).in().read();
            } finally {
                to.close();
                asked.join();
            }
        }
    }

    @Test
    void members_hearMembers_andNobodyElse() throws IOException {
        var member = tls(CALLED, called, true);
        var stranger = tls(CALLER, new Certificates(folder.resolve("x")).issue("n1"), true);

        assertThat(heard(tls(CALLER, caller, true), member)).isEqualTo('R');
        assertThatThrownBy(() -> heard(stranger, member)).isInstanceOf(IOException.class);
        assertThatThrownBy(() -> heard(PeerEncryption.NONE, member))
                .hasMessage("it speaks plain text");
    }

    @Test
    void plainText_isSpoken_untilAllMembersHaveSaidThatTheyCanDoBetter() throws IOException {
        var member = tls(CALLED, called, false);

        assertThat(heard(PeerEncryption.NONE, member)).isEqualTo('R');
        assertThat(heard(tls(CALLER, caller, false), PeerEncryption.NONE)).isEqualTo('R');
        assertThat(heard(tls(CALLER, caller, true), member)).isEqualTo('R');
    }

    @Test
    void aRevokedMember_isHungUpOn_andNotHeardAgain() throws IOException {
        var own = folder.resolve("own");
        var ours = new OwnAuthority(own);
        var tls = Tls.open(ours.first());
        var security = new NodeConfig.Security(own, own, own, true, true);
        var member = new RaftTls(tls, security, CALLED, true);
        var gone = ours.member("n1");
        var caller =
                tls(CALLER, new Tls.Pems(gone.certificate(), gone.key(), gone.memberCa()), true);
        try (var port = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                var from = new Socket(port.getInetAddress(), port.getLocalPort());
                var to = port.accept()) {
            var call = new FutureTask<>(() -> caller.secureOutgoing(from, CALLED, "127.0.0.1"));
            Thread.startVirtualThread(call);
            var _ = member.secureIncoming(to);
            member.closeUntrusted();
            assertThat(to.isClosed()).isFalse();

            ours.revoke(gone, tls);
            member.closeUntrusted();

            assertThat(to.isClosed()).isTrue();
        }
        assertThatThrownBy(() -> heard(caller, member)).hasMessageContaining("revoked: CN=n1");
        var client = tls(CALLER, ours.client("app"), true);
        assertThatThrownBy(() -> heard(client, member)).isInstanceOf(IOException.class);
    }
}
