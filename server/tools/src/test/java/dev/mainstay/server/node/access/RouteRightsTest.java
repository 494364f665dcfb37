package dev.mainstay.server.node.access;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.mainstay.client.proto.AuthEnableRequest;
import dev.mainstay.client.proto.AuthGrpc;
import dev.mainstay.client.proto.AuthRoleAddRequest;
import dev.mainstay.client.proto.AuthRoleGrantPermissionRequest;
import dev.mainstay.client.proto.AuthUserAddRequest;
import dev.mainstay.client.proto.AuthUserGrantRoleRequest;
import dev.mainstay.client.proto.AuthenticateRequest;
import dev.mainstay.client.proto.Permission;
import dev.mainstay.client.proto.UserAddOptions;
import dev.mainstay.server.cli.CommandOutput;
import dev.mainstay.server.kv.json.JsonPaths;
import dev.mainstay.server.node.InProcessNode;
import dev.mainstay.server.node.Node;
import dev.mainstay.server.security.OperatorKey;
import dev.mainstay.server.security.OwnAuthority;
import dev.mainstay.server.security.Right;
import dev.mainstay.server.security.Tls;
import io.grpc.MethodDescriptor;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Sends every gRPC method, JSON route and HTTP page of a running node as every kind of caller.
@SuppressWarnings("NullAway.Init") // Each test starts its own node.
class RouteRightsTest {

    /// The routes in groups, each of which is open to the same callers. A method is named without
    /// its package, and a service stands for all its other methods.
    private static final String ROUTES =
            """
            health    Health ServerReflection /version /health /livez /readyz /liveness /readiness /
            health    /primary /master /leader /read-write /standby-leader /standby_leader /replica
            health    /read-only /sync /synchronous /read-only-sync /quorum /read-only-quorum /async
            health    /asynchronous /console
            login     Auth/Authenticate Sql/Execute Sql/Session
            console   /console/api/
            status    Cluster/MemberList Maintenance/Status Maintenance/Alarm Auth/AuthStatus
            status    Admin/Members
            metrics   /metrics /patroni /cluster /history /config
            keys      KV/Range KV/Put KV/DeleteRange KV/Txn Watch/Watch Lease/LeaseGrant
            keys      Lease/LeaseRevoke Lease/LeaseKeepAlive Lease/LeaseTimeToLive Lease/LeaseLeases
            keys      Lock/Lock Lock/Unlock Election/Campaign Election/Proclaim Election/Leader
            keys      Election/Observe Election/Resign Store/Read Store/Commit Store/Outcome
            etcd      KV/Compact Maintenance/Hash Maintenance/HashKV Maintenance/Defragment
            etcd      Auth/AuthEnable Auth/AuthDisable Auth/UserGet Auth/UserList Auth/UserGrantRole
            etcd      Auth/UserRevokeRole Auth/RoleAdd Auth/RoleGet Auth/RoleList Auth/RoleDelete
            etcd      Auth/RoleGrantPermission Auth/RoleRevokePermission
            cluster   Cluster/MemberAdd Cluster/MemberRemove Cluster/MemberUpdate
            cluster   Cluster/MemberPromote Maintenance/MoveLeader Maintenance/Downgrade
            cluster   Admin/Transfer Admin/ChangeMembers Admin/Digest Sites/Announce Sites/Status
            cluster   Sites/Promote Sites/Switchover Sites/Follow Sites/Resume Sites/Forget
            data      Maintenance/Snapshot Backups/Backup Auth/UserAdd Auth/UserDelete
            data      Auth/UserChangePassword
            join      Joining/Certify
            peer      Peer Authority Clock ColdRanges Entries Route Terms Condition
            """;

    private static final String ALL = "login console status metrics keys etcd cluster data";

    /// For each caller of a node that other machines can reach, the groups beside `health` that are
    /// open before `auth enable`, and after it.
    private static final String CALLERS =
            """
            anonymous             | login console                          | login console
            wrong key             | login console                          | login console
            foreign page          | console                                | console
            join token            | join                                   | join
            no account            | login console status metrics           | login console
            dropped certificate   | login console status metrics           | login console
            NOLOGIN certificate   | login console status metrics           | login console
            monitor's certificate | login console status metrics           | login console status metrics
            monitor's password    | login console status metrics           | login console status metrics
            app's password        | login console status                   | login console status keys
            app's certificate     | login console status metrics keys      | login console status keys
            etcd root's password  | login console status metrics keys etcd | login console status metrics keys etcd
            superuser's password  | ALL                                    | ALL
            root's certificate    | ALL                                    | ALL
            operator              | ALL                                    | ALL
            member                | ALL peer                               | ALL peer
            """
                    .replace("ALL", ALL);

    private static final Map<String, String> FOREIGN_PAGE =
            Map.of("Host", "other.example:7401", "Origin", "http://other.example:7401");

    @TempDir private Path folder;
    private final Map<String, RouteCaller> callers = new LinkedHashMap<>();
    private final Map<String, String> groups = groups();
    private InProcessNode configured;
    private Node node;

    @AfterEach
    void stop() throws IOException {
        for (var caller : callers.values()) {
            caller.close();
        }
        node.close();
    }

    private static Map<String, String> groups() {
        var groups = new HashMap<String, String>();
        for (var line : ROUTES.lines().map(text -> text.split(" +")).toList()) {
            Arrays.stream(line).skip(1).forEach(route -> groups.put(route, line[0]));
        }
        return groups;
    }

    private String group(String route) {
        var name = route.replaceFirst("^mainstay.peer.Sites", "Peer").replaceFirst("^.*\\.", "");
        var group = groups.getOrDefault(name, groups.get(name.replaceFirst("/.*", "")));
        return requireNonNull(group, "the table has no group for " + route);
    }

    @Test
    void aNodeThatOthersCanReach_givesEachCallerItsRights_andAnAddressNone() throws Exception {
        var ours = new OwnAuthority(folder.resolve("n0"));
        configured =
                InProcessNode.configure(
                                folder,
                                "n0",
                                "advertise.host = db1.example",
                                "security.tls.http = true")
                        .with(ours.first());
        node = InProcessNode.found(configured).getFirst();
        var key = OperatorKey.read(configured.config().directory()).orElseThrow();
        add("operator", null, Map.of(OperatorKey.HEADER, key));
        var auth = AuthGrpc.newBlockingStub(requireNonNull(callers.get("operator")).channel());
        // Only a command that has logged in can learn the cluster's format.
        assertThat(CommandOutput.of(1, "upgrade-check", "--config", configured.file().toString()))
                .contains("the cluster is already newer");
        createAccounts(key, auth);
        addCallers(ours, auth);

        check(CALLERS, 1);
        // After `auth enable`, these two are users without a permission.
        check(
                """
                SQL's certificate  | login console status metrics
                etcd's certificate | login console status metrics keys
                """,
                1);

        var _ =
                auth.userAdd(
                        AuthUserAddRequest.newBuilder().setName("root").setPassword("p").build());
        grant(auth, "root", "root");
        var _ = auth.authEnable(AuthEnableRequest.getDefaultInstance());
        // Enabling replaces the key that signs tokens.
        addPasswordCallers(auth);
        check(CALLERS, 2);
    }

    @Test
    void aLocalNode_isOpenToItsMachine_butNotToOtherHostsNames() throws Exception {
        configured = InProcessNode.configure(folder, "n0");
        node = InProcessNode.found(configured).getFirst();
        add("anonymous", null, Map.of());
        add("foreign page", null, FOREIGN_PAGE);
        add("foreign host", null, Map.of("Host", "other.example"));
        add("foreign origin", null, Map.of("Origin", "http://other.example"));
        add("cross site", null, Map.of("Sec-Fetch-Site", "cross-site"));
        add("proxy", null, Map.of("X-Forwarded-For", "192.0.2.1"));

        check(
                """
                anonymous      | %s peer
                foreign page   | console
                foreign host   | login console
                foreign origin | console
                cross site     | health
                proxy          | login console
                """
                        .formatted(ALL),
                1);
    }

    private void createAccounts(String key, AuthGrpc.AuthBlockingStub auth) throws Exception {
        assertThatThrownBy(() -> configured.sql("SELECT"))
                .hasMessageContaining("no password was provided");
        try (var session = DriverManager.getConnection(configured.jdbcUrl() + "&password=" + key);
                var statement = session.createStatement()) {
            statement.execute("ALTER ROLE postgres PASSWORD 'p'");
            for (var name : List.of("app", "scraper", "keeper", "shop")) {
                statement.execute("CREATE ROLE " + name + " LOGIN PASSWORD 'p'");
            }
            statement.execute("CREATE ROLE dropped LOGIN; CREATE ROLE locked LOGIN");
            for (var name : List.of("agent", "dropped", "locked")) {
                var options = UserAddOptions.newBuilder().setNoPassword(true);
                var user = AuthUserAddRequest.newBuilder().setName(name).setOptions(options);
                var _ = auth.userAdd(user.build());
            }
            try (var role =
                    statement.executeQuery("SELECT FROM pg_roles WHERE rolname = 'agent'")) {
                assertThat(role.next()).as("a user for keys is a role of SQL").isFalse();
            }
            statement.execute("DROP ROLE dropped; ALTER ROLE locked NOLOGIN");
        }
        for (var role : List.of("monitor", "writer")) {
            var _ = auth.roleAdd(AuthRoleAddRequest.newBuilder().setName(role).build());
        }
        var everything =
                Permission.newBuilder()
                        .setPermType(Permission.Type.READWRITE)
                        .setRangeEnd(ByteString.copyFrom(new byte[1]));
        var _ =
                auth.roleGrantPermission(
                        AuthRoleGrantPermissionRequest.newBuilder()
                                .setName("writer")
                                .setPerm(everything)
                                .build());
        grant(auth, "app", "writer");
        grant(auth, "scraper", "monitor");
        grant(auth, "keeper", "root");
    }

    private static void grant(AuthGrpc.AuthBlockingStub auth, String user, String role) {
        var _ =
                auth.userGrantRole(
                        AuthUserGrantRoleRequest.newBuilder().setUser(user).setRole(role).build());
    }

    private void addCallers(OwnAuthority ours, AuthGrpc.AuthBlockingStub auth) throws Exception {
        add("anonymous", null, Map.of());
        add("wrong key", null, Map.of(OperatorKey.HEADER, "0"));
        add("foreign page", null, FOREIGN_PAGE);
        add("no account", Tls.open(ours.client("prometheus")), Map.of());
        add("monitor's certificate", Tls.open(ours.client("scraper")), Map.of());
        add("SQL's certificate", Tls.open(ours.client("shop")), Map.of());
        add("etcd's certificate", Tls.open(ours.client("agent")), Map.of());
        add("dropped certificate", Tls.open(ours.client("dropped")), Map.of());
        add("NOLOGIN certificate", Tls.open(ours.client("locked")), Map.of());
        add("app's certificate", Tls.open(ours.client("app")), Map.of());
        add("root's certificate", Tls.open(ours.client("root")), Map.of());
        add("member", Tls.open(ours.member("n1")), Map.of());
        var token = ours.authority().token(Duration.ofHours(1));
        callers.put("join token", new RouteCaller(configured, token.keys()[0], Map.of()));
        addPasswordCallers(auth);
    }

    private void addPasswordCallers(AuthGrpc.AuthBlockingStub auth) throws Exception {
        var users =
                Map.of(
                        "monitor",
                        "scraper",
                        "app",
                        "app",
                        "etcd root",
                        "keeper",
                        "superuser",
                        "postgres");
        for (var user : users.entrySet()) {
            var login = AuthenticateRequest.newBuilder().setName(user.getValue()).setPassword("p");
            var token = auth.authenticate(login.build()).getToken();
            add(user.getKey() + "'s password", null, Map.of("Authorization", token));
        }
    }

    private void add(String name, @Nullable Tls tls, Map<String, String> headers) throws Exception {
        var before =
                callers.put(
                        name,
                        new RouteCaller(configured, tls == null ? null : tls.keys(), headers));
        if (before != null) {
            before.close();
        }
    }

    /// Compares what each caller gets with a column of a table.
    private void check(String table, int column) throws Exception {
        var wrong = new TreeSet<String>();
        for (var row : table.lines().map(line -> line.split(" *\\| ")).toList()) {
            var open = List.of(("health " + row[column]).split(" +"));
            var caller = requireNonNull(callers.get(row[0]));
            for (var route : routes(caller)) {
                boolean isOpen = open.contains(group(route.name()));
                // The remaining calls would find authentication turned off.
                boolean isSkipped = isOpen && route.name().endsWith("/AuthDisable");
                if (!isSkipped && route.attempt().isAdmitted(isOpen) != isOpen) {
                    wrong.add(
                            "%s %s %s by %s"
                                    .formatted(
                                            row[0],
                                            isOpen ? "lacks" : "has",
                                            route.name(),
                                            route.way()));
                }
            }
        }
        assertThat(wrong).isEmpty();
    }

    private interface Attempt {
        boolean isAdmitted(boolean isExpected) throws Exception;
    }

    private record Route(String name, String way, Attempt attempt) {}

    private List<Route> routes(RouteCaller caller) {
        var routes = new ArrayList<Route>();
        for (var method :
                caller.isBrowser() ? List.<MethodDescriptor<?, ?>>of() : node.grpcMethods()) {
            var name = method.getFullMethodName();
            routes.add(new Route(name, "gRPC", isExpected -> caller.call(name, isExpected)));
        }
        JsonPaths.methods()
                .forEach((path, method) ->
                        routes.add(
                                new Route(
                                        method.getFullMethodName(),
                                        "JSON",
                                        isExpected -> caller.post("/v3/" + path, isExpected))));
        for (var page : JsonPaths.pages()) {
            routes.add(new Route(page, "the gRPC port", _ -> caller.get(page, false)));
        }
        for (var page : Right.pages()) {
            routes.add(new Route(page, "the HTTP port", _ -> caller.get(page, true)));
        }
        return routes;
    }
}
