package dev.mainstay.server.node.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import com.google.protobuf.ByteString;
import dev.mainstay.client.Bytes;
import dev.mainstay.client.Mainstay;
import dev.mainstay.client.proto.AuthEnableRequest;
import dev.mainstay.client.proto.AuthGrpc;
import dev.mainstay.client.proto.AuthUserAddRequest;
import dev.mainstay.client.proto.AuthUserGrantRoleRequest;
import dev.mainstay.client.proto.AuthenticateRequest;
import dev.mainstay.client.proto.KVGrpc;
import dev.mainstay.client.proto.RangeRequest;
import dev.mainstay.consensus.Bootstrap;
import dev.mainstay.consensus.Identity;
import dev.mainstay.consensus.MemberId;
import dev.mainstay.server.admin.JoinService;
import dev.mainstay.server.backup.NextEpoch;
import dev.mainstay.server.config.BadConfig;
import dev.mainstay.server.config.ConfigLoader;
import dev.mainstay.server.config.MemberAddresses;
import dev.mainstay.server.config.NodeConfig;
import dev.mainstay.server.group.Epoch;
import dev.mainstay.server.node.Node;
import dev.mainstay.server.peer.PeerGrpc;
import dev.mainstay.server.peer.ReportRequest;
import dev.mainstay.server.restore.MajorityRecovery;
import dev.mainstay.server.security.CertificateAuthority;
import dev.mainstay.server.security.OwnAuthority;
import dev.mainstay.server.security.Tls;
import dev.mainstay.support.Await;
import dev.mainstay.support.FreePorts;
import io.grpc.ChannelCredentials;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.TlsChannelCredentials;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/// A whole node in this process, with its own certificate authority, and with etcd's authentication
/// enabled.
class LockedNodeTest {

    private static final String PASSWORD = "the-password-of-root";
    private static final Logger ROOT = (Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME);
    private static final Logger OURS = (Logger) LoggerFactory.getLogger("dev.mainstay.server");
    private static final Logger AUDIT = (Logger) LoggerFactory.getLogger("mainstay.audit");
    private static final Queue<String> JOURNAL = new ConcurrentLinkedQueue<>();
    private static final List<ManagedChannel> CHANNELS = new ArrayList<>();
    private static final Map<String, Object> SETTINGS = new HashMap<>();

    private static final AppenderBase<ILoggingEvent> READER =
            new AppenderBase<>() {
                @Override
                protected void append(ILoggingEvent line) {
                    JOURNAL.add(line.getFormattedMessage());
                }
            };

    @TempDir static Path folder;
    private static OwnAuthority ours;
    private static NodeConfig config;
    private static Node node;

    @BeforeAll
    static void start() throws Exception {
        READER.start();
        ROOT.addAppender(READER);
        OURS.setLevel(Level.DEBUG);
        AUDIT.setLevel(Level.INFO);
        SETTINGS.putAll(Map.of("node.name", "n0", "node.directory", "data", "disk.reserve", 0));
        choosePorts();
        ours = new OwnAuthority(folder.resolve("data"));
        var files = ours.first();
        config = plain().with(files.certificate(), files.key(), files.clientCa(), files.memberCa());
        alone(1).write(config.directory());
        node = Node.start(config);
        try (var database = Mainstay.builder(address()).timeout(Duration.ofMinutes(1)).connect()) {
            database.put("greeting", "hello");
        }
        var auth = AuthGrpc.newBlockingStub(connect(InsecureChannelCredentials.create()));
        var _ =
                auth.userAdd(
                        AuthUserAddRequest.newBuilder()
                                .setName("root")
                                .setPassword(PASSWORD)
                                .build());
        var _ =
                auth.userGrantRole(
                        AuthUserGrantRoleRequest.newBuilder()
                                .setUser("root")
                                .setRole("root")
                                .build());
        var _ = auth.authEnable(AuthEnableRequest.getDefaultInstance());
    }

    @AfterAll
    static void stop() {
        CHANNELS.forEach(ManagedChannel::shutdownNow);
        node.close();
        ROOT.detachAppender(READER);
        OURS.setLevel(null);
        AUDIT.setLevel(null);
    }

    private static void choosePorts() {
        for (var use : List.of("sql", "grpc", "raft", "http")) {
            SETTINGS.put("listen." + use + "_port", FreePorts.one());
        }
    }

    private static NodeConfig plain() throws BadConfig {
        return plain(Map.of());
    }

    private static NodeConfig plain(Map<String, Object> more) throws BadConfig {
        var settings = new HashMap<String, Object>(SETTINGS);
        settings.putAll(more);
        return ConfigLoader.load(settings, folder);
    }

    private static Bootstrap alone(long number) {
        var self = new MemberId("n0", number);
        return new Bootstrap(self, number, List.of(MemberAddresses.member(self, config)));
    }

    private static String address() {
        return "127.0.0.1:" + config.listen().grpcPort();
    }

    private static ManagedChannel connect(ChannelCredentials as) {
        CHANNELS.add(Grpc.newChannelBuilder(address(), as).build());
        return CHANNELS.getLast();
    }

    private static ManagedChannel connect(Tls.Pems as) throws IOException {
        var tls = Tls.open(as);
        return connect(
                TlsChannelCredentials.newBuilder()
                        .keyManager(tls.keys())
                        .trustManager(tls.trust())
                        .build());
    }

    @Test
    void whatNodesAskEachOther_isForMembersOnly() throws IOException {
        var question =
                ReportRequest.newBuilder()
                        .setGroup(Identity.groupOf(config.directory()).orElseThrow())
                        .build();
        for (var channel :
                List.of(
                        connect(InsecureChannelCredentials.create()),
                        connect(ours.client("root")))) {
            assertThatThrownBy(() -> PeerGrpc.newBlockingStub(channel).report(question))
                    .hasMessageContaining("only for members");
        }
        var member = PeerGrpc.newBlockingStub(connect(ours.member("n1")));
        assertThat(member.report(question).getTerm()).isPositive();
    }

    @Test
    void aToken_vouchesForOneKey_whoseCertificateIsKept() throws IOException {
        var token = ours.authority().token(Duration.ofHours(1));
        var channel =
                connect(
                        TlsChannelCredentials.newBuilder()
                                .keyManager(token.keys())
                                .trustManager(token.trust())
                                .build());
        var key = CertificateAuthority.newKeys().getPublic();

        assertThat(JoinService.requestCertificate(channel, "n2", "db2", key))
                .containsKey("node.crt");
        assertThat(JoinService.requestCertificate(channel, "n2", "db2", key))
                .containsKey("node.crt");
        assertThatThrownBy(() ->
                        JoinService.requestCertificate(
                                channel, "n3", "db3", CertificateAuthority.newKeys().getPublic()))
                .hasMessageContaining("this token was used already");

        assertThat(config.directory().resolve("tls/issued"))
                .isDirectoryContaining("glob:**/n2.*.crt")
                .isDirectoryNotContaining("glob:**/n3.*.crt");
        assertThat(JOURNAL)
                .anyMatch(line -> line.matches("change: Join \\w+ \"n2\" \"db2\".*"))
                .noneMatch(line -> line.contains(token.text()));
    }

    /// The test deletes the list from the folder, to simulate a member that has not received it
    /// yet.
    @Test
    void whatIsRevoked_goesThroughTheLog_intoEachMembersFolder() throws Exception {
        var revoked = ours.authority().revoked();
        var _ = ours.authority().revoke(ours.client("gone").certificate());
        var name = revoked.names().getFirst();
        var list = revoked.read(name);
        Await.until(
                () -> JOURNAL.stream().anyMatch(line -> line.startsWith("change: Revoke " + name)));

        Files.delete(revoked.path().resolve(name));

        Await.until(() -> !revoked.names().isEmpty());
        assertThat(revoked.read(name)).isEqualTo(list);
    }

    private static int status(int port, String path, String authorization) throws Exception {
        var request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path));
        if (!authorization.isEmpty()) {
            request.header("Authorization", authorization);
        }
        if (path.startsWith("/v3")) {
            request.POST(HttpRequest.BodyPublishers.ofString("{\"key\":\"YQ==\"}"));
        }
        try (var client = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
            return client.send(request.build(), HttpResponse.BodyHandlers.discarding())
                    .statusCode();
        }
    }

    private static String basic(String said) {
        return "Basic " + Base64.getEncoder().encodeToString(said.getBytes(StandardCharsets.UTF_8));
    }

    @Test
    void metrics_needARole_onBothPorts() throws Exception {
        for (int port : List.of(config.listen().httpPort(), config.listen().grpcPort())) {
            assertThat(status(port, "/metrics", "")).isEqualTo(401);
            assertThat(status(port, "/metrics", "Bearer x.y.z")).isEqualTo(401);
            assertThat(status(port, "/metrics", basic("root:" + PASSWORD))).isEqualTo(200);
        }
        assertThat(JOURNAL).anyMatch(line -> line.matches("refused: .* door=http .*/metrics.*"));
    }

    @Test
    void theAudit_tellsWhoCameAndWhoWasRefused_andNoSecret() throws Exception {
        var keys = KVGrpc.newBlockingStub(connect(InsecureChannelCredentials.create()));
        var range = RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("a")).build();
        for (int i = 0; i < 3; i++) {
            assertThatThrownBy(() -> keys.range(range)).hasMessageContaining("user name is empty");
        }
        assertThat(status(config.listen().grpcPort(), "/v3/kv/range", "a.bad.token"))
                .isEqualTo(401);
        var auth = AuthGrpc.newBlockingStub(connect(ours.client("app")));
        var root = AuthenticateRequest.newBuilder().setName("root");
        var token = auth.authenticate(root.setPassword(PASSWORD).build()).getToken();
        assertThatThrownBy(() -> auth.authenticate(root.setPassword("a-wrong-one").build()))
                .hasMessageContaining("authentication failed");

        assertThat(JOURNAL)
                .containsOnlyOnce(refusal("", "Range: etcdserver: user name is empty"))
                .contains(
                        refusal("", "Range: etcdserver: invalid auth token"),
                        refusal("root", "wrong password, or no such user"),
                        "signed on: user=\"app\" door=etcd from=127.0.0.1 by=certificate",
                        "signed on: user=\"root\" door=etcd from=127.0.0.1 by=password",
                        "change: UserAdd \"root\" user=- from=127.0.0.1");
        assertThat(String.join("\n", JOURNAL))
                .doesNotContain(PASSWORD, token, "a-wrong-one", "a.bad.token", "SCRAM-SHA-256$");
    }

    private static String refusal(String user, String why) {
        return "refused: user=\"%s\" door=etcd from=127.0.0.1 why=\"%s\"".formatted(user, why);
    }

    @Test
    void aRecoveredNode_keepsDataAndCertificates_andOpensToNobodyWithoutThem() throws Exception {
        node.close();
        assertThat(
                        MajorityRecovery.run(
                                config.directory(),
                                alone(2),
                                NextEpoch.ofNewDatabase(Epoch.Cause.RECOVERY),
                                _ -> true))
                .isTrue();
        try {
            assertThat(ours.authority().hasKeys()).isTrue();
            var open = plain(Map.of("listen.host", "0.0.0.0", "advertise.host", "db1.example"));
            assertThatThrownBy(() -> Node.start(open))
                    .hasMessageContaining("lets whoever reaches this node");
            var behindProxy =
                    plain(
                            Map.of(
                                    "advertise.host",
                                    "db1.example",
                                    "security.tls.certificate",
                                    "tls/node.crt",
                                    "security.tls.key",
                                    "tls/node.key"));
            assertThatThrownBy(() -> Node.start(behindProxy))
                    .hasMessageContaining("advertise.host = db1.example lets whoever");
        } finally {
            node = Node.start(config);
        }

        var client = ours.client("reader");
        try (var database =
                Mainstay.builder("https://" + address())
                        .authority(config.directory().resolve("tls/ca.crt"))
                        .certificate(client.certificate(), client.key())
                        .user("root", PASSWORD)
                        .timeout(Duration.ofMinutes(1))
                        .connect()) {
            assertThat(database.get("greeting").value()).contains(Bytes.of("hello"));
        }
    }
}
