package dev.mainstay.server.transport;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.server.config.NodeConfig;
import dev.mainstay.server.kv.json.JsonGateway;
import dev.mainstay.server.kv.watch.TestGateway;
import dev.mainstay.server.security.AccessControl;
import dev.mainstay.server.security.Authenticators;
import dev.mainstay.server.security.CertificateAuthority;
import dev.mainstay.server.security.Certificates;
import dev.mainstay.server.security.OwnAuthority;
import dev.mainstay.server.security.Tls;
import dev.mainstay.server.telemetry.Metrics;
import dev.mainstay.statemachine.feed.ChangeFeed;
import io.grpc.StatusRuntimeException;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.protobuf.services.HealthStatusManager;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class GrpcTlsTest {

    @TempDir Path folder;

    private final NodeThreads threads = new NodeThreads();
    private final TestGateway gateway = new TestGateway(new ChangeFeed(1));

    @AfterEach
    void close() {
        gateway.close();
        threads.close();
    }

    private GrpcPort port(Tls.Pems files) throws IOException {
        return port(files, Tls.open(files));
    }

    private GrpcPort port(Tls.Pems files, Tls open) throws IOException {
        var security =
                new NodeConfig.Security(
                        files.certificate(), files.key(), files.clientCa(), true, true);
        var tls = GrpcTls.of(open, security);
        return new GrpcPort(threads, 7, new Metrics().calls(), tls);
    }

    private void open(GrpcPort port) throws IOException {
        port.open(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                List.of(new HealthStatusManager().getHealthService().bindService()),
                List.of(),
                1 << 20,
                channel ->
                        new JsonGateway(
                                channel,
                                gateway,
                                () -> "",
                                1 << 20,
                                AccessControl.of(Authenticators.LOCAL)));
    }

    private static ServingStatus ask(GrpcPort from, GrpcPort to) {
        var channel = from.connect("127.0.0.1:" + to.number());
        try {
            var question = HealthCheckRequest.getDefaultInstance();
            return HealthGrpc.newBlockingStub(channel).check(question).getStatus();
        } finally {
            channel.shutdownNow();
        }
    }

    @Test
    void nodes_hearThoseWhomTheirAuthorityVouchesFor() throws IOException {
        var ours = new Certificates(folder);
        var called = port(ours.issue("n0"));
        var stranger = port(new Certificates(folder.resolve("other")).issue("n1"));
        open(called);
        try {
            assertThat(ask(port(ours.issue("n1")), called)).isEqualTo(ServingStatus.SERVING);
            assertThatThrownBy(() -> ask(stranger, called))
                    .isInstanceOf(StatusRuntimeException.class)
                    .hasMessageContaining("UNAVAILABLE");
        } finally {
            called.close();
        }
    }

    /// The channel's other end is no address of this machine.
    @Test
    void othersMachines_areHungUpOn_whenTheySpeakPlainText() throws IOException {
        var files = new Certificates(folder).issue("n0");
        var open = Tls.open(files);
        for (boolean isRequired : new boolean[] {true, false}) {
            var security =
                    new NodeConfig.Security(
                            files.certificate(), files.key(), null, isRequired, true);
            var tls = Objects.requireNonNull(GrpcTls.of(open, security));
            var channel = new EmbeddedChannel(tls.newDetector());

            channel.writeInbound(Unpooled.copiedBuffer("GET / HTTP/1.1", US_ASCII));

            assertThat(channel.isOpen()).isEqualTo(!isRequired);
            channel.finishAndReleaseAll();
        }
    }

    @Test
    void aNode_withATokensCertificate_isHeard() throws IOException {
        var authority = CertificateAuthority.create(Files.createDirectory(folder.resolve("n0")));
        var called = port(authority.certify("n0", "127.0.0.1"));
        open(called);
        try {
            var keys = CertificateAuthority.newKeys();
            var said = authority.issueForNode("n1", "db1.example", keys.getPublic().getEncoded());
            var directory = Files.createDirectory(folder.resolve("n1"));
            var other = CertificateAuthority.adopt(directory, said, keys.getPrivate());
            assertThat(other.hasKeys()).isFalse();
            assertThat(ask(port(other.certify("n1", "db1.example")), called))
                    .isEqualTo(ServingStatus.SERVING);
            assertThatThrownBy(() -> other.certify("n1", "db2.example"))
                    .hasMessageContaining("no certificate for db2.example");

            var token = authority.token(Duration.ofMinutes(1));
            assertThat(other.token(token.certificate())).isNotNull();
        } finally {
            called.close();
        }
    }

    @Test
    void aRevokedCertificate_endsItsCalls_andMakesNoNewOnes() throws IOException {
        var ours = new OwnAuthority(folder);
        var tls = Tls.open(ours.first());
        var called = port(ours.first(), tls);
        open(called);
        var gone = ours.member("n1");
        var caller = port(gone);
        var channel = caller.connect("127.0.0.1:" + called.number());
        try {
            var watch =
                    HealthGrpc.newBlockingStub(channel)
                            .watch(HealthCheckRequest.getDefaultInstance());
            assertThat(watch.next().getStatus()).isEqualTo(ServingStatus.SERVING);

            ours.revoke(gone, tls);
            called.closeUntrusted();

            assertThatThrownBy(watch::next).hasMessageContaining("UNAVAILABLE");
            assertThatThrownBy(() -> ask(caller, called))
                    .isInstanceOf(StatusRuntimeException.class);
            assertThat(ask(port(ours.member("n2")), called)).isEqualTo(ServingStatus.SERVING);
        } finally {
            channel.shutdownNow();
            called.close();
        }
    }

    private static Socket connect(Tls as, GrpcPort to) throws IOException {
        return as.connectToMember(
                new Socket(InetAddress.getLoopbackAddress(), to.number()), "127.0.0.1");
    }

    /// By HTTP/1.1, on a connection that stays open.
    private static boolean isAnswered(Socket connection) {
        try {
            connection.getOutputStream().write("GET /version HTTP/1.1\r\n\r\n".getBytes(US_ASCII));
            int read;
            do {
                read = connection.getInputStream().read();
            } while (read != -1 && read != '}');
            return read != -1;
        } catch (IOException _) {
            return false;
        }
    }

    @Test
    void aRevokedCertificate_isOutOfHttp_alsoWhenItResumesItsSession() throws IOException {
        var ours = new OwnAuthority(folder);
        var tls = Tls.open(ours.first());
        var called = port(ours.first(), tls);
        open(called);
        var gone = ours.client("gone");
        var client = Tls.open(gone);
        try (var before = connect(client, called);
                var other = connect(Tls.open(ours.client("stays")), called)) {
            assertThat(isAnswered(before)).isTrue();
            assertThat(isAnswered(other)).isTrue();

            ours.revoke(gone, tls);
            try (var resumed = connect(client, called)) {
                assertThat(isAnswered(resumed)).isFalse();
            }
            called.closeUntrusted();

            assertThat(isAnswered(other)).isTrue();
            assertThat(isAnswered(before)).isFalse();
        } finally {
            called.close();
        }
    }
}
