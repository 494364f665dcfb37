package dev.mainstay.server.node.sql;

import static dev.mainstay.server.node.sql.GrpcSqlCases.assertFails;
import static dev.mainstay.server.node.sql.GrpcSqlSession.request;
import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.client.Mainstay;
import dev.mainstay.client.Sql;
import dev.mainstay.client.proto.AuthEnableRequest;
import dev.mainstay.client.proto.AuthGrpc;
import dev.mainstay.client.proto.AuthRoleAddRequest;
import dev.mainstay.client.proto.AuthUserAddRequest;
import dev.mainstay.client.proto.AuthUserGrantRoleRequest;
import dev.mainstay.client.proto.SqlLogin;
import dev.mainstay.server.node.InProcessNode;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// SQL over gRPC while nodes stop, lose their majority, or change their rules.
@Tag("long")
@Tag("release")
@Tag("clients")
class GrpcSqlNodeTest {

    @TempDir Path folder;

    private static ManagedChannel channel(InProcessNode node) {
        return Grpc.newChannelBuilder(node.address(), InsecureChannelCredentials.create()).build();
    }

    private static Mainstay.Builder client(InProcessNode node) {
        return Mainstay.builder(node.address()).timeout(Duration.ofMinutes(1));
    }

    @Test
    void aStoppingNode_letsTransactionsEnd_andTheLastNodeSendsItsClientsAway() throws Exception {
        var first = InProcessNode.configure(folder, "n1", "ha.election_timeout = 3s");
        var second = InProcessNode.configure(folder, "n2", "ha.election_timeout = 3s");
        var nodes = InProcessNode.found(first, second);
        var toFirst = channel(first);
        var toSecond = channel(second);
        try (var _ = nodes.getLast();
                var idle = new GrpcSqlSession(toFirst);
                var open = new GrpcSqlSession(toFirst);
                var left = new GrpcSqlSession(toSecond)) {
            first.awaitSql("alter system set ha.drain_timeout = '60s'", "");
            assertThat(idle.ask("create table t (a int)")).isEqualTo("CREATE TABLE\n");
            assertThat(open.ask("begin; insert into t values (1)")).endsWith("INSERT 0 1\n");
            var stop = Thread.ofPlatform().start(nodes.getFirst()::close);
            assertThat(idle.read()).startsWith("! 57P01");
            try (var late = new GrpcSqlSession(toFirst)) {
                assertThat(late.ask("select")).startsWith("! 57P03");
            }
            var login =
                    SqlLogin.newBuilder()
                            .setRequireLeader(true)
                            .putSettings("ha.read_mode", "local");
            assertThat(open.ask("commit")).isEqualTo("COMMIT\n");
            stop.join();
            assertThat(left.ask(request("select pg_sleep(900)").setLogin(login)))
                    .startsWith("! 57P03");
        } finally {
            toFirst.shutdownNow();
            toSecond.shutdownNow();
        }
    }

    @Test
    void afterAuthEnable_nobodyIsTrusted_andAUserOfKeysHasNoRightsInSql() throws Exception {
        var place = InProcessNode.configure(folder, "n1");
        var channel = channel(place);
        try (var _ = InProcessNode.found(place).getFirst();
                var anonymous = client(place).connect();
                var root = client(place).user("root", "secret").connect()) {
            anonymous.sql().execute("create table t (); create role root login password 'secret'");
            var auth = AuthGrpc.newBlockingStub(channel);
            checkCreateroleCannotTakeOverEtcdRoot(anonymous.sql(), auth);
            var _ =
                    auth.userGrantRole(
                            AuthUserGrantRoleRequest.newBuilder()
                                    .setUser("root")
                                    .setRole("root")
                                    .build());
            var _ = auth.authEnable(AuthEnableRequest.getDefaultInstance());

            assertFails("28P01", () -> anonymous.sql().query("table ha.kv"));
            assertThat(root.get("greeting").entry()).isPresent();
            assertThat(root.sql().query("select user").single().get(0)).isEqualTo("root");
            assertFails("42501", () -> root.sql().query("table t"));
            assertFails("28P01", () -> root.sql().withUser("postgres").query("table t"));
        } finally {
            channel.shutdownNow();
        }
    }

    private static void checkCreateroleCannotTakeOverEtcdRoot(
            Sql sql, AuthGrpc.AuthBlockingStub auth) throws InterruptedException {
        sql.execute("create role maker createrole; create role ops login password 'old'");
        var takeOver = "set local role maker; alter role ops login password 'known'";
        sql.execute(takeOver);
        var _ =
                auth.userGrantRole(
                        AuthUserGrantRoleRequest.newBuilder()
                                .setUser("ops")
                                .setRole("root")
                                .build());
        assertFails("42501", () -> sql.execute(takeOver));
        sql.execute("alter role ops nologin");
        assertFails("42501", () -> sql.execute(takeOver));

        // A role does not get the rights of the etcd user whose name it takes.
        sql.execute("create role reader login password 'old'");
        var _ =
                auth.userAdd(
                        AuthUserAddRequest.newBuilder().setName("keys").setPassword("p").build());
        var _ = auth.roleAdd(AuthRoleAddRequest.newBuilder().setName("shop").build());
        for (var user : List.of("keys", "reader")) {
            var grant = AuthUserGrantRoleRequest.newBuilder().setUser(user).setRole("shop");
            var _ = auth.userGrantRole(grant.build());
        }
        sql.execute("create role keys createrole");
        assertFails(
                "42501",
                () -> sql.execute("set local role keys; alter role reader password 'known'"));
    }

    @Test
    void burstsOfCalls_andLargeValues_allArrive() throws Exception {
        var place = InProcessNode.configure(folder, "n1");
        try (var _ = InProcessNode.found(place).getFirst();
                var database = client(place).connect()) {
            var sql = database.sql();
            sql.execute("create table t as select 0 as n");
            sql.execute("alter system set max_connections = 20");
            var calls = new ArrayList<CompletionStage<?>>();
            for (int i = 0; i < 500; i++) {
                var update = "update t set n = n + 1";
                calls.add(
                        i < 30
                                ? sql.inTransactionAsync(it -> it.execute(update))
                                : sql.executeAsync(update));
                if (i == 29) {
                    calls.forEach(call -> call.toCompletableFuture().join());
                }
            }
            calls.forEach(call -> call.toCompletableFuture().join());
            assertThat(sql.query("table t").single().get("n")).isEqualTo(500);
            var large = new byte[10 << 20];
            assertThat(sql.query("select $1", large).single().get(0, byte[].class))
                    .hasSameSizeAs(large);
        }
    }
}
