package dev.mainstay.server.admin.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.Gson;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import dev.mainstay.consensus.Member;
import dev.mainstay.consensus.MemberId;
import dev.mainstay.consensus.Role;
import dev.mainstay.server.config.BadConfig;
import dev.mainstay.server.config.ConfigLoader;
import dev.mainstay.server.config.NodeConfig;
import dev.mainstay.server.gateway.StandingGateway;
import dev.mainstay.server.security.AccessControl;
import dev.mainstay.server.security.Authenticators;
import dev.mainstay.server.security.OwnAuthority;
import dev.mainstay.server.security.Tls;
import dev.mainstay.server.telemetry.Metrics;
import dev.mainstay.support.FreePorts;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class HttpPortTest {

    private static final MemberId SELF = new MemberId("n0", 1);
    private static final MemberId OTHER = new MemberId("n1", 2);

    private final HttpClient client = HttpClient.newHttpClient();
    private final StandingGateway gateway =
            new StandingGateway(
                    List.of(member(SELF), member(OTHER), member(new MemberId("n2", 3))), SELF);
    private NodeConfig config;
    private HttpPort port;

    @BeforeEach
    void open() throws IOException, BadConfig {
        config = config();
        port =
                HttpPort.open(
                        config,
                        gateway,
                        new Metrics(),
                        new HttpPort.Security(AccessControl.of(Authenticators.LOCAL), null));
    }

    @AfterEach
    void close() {
        client.close();
        port.close();
    }

    @Test
    void aLeader_isPrimary_andNoReplica() throws Exception {
        gateway.become(Role.LEADER, true, SELF, 9);

        assertYes("/", "/primary", "/master", "/leader", "/read-write", "/read-only");
        assertYes("/health", "/liveness", "/readiness", "/read-only-sync", "/read-only-quorum");
        assertNo("/replica", "/sync", "/quorum", "/async", "/asynchronous", "/standby-leader");
    }

    /// Another leader may have been elected by now.
    @Test
    void aLeaderThatNobodyConfirms_isNotPrimary_andLives() throws Exception {
        gateway.become(Role.LEADER, true, SELF, 9);
        gateway.cutOff();

        assertNo("/", "/primary", "/leader", "/read-write", "/read-only", "/replica", "/readiness");
        assertYes("/health", "/liveness");
    }

    @Test
    void aLeaderThatHasNotAppliedItsFirstEntry_isNotYetPrimary() throws Exception {
        gateway.become(Role.LEADER, false, SELF, 9);

        assertNo("/primary", "/replica", "/read-only", "/readiness");
        assertYes("/health", "/liveness");
    }

    @Test
    void aFollower_isReplica_andBelongsToTheQuorum() throws Exception {
        gateway.become(Role.FOLLOWER, false, OTHER, 9);

        assertYes("/replica", "/read-only", "/quorum", "/read-only-quorum", "/readiness");
        assertYes("/health", "/liveness", "/replica?replication_state=streaming");
        assertNo("/", "/primary", "/leader", "/read-write", "/sync", "/async");
        assertNo("/replica?tag_zone=a", "/replica?replication_state=starting");
    }

    @Test
    void aFollowerThatIsStarting_getsNoClients_untilItServesThem() throws Exception {
        gateway.become(Role.FOLLOWER, false, OTHER, 9);
        gateway.setStarting(true);

        assertNo("/replica", "/read-only", "/quorum", "/readiness");
        assertYes("/liveness", "/health");

        gateway.setStarting(false);
        assertYes("/replica", "/read-only", "/quorum", "/readiness");
    }

    @Test
    void aMemberThatDeviates_getsNoClients_andLives() throws Exception {
        gateway.setDiverged(true);
        for (var role : List.of(Role.FOLLOWER, Role.LEADER)) {
            gateway.become(role, true, role == Role.LEADER ? SELF : OTHER, 9);

            assertNo("/primary", "/replica", "/read-only", "/quorum", "/readiness", "/health");
            assertYes("/liveness");
        }
    }

    @Test
    void aFollowerOfTwo_isSynchronous_becauseNoMajorityExistsWithoutIt() throws Exception {
        port.close();
        var pair = new StandingGateway(List.of(member(SELF), member(OTHER)), SELF);
        pair.become(Role.FOLLOWER, false, OTHER, 9);
        port =
                HttpPort.open(
                        config,
                        pair,
                        new Metrics(),
                        new HttpPort.Security(AccessControl.of(Authenticators.LOCAL), null));

        assertYes("/sync", "/synchronous", "/read-only-sync");
    }

    /// The store has 1 000 bytes in 10 entries, so 10 entries behind count as 1 000 bytes.
    @Test
    void lag_isComparedInBytes() throws Exception {
        gateway.become(Role.FOLLOWER, false, OTHER, 19);

        assertYes("/replica", "/replica?lag=1000", "/replica?lag=1kB", "/replica?lag=16MB");
        assertNo("/replica?lag=999", "/replica?lag=0", "/readiness?lag=10");
        assertStatus(400, "GET", "/replica?lag=much");
    }

    @Test
    void withoutALeader_aLagIsUnknown_andTheNodeNotReady() throws Exception {
        gateway.become(Role.CANDIDATE, false, null, 9);

        assertYes("/replica", "/health", "/liveness");
        assertNo("/replica?lag=1TB", "/readiness", "/primary");
    }

    @Test
    void aMemberThatJoins_isAlive_butHasNoData() throws Exception {
        gateway.become(Role.JOINING, false, null, 9);

        assertYes("/liveness");
        assertNo("/health", "/replica", "/readiness");
    }

    @Test
    void aStoppedMember_isNotAlive() throws Exception {
        gateway.become(Role.STOPPED, false, null, 9);

        assertNo("/liveness", "/health", "/replica", "/primary", "/readiness");
    }

    @Test
    void headAndOptions_answerAlike_withoutABody() throws Exception {
        gateway.become(Role.LEADER, true, SELF, 9);

        for (var method : List.of("HEAD", "OPTIONS")) {
            assertThat(assertStatus(200, method, "/primary")).isEmpty();
            assertThat(assertStatus(503, method, "/replica")).isEmpty();
        }
        assertStatus(405, "POST", "/primary");
        assertStatus(404, "GET", "/nothing");
    }

    @Test
    void thePageOfALeader_hasPatronisShape() throws Exception {
        gateway.become(Role.LEADER, true, SELF, 9);

        var page = page("/patroni");

        assertThat(page.get("state").getAsString()).isEqualTo("running");
        assertThat(page.get("role").getAsString()).isEqualTo("primary");
        assertThat(page.get("timeline").getAsLong()).isEqualTo(3);
        assertThat(page.getAsJsonObject("xlog").get("location").getAsLong()).isEqualTo(1_000);
        assertThat(page.getAsJsonObject("patroni").get("name").getAsString()).isEqualTo("n0");
        assertThat(page.getAsJsonObject("mainstay").get("leader").getAsString()).isEqualTo("n0");
        assertThat(page.getAsJsonObject("mainstay").get("revision").getAsLong()).isEqualTo(5);
        assertThat(page("/health").getAsJsonObject("patroni").get("name").getAsString())
                .isEqualTo("n0");
    }

    @Test
    void thePageOfAFollower_saysHowFarItIs() throws Exception {
        gateway.become(Role.FOLLOWER, false, OTHER, 19);

        var page = page("/patroni");

        assertThat(page.get("role").getAsString()).isEqualTo("replica");
        assertThat(page.getAsJsonObject("xlog").get("received_location").getAsLong())
                .isEqualTo(2_000);
        assertThat(page.getAsJsonObject("xlog").get("replayed_location").getAsLong())
                .isEqualTo(1_000);
        assertThat(page.getAsJsonObject("mainstay").get("lag").getAsLong()).isEqualTo(10);
    }

    @Test
    void theCluster_isAllMembers() throws Exception {
        gateway.become(Role.LEADER, true, SELF, 9);

        var members = page("/cluster").getAsJsonArray("members").asList();

        assertThat(members).hasSize(3);
        assertThat(members.get(0).getAsJsonObject().get("role").getAsString()).isEqualTo("leader");
        assertThat(members.get(0).getAsJsonObject().get("port").getAsInt()).isEqualTo(7400);
        assertThat(members.get(1).getAsJsonObject().get("lag").getAsString()).isEqualTo("unknown");
    }

    @Test
    void metrics_areText() throws Exception {
        assertThat(assertStatus(200, "GET", "/metrics")).contains("jvm_memory_used_bytes");
    }

    @Test
    void whoMayNotLook_hearsOnlyStateAndRole(@TempDir Path folder) throws Exception {
        var tls = Tls.open(new OwnAuthority(folder).first());
        port.close();
        port =
                HttpPort.open(
                        config,
                        gateway,
                        new Metrics(),
                        new HttpPort.Security(
                                AccessControl.of(
                                        new Authenticators("db1", true, tls, true, null, null)),
                                null));
        gateway.become(Role.LEADER, true, SELF, 9);

        for (var path : List.of("/metrics", "/patroni", "/cluster", "/history", "/config")) {
            assertStatus(403, "GET", path);
        }
        assertThat(new Gson().<Object>fromJson(page("/health"), Object.class))
                .isEqualTo(Map.of("state", "running", "role", "primary"));
        assertThat(assertStatus(503, "GET", "/replica")).doesNotContain("n0");
    }

    private void assertYes(String... paths) throws Exception {
        for (var path : paths) {
            assertStatus(200, "GET", path);
        }
    }

    private void assertNo(String... paths) throws Exception {
        for (var path : paths) {
            assertStatus(503, "GET", path);
        }
    }

    private JsonObject page(String path) throws Exception {
        return JsonParser.parseString(assertStatus(200, "GET", path)).getAsJsonObject();
    }

    private String assertStatus(int status, String method, String path) throws Exception {
        var uri = URI.create("http://127.0.0.1:" + config.listen().httpPort() + path);
        var request =
                HttpRequest.newBuilder(uri)
                        .method(method, HttpRequest.BodyPublishers.noBody())
                        .build();
        var response = client.send(request, HttpResponse.BodyHandlers.ofString());
        assertThat(response.statusCode()).as(method + " " + path).isEqualTo(status);
        return response.body();
    }

    private static Member member(MemberId id) {
        return new Member(id, "h:7400", "h:7401", "h:7402", "h:7403");
    }

    private static NodeConfig config() throws BadConfig {
        var values = Map.of("node.name", "n0", "listen.http_port", FreePorts.one());
        return ConfigLoader.load(values, Path.of("/nowhere"));
    }
}
