package dev.mainstay.server.node.access;

import static dev.mainstay.server.node.sql.GrpcSqlCases.assertFails;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import com.google.protobuf.ByteString;
import dev.mainstay.client.Mainstay;
import dev.mainstay.client.proto.AuthGrpc;
import dev.mainstay.client.proto.AuthenticateRequest;
import dev.mainstay.client.proto.DeleteRangeRequest;
import dev.mainstay.client.proto.KVGrpc;
import dev.mainstay.client.proto.RangeRequest;
import dev.mainstay.client.proto.SqlLogin;
import dev.mainstay.server.node.InProcessNode;
import dev.mainstay.server.node.Node;
import dev.mainstay.server.node.sql.GrpcSqlSession;
import dev.mainstay.server.security.OperatorKey;
import dev.mainstay.server.security.OwnAuthority;
import dev.mainstay.server.security.Tls;
import dev.mainstay.sql.access.ScramSecret;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.Status.Code;
import io.grpc.StatusRuntimeException;
import io.grpc.TlsChannelCredentials;
import io.grpc.reflection.v1.ServerReflectionGrpc;
import io.grpc.reflection.v1.ServerReflectionRequest;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/// Who may administer a node that has TLS and SQL passwords, but on which `auth enable` was never
/// run.
class AdministratorsTest {

    private static final String BACKUP = "mainstay.v1.Backups/Backup";
    private static final String TRUST =
            """
            host all postgres 127.0.0.1/32 trust
            host postgres shop 127.0.0.1/32 scram-sha-256
            hostssl all certified 127.0.0.1/32 cert
            hostssl all +admins 127.0.0.1/32 cert
            """;
    private static final Logger AUDIT = (Logger) LoggerFactory.getLogger("mainstay.audit");
    private static final Queue<String> JOURNAL = new ConcurrentLinkedQueue<>();
    private static final List<ManagedChannel> CHANNELS = new ArrayList<>();
    private static final AppenderBase<ILoggingEvent> READER =
            new AppenderBase<>() {
                @Override
                protected void append(ILoggingEvent line) {
                    JOURNAL.add(line.getFormattedMessage());
                }
            };

    @TempDir static Path folder;
    private static OwnAuthority ours;
    private static InProcessNode place;
    private static Node node;
    private static Tls app;

    @BeforeAll
    static void start() throws Exception {
        READER.start();
        AUDIT.addAppender(READER);
        AUDIT.setLevel(Level.INFO);
        AUDIT.setAdditive(false);
        Files.writeString(folder.resolve("hba"), TRUST);
        ours = new OwnAuthority(folder.resolve("n0"));
        place = InProcessNode.configure(folder, "n0", "security.hba_file = hba").with(ours.first());
        node = InProcessNode.found(place).getFirst();
        place.sql("ALTER ROLE postgres PASSWORD 'super'; CREATE ROLE app LOGIN PASSWORD 'plain'");
        app = Tls.open(ours.client("app"));
    }

    @AfterAll
    static void stop() {
        CHANNELS.forEach(ManagedChannel::shutdownNow);
        node.close();
        AUDIT.detachAppender(READER);
        AUDIT.setLevel(null);
        AUDIT.setAdditive(true);
    }

    private static Channel connect(Tls as) {
        var credentials =
                TlsChannelCredentials.newBuilder().keyManager(as.keys()).trustManager(as.trust());
        CHANNELS.add(Grpc.newChannelBuilder(place.address(), credentials.build()).build());
        return CHANNELS.getLast();
    }

    private static Channel plain() {
        CHANNELS.add(
                Grpc.newChannelBuilder(place.address(), InsecureChannelCredentials.create())
                        .build());
        return CHANNELS.getLast();
    }

    private static Channel with(Channel channel, String header, String value) {
        var headers = new Metadata();
        headers.put(Metadata.Key.of(header, Metadata.ASCII_STRING_MARSHALLER), value);
        return ClientInterceptors.intercept(
                channel, MetadataUtils.newAttachHeadersInterceptor(headers));
    }

    private static Channel signOn(Channel channel, String name, String password) {
        var user = AuthenticateRequest.newBuilder().setName(name).setPassword(password).build();
        return with(
                channel, "token", AuthGrpc.newBlockingStub(channel).authenticate(user).getToken());
    }

    /// Every method can read the empty message.
    private static final class EmptyMessage implements MethodDescriptor.Marshaller<String> {
        @Override
        public InputStream stream(String message) {
            return new ByteArrayInputStream(new byte[0]);
        }

        @Override
        public String parse(InputStream stream) {
            return "";
        }
    }

    private static Code call(Channel channel, String method) {
        var descriptor =
                MethodDescriptor.newBuilder(new EmptyMessage(), new EmptyMessage())
                        .setType(MethodType.SERVER_STREAMING)
                        .setFullMethodName(method)
                        .build();
        try {
            ClientCalls.blockingServerStreamingCall(channel, descriptor, CallOptions.DEFAULT, "")
                    .forEachRemaining(_ -> {});
            return Code.OK;
        } catch (StatusRuntimeException e) {
            return e.getStatus().getCode();
        }
    }

    @Test
    void theNodesFiles_areShownToAdministratorsOnly() throws SQLException {
        var config = place.config();
        assertThat(place.sql("SHOW data_directory")).isEqualTo(config.directory().toString());
        assertThat(Path.of(place.sql("SHOW config_file"))).isAbsolute().content().contains("hba");
        assertThat(Path.of(place.sql("SHOW hba_file"))).hasContent(TRUST);
        assertThat(place.sql("SHOW ssl")).isEqualTo("on");
        assertThatThrownBy(() -> place.sql("SET ROLE app; SHOW data_directory"))
                .hasMessageContaining("pg_read_all_settings");
    }

    @Test
    void sharedBuffers_showsTheBlockCache() throws SQLException {
        var bytes = place.sql("SELECT pg_size_bytes(current_setting('shared_buffers'))");
        assertThat(Long.parseLong(bytes))
                .isEqualTo(place.config().storage().blockCacheBytes() / 8192 * 8192);
    }

    private static String sqlLogin(Channel channel, String user, String password) {
        try (var session = new GrpcSqlSession(channel)) {
            var login = SqlLogin.newBuilder().setUser(user).setPassword(password);
            return session.ask(GrpcSqlSession.request("select user").setLogin(login));
        }
    }

    @Test
    void sqlOverGrpc_followsTheRulesOfTheSqlPort() throws Exception {
        try (var database =
                Mainstay.builder(place.address()).timeout(Duration.ofMinutes(1)).connect()) {
            var admin = database.sql();
            admin.execute("create role shop login password 'ª'; create role certified login");
            var encrypted = connect(Tls.open(ours.client("certified")));
            assertThat(sqlLogin(encrypted, "", "")).startsWith("certified");
            assertThat(sqlLogin(connect(app), "certified", "")).startsWith("! 28000 certificate");
            assertThat(sqlLogin(encrypted, "shop", "ª")).startsWith("shop");
            assertThat(sqlLogin(plain(), "shop", "ª")).contains("needs an encrypted connection");

            var shop = admin.withUser("shop", "ª");
            assertFails("42501", () -> shop.inTransaction(it -> it.get("greeting")));
            assertFails("28000", () -> shop.withDatabase("template1").execute("select"));
            assertFails("28P01", () -> admin.withUser("shop", "wrong").execute("select"));
            var withoutSaslPrep = ScramSecret.derive("ﬁ", new byte[16], 4096).text();
            admin.execute("alter role shop password '" + withoutSaslPrep + "'");
            assertThat(admin.withUser("shop", "ﬁ").query("select user").single().get(0))
                    .isEqualTo("shop");
            admin.execute("alter role shop password 'ª' connection limit 0");
            assertThat(sqlLogin(encrypted, "shop", "ª")).startsWith("! 53300");
            admin.execute("alter role shop password 'new'");
            assertThat(sqlLogin(encrypted, "shop", "ª")).startsWith("! 28P01");
            admin.execute("drop role shop, certified");
        }
        assertThat(JOURNAL)
                .anyMatch(line -> line.matches("signed on: .*shop.* door=grpc-sql .*scram.*"))
                .anyMatch(line -> line.matches("refused: .*shop.* door=grpc-sql .*"))
                .anyMatch(line -> line.matches(".*DROP ROLE.*shop.*"));
    }

    @Test
    void reflection_describesTheServices() throws Exception {
        var call = ServerReflectionGrpc.newBlockingV2Stub(plain()).serverReflectionInfo();
        for (var service : List.of("mainstay.v1.Sql", "mainstay.v1.Store", "etcdserverpb.Watch")) {
            call.write(
                    ServerReflectionRequest.newBuilder().setFileContainingSymbol(service).build());
            assertThat(call.read().hasFileDescriptorResponse()).as(service).isTrue();
        }
        call.halfClose();
    }

    private static int post(HttpClient client, String path) throws Exception {
        var request =
                HttpRequest.newBuilder(URI.create("https://" + place.address() + "/v3/" + path))
                        .POST(HttpRequest.BodyPublishers.ofString("{}"));
        return client.send(request.build(), HttpResponse.BodyHandlers.discarding()).statusCode();
    }

    private static HttpClient https(Tls as) {
        return HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .sslContext(as.context())
                .build();
    }

    @Test
    void theJsonGateway_knowsTheCallersCertificate() throws Exception {
        try (var client = https(app);
                var root = https(Tls.open(ours.client("postgres")))) {
            assertThat(post(client, "auth/user/list")).isEqualTo(403);
            assertThat(post(client, "cluster/member/list")).isEqualTo(200);
            assertThat(post(root, "auth/user/list")).isEqualTo(200);
        }
        assertThat(JOURNAL).contains("change: UserList user=\"postgres\" from=127.0.0.1");
    }

    @Test
    void aBackup_isForAdministrators_andAuditedWithTheirNames() throws IOException {
        var client = connect(app);
        var key = OperatorKey.read(place.config().directory()).orElseThrow();

        assertThat(call(client, BACKUP)).isEqualTo(Code.PERMISSION_DENIED);
        assertThat(call(signOn(plain(), "app", "plain"), BACKUP)).isEqualTo(Code.PERMISSION_DENIED);
        assertThat(call(with(client, OperatorKey.HEADER, "0"), BACKUP))
                .isEqualTo(Code.PERMISSION_DENIED);
        assertThat(call(with(client, "token", "x.y.z"), BACKUP)).isEqualTo(Code.UNAUTHENTICATED);
        assertThatThrownBy(() -> signOn(plain(), "postgres", "wrong"))
                .hasMessageContaining("authentication failed");

        assertThat(call(signOn(client, "postgres", "super"), BACKUP)).isEqualTo(Code.OK);
        assertThat(call(connect(Tls.open(ours.client("root"))), BACKUP)).isEqualTo(Code.OK);
        assertThat(call(connect(Tls.open(ours.member("n1"))), BACKUP)).isEqualTo(Code.OK);
        assertThat(call(with(client, OperatorKey.HEADER, key), BACKUP)).isEqualTo(Code.OK);
        for (var name : List.of("postgres", "root", "n1")) {
            assertThat(JOURNAL)
                    .contains("change: Backup user=\"%s\" from=127.0.0.1".formatted(name));
        }
        assertThat(JOURNAL).anyMatch(line -> line.matches("refused: user=\"app\" .*Backup: .*"));
    }

    @Test
    void aSuperuser_getsABackupOnlyAsTheRulesOfSqlAllow() throws Exception {
        place.sql("CREATE ROLE boss SUPERUSER LOGIN PASSWORD 'p'");
        var certified = connect(Tls.open(ours.client("boss")));
        assertThat(call(certified, BACKUP)).isEqualTo(Code.PERMISSION_DENIED);

        place.sql("CREATE ROLE seniors ROLE boss; CREATE ROLE admins ROLE seniors");

        assertThat(call(certified, BACKUP)).isEqualTo(Code.OK);
        assertThat(call(signOn(connect(app), "boss", "p"), BACKUP))
                .isEqualTo(Code.PERMISSION_DENIED);
    }

    @Test
    void changesOfMembersBySql_areAuditedWithTheCallersName() throws Exception {
        place.sql("SELECT ha.add_member('127.0.0.1:2')");
        place.sql("SELECT ha.remove_member('127.0.0.1:2')");

        assertThat(JOURNAL)
                .contains(
                        "change: ha.add_member \"127.0.0.1:2\" user=\"postgres\" from=127.0.0.1",
                        "change: ha.remove_member \"127.0.0.1:2\" user=\"postgres\""
                                + " from=127.0.0.1");
    }

    @Test
    void anAccountThatIsOnlyCalledRoot_isNoAdministrator() throws Exception {
        place.sql("CREATE ROLE root LOGIN PASSWORD 'mine'");

        assertThat(call(signOn(plain(), "root", "mine"), BACKUP)).isEqualTo(Code.PERMISSION_DENIED);
    }

    @Test
    void aTrustRule_countsForSqlAlone() throws Exception {
        assertThat(place.sql("SELECT current_user")).isEqualTo("postgres");
        assertThat(call(plain(), "etcdserverpb.KV/Range")).isEqualTo(Code.PERMISSION_DENIED);
        assertThat(call(plain(), BACKUP)).isEqualTo(Code.PERMISSION_DENIED);
    }

    @Test
    void theWidestRangeOfKeys_holdsNoSqlData() throws Exception {
        place.sql("CREATE TABLE secret AS SELECT 'hidden' AS word");
        var keys = KVGrpc.newBlockingStub(connect(Tls.open(ours.member("n2"))));
        var zero = ByteString.copyFrom(new byte[1]);
        var all = RangeRequest.newBuilder().setKey(zero).setRangeEnd(zero).build();

        assertThat(keys.range(all).getKvsList())
                .extracting(kv -> kv.getKey().toStringUtf8())
                .containsExactly("greeting");
        var deleted =
                keys.deleteRange(
                        DeleteRangeRequest.newBuilder().setKey(zero).setRangeEnd(zero).build());

        assertThat(deleted.getDeleted()).isEqualTo(1);
        assertThat(place.sql("SELECT word FROM secret")).isEqualTo("hidden");
    }
}
