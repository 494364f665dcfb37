package dev.mainstay.jepsen.cluster;

import static dev.mainstay.jepsen.compat.Queries.eventually;
import static dev.mainstay.jepsen.compat.Queries.rows;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Changing the members by SQL, as `docs/replace-a-node.md` describes.
@Tag("blackbox")
@Tag("long")
@Tag("faults")
class SqlMembersTest {

    private static final int RAFT = 2;
    private static final int PORTS = 4;

    @TempDir private Path folder;

    private final List<NodeProcess> started = new ArrayList<>();

    @AfterEach
    void stop() {
        started.forEach(NodeProcess::kill);
    }

    @Test
    void members_areAdded_promoted_replaced_andRemoved() throws IOException, SQLException {
        try (var cluster = MainstayCluster.start(1)) {
            int first = cluster.sqlPort(0);
            int second = Ports.freeBlock(2 * PORTS);
            int third = second + PORTS;
            eventually(() -> rows(first, "create table if not exists kept as select 7 as n"));

            var lost = addVoter(first, second);
            addReplica(second, third);
            replicaIsNotPromoted(third);
            replicaIsAsync_untilItIsNamed(first, second);
            delayReplica(first, second, third);
            eventually(() -> rows(third, "select ha.promote_member('n2')"));
            awaitHealth(third, "ok|3|3");
            eventually(() -> assertThat(rows(third, "table late")).containsExactly("8"));

            lost.kill();
            awaitHealth(first, "critical|3|2");
            assertThatThrownBy(() -> rows(first, "select ha.remove_member('n2')"))
                    .hasMessageContaining("majority");
            start(rows(third, "select ha.replace_member('n1')"), "n1", second);
            awaitHealth(second, "ok|3|3");

            rows(second, "select ha.remove_member('n2')");
            awaitHealth(first, "critical|2|2");
            assertThat(rows(second, "table kept")).containsExactly("7");
            assertThat(rows(second, "select * from ha.verify_replicas()"))
                    .hasSize(2)
                    .allMatch(row -> row.endsWith("|t"));
            eventually(() ->
                    assertThat(rows(first, "select event, member from ha.events"))
                            .containsSubsequence("joined|n1", "joined|n2", "left|n1", "left|n2")
                            .filteredOn("joined|n1"::equals)
                            .hasSize(2));
        }
    }

    private NodeProcess addVoter(int asked, int port) throws IOException, SQLException {
        rows(asked, "select ha.add_member('%s')".formatted(raft(port)));
        rows(asked, "select ha.remove_member('%s')".formatted(raft(port)));
        assertThat(rows(asked, "select 1 from ha.members where role = 'announced'")).isEmpty();

        var command = rows(asked, "select ha.add_member('%s')".formatted(raft(port)));
        assertThat(rows(asked, "select raft_address from ha.members where role = 'announced'"))
                .containsExactly(raft(port));
        var node = start(command, "n1", port);
        awaitHealth(port, "critical|2|2");
        return node;
    }

    private void addReplica(int asked, int port) throws IOException, SQLException {
        start(
                rows(asked, "select ha.add_member('%s', role => 'replica')".formatted(raft(port))),
                "n2",
                port);
        eventually(() -> assertThat(rows(port, "table kept")).containsExactly("7"));
        eventually(() ->
                assertThat(
                                rows(
                                        asked,
                                        "select role, state, ha.can_fail(name) from ha.members"
                                                + " where name = 'n2'"))
                        .containsExactly("replica|streaming|t"));
        awaitHealth(port, "critical|2|2");
        assertThatThrownBy(() -> rows(asked, "select ha.switchover('n2')"))
                .hasMessageContaining("it has no vote");
    }

    private static void replicaIsNotPromoted(int replica) throws SQLException {
        for (var call : List.of("pg_promote()", "pg_promote(false)")) {
            assertThatThrownBy(() -> rows(replica, "select " + call))
                    .hasFieldOrPropertyWithValue("SQLState", "55000")
                    .hasMessageContaining("Hint: SELECT ha.promote_member('n2')");
        }
        assertThat(rows(replica, "select pg_is_in_recovery()")).containsExactly("t");
    }

    /// Row S7.
    private static void replicaIsAsync_untilItIsNamed(int... voters) {
        awaitSyncState(voters, "async|0");
        onTheLeader(voters, "alter system set synchronous_standby_names = 'n2'");
        awaitSyncState(voters, "sync|1");
        onTheLeader(voters, "alter system set synchronous_standby_names = 'ANY 1 (n2)'");
        awaitSyncState(voters, "quorum|1");
        onTheLeader(voters, "alter system reset synchronous_standby_names");
    }

    private static void awaitSyncState(int[] voters, String expected) {
        var select =
                "select sync_state, sync_priority from pg_stat_replication"
                        + " where application_name = 'n2'";
        eventually(() -> assertThat(rows(leader(voters), select)).containsExactly(expected));
    }

    private static void onTheLeader(int[] voters, String text) {
        eventually(() -> rows(leader(voters), text));
    }

    private static int leader(int[] voters) throws SQLException {
        boolean isFirst = rows(voters[0], "select pg_is_in_recovery()").contains("f");
        return voters[isFirst ? 0 : 1];
    }

    private static void delayReplica(int leader, int voter, int replica) throws SQLException {
        rows(leader, "alter system set recovery_min_apply_delay = '1h'");
        var behind = "select pg_last_wal_receive_lsn() > pg_last_wal_replay_lsn()";
        eventually(() ->
                assertThatThrownBy(() -> rows(replica, "create temp table t (n int)"))
                        .hasMessageContaining("recovery is delayed"));
        rows(leader, "create table late as select 8");
        eventually(() -> assertThat(rows(voter, "table late")).containsExactly("8"));
        eventually(() -> assertThat(rows(replica, behind)).containsExactly("t"));
        assertThatThrownBy(() -> rows(replica, "table late")).hasMessageContaining("not exist");
    }

    /// @param expected the status, how many vote, and how many of them answer
    private static void awaitHealth(int port, String expected) {
        eventually(() ->
                assertThat(rows(port, "select status, members, reachable from ha.health"))
                        .containsExactly(expected));
    }

    private static String raft(int sqlPort) {
        return "127.0.0.1:" + (sqlPort + RAFT);
    }

    /// Runs the command that was answered, in an empty directory.
    private NodeProcess start(List<String> answer, String name, int port) throws IOException {
        var own = Files.createTempDirectory(folder, name);
        var config = own.resolve("node.conf");
        Files.writeString(
                config,
                "node.name = %s\nmemory.total = 1GiB\nlisten.sql_port = %d\n"
                        .formatted(name, port));
        var line = new ArrayList<>(List.of(answer.getFirst().split(" ", -1)));
        line.set(
                0, Path.of(System.getProperty("mainstay.home"), "bin", line.getFirst()).toString());
        line.set(line.indexOf("FILE"), config.toString());
        var process =
                new ProcessBuilder(line)
                        .redirectErrorStream(true)
                        .redirectOutput(own.resolve("out").toFile())
                        .start();
        started.add(new NodeProcess(process.pid()));
        return started.getLast();
    }
}
