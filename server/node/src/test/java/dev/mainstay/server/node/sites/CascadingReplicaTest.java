package dev.mainstay.server.node.sites;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.client.proto.AdminGrpc;
import dev.mainstay.client.proto.MembersRequest;
import dev.mainstay.consensus.MemberId;
import dev.mainstay.server.follow.Following;
import dev.mainstay.server.node.InProcessNode;
import dev.mainstay.server.node.Node;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A chain of whole nodes in this process: the voter n, c1 that follows n, and c2 that follows c1.
class CascadingReplicaTest {

    private static final String UPSTREAM_OF_C2 =
            "SELECT upstream FROM ha.topology WHERE name = 'c2'";
    private static final String[] SHORT_LOG = {
        "log.segment_bytes = 64 KiB", "log.checkpoint_bytes = 64 KiB", "log.kept_bytes = 0"
    };

    @TempDir static Path folder;
    private static final Map<InProcessNode, AutoCloseable> RUNNING = new LinkedHashMap<>();
    private static InProcessNode n;
    private static InProcessNode c1;
    private static InProcessNode c2;

    @BeforeAll
    static void start() throws Exception {
        n = InProcessNode.configure(folder, "n", SHORT_LOG);
        RUNNING.put(n, InProcessNode.found(n).getFirst());
        n.sql("CREATE TABLE t (id int PRIMARY KEY, v text); INSERT INTO t VALUES (1, 'before')");
        c1 = add("c1", "n");
        c2 = add("c2", "c1");
        n.awaitSql(UPSTREAM_OF_C2, "c1");
    }

    private static InProcessNode add(String name, String upstream) throws Exception {
        var node = InProcessNode.configure(folder, name, SHORT_LOG);
        var address = "127.0.0.1:" + node.config().listen().raftPort();
        n.sql(
                "SELECT ha.add_member('%s', 'replica', upstream => '%s')"
                        .formatted(address, upstream));
        var members =
                n.call(channel ->
                        AdminGrpc.newBlockingStub(channel)
                                .members(MembersRequest.getDefaultInstance()));
        var id = new MemberId(name, members.getMembersList().getLast().getId());
        RUNNING.put(
                node, node.join(n, id, Following.cascading(upstream, n.probe().state().primary())));
        node.awaitSql("SELECT v FROM t WHERE id = 1", "before");
        return node;
    }

    private static void stop(InProcessNode node) throws Exception {
        Objects.requireNonNull(RUNNING.remove(node)).close();
    }

    @AfterAll
    static void stopAll() throws Exception {
        for (var node : List.copyOf(RUNNING.keySet()).reversed()) {
            stop(node);
        }
    }

    @Test
    void aReplica_routesWrites_andReadsStrictly() throws Exception {
        c2.sql("INSERT INTO t VALUES (2, 'routed')");
        assertThat(n.sql("SELECT v FROM t WHERE id = 2")).isEqualTo("routed");
        for (int i = 0; i < 20; i++) {
            n.sql("UPDATE t SET v = '%d' WHERE id = 2".formatted(i));
            assertThat(c2.sql("SELECT v FROM t WHERE id = 2")).isEqualTo(String.valueOf(i));
        }
    }

    @Test
    void theJobsOfAllMembers_areShown_andThoseOfTheLeaderRunOnlyThere() throws Exception {
        var ran =
                "SELECT string_agg(member, ',' ORDER BY member) FROM ha.jobs WHERE last_success IS"
                        + " NOT NULL AND name = ";
        c2.awaitSql(ran + "'watch sessions'", "c1,c2,n");
        c2.awaitSql(ran + "'limit slots'", "n");
        c2.awaitSql("SELECT count(*) FROM ha.jobs WHERE failures > 0", "0");
    }

    @Test
    void aReplica_showsAtItsUpstreamOnly_andIsCheckedLikeAnyMember() throws Exception {
        var senders =
                "SELECT string_agg(application_name || ' ' || sync_state, ',') FROM"
                        + " pg_stat_replication";
        n.awaitSql(senders, "c1 async");
        c1.awaitSql(senders + " WHERE application_name <> 'n'", "c2 async");
        n.awaitSql("SELECT count(*) FROM ha.verify_replicas() WHERE is_identical", "3");
        assertThat(n.sql("SELECT members FROM ha.health")).isEqualTo("1");
        assertThat(List.of(c2.health("/replica"), c2.health("/async"), c2.health("/quorum")))
                .containsExactly(200, 200, 503);
    }

    @Test
    void aReplica_findsAnotherUpstream_andReturnsToItsOwn() throws Exception {
        stop(c1);
        n.awaitSql(UPSTREAM_OF_C2, "n");
        c2.sql("INSERT INTO t VALUES (3, 'meanwhile')");
        RUNNING.put(c1, Node.start(c1.config()));
        n.awaitSql(UPSTREAM_OF_C2, "c1");
        c1.awaitSql("SELECT v FROM t WHERE id = 3", "meanwhile");
    }

    @Test
    void theMembers_refuseWhatACascadingReplicaCannotBe() {
        assertThatThrownBy(() -> n.sql("SELECT ha.add_member('127.0.0.1:2', upstream => 'n')"))
                .hasMessageContaining("a voter cannot have an upstream");
        assertThatThrownBy(() -> n.sql("SELECT ha.add_member('127.0.0.1:2', 'replica', 'x')"))
                .hasMessageContaining("member \"x\" does not exist");
        assertThatThrownBy(() -> n.sql("SELECT ha.promote_member('c1')"))
                .hasMessageContaining("is a cascading replica");
    }
}
