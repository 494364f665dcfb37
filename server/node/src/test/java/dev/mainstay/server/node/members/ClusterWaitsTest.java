package dev.mainstay.server.node.members;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.server.node.InProcessNode;
import dev.mainstay.server.pgwire.RawClient;
import dev.mainstay.support.Await;
import dev.mainstay.support.FreePorts;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The waits of sessions on a leader whose only follower has gone. The leader does not notice that
/// during the test, and no wait reaches its own time limit.
@Tag("long")
@Tag("faults")
@Tag("release")
class ClusterWaitsTest {

    private static final String[] PATIENT = {
        "ha.election_timeout = 30s", "kv.request_timeout = 60s"
    };
    private static final String INSERT = "insert into t values (random())";

    /// @param setup runs while the follower is there
    /// @param state the error that ends the wait, unless the session is terminated
    private record Case(String setup, String script, String event, String state) {}

    private static final List<Case> CASES =
            List.of(
                    new Case("", "Q " + INSERT, "WALWrite", "08007"),
                    new Case("", "P '' " + INSERT + " | B '' '' | E '' 0 | S", "WALWrite", "08007"),
                    new Case("begin; " + INSERT, "Q commit", "WALWrite", "08007"),
                    new Case("", "Q select nextval('s')", "WALWrite", "57014"),
                    new Case("", "Q select txid_current()", "WALWrite", "57014"),
                    new Case("set ha.read_mode = strict", "Q table t", "ReadBarrier", "57014"),
                    new Case("", "Q wait for lsn 'FF/0'", "LogApply", "57014"),
                    new Case("", "Q select * from ha.verify_replicas()", "MemberReply", "57014"),
                    new Case(
                            "",
                            "Q select ha.add_member('127.0.0.1:" + FreePorts.one() + "')",
                            "ClusterChange",
                            "57014"));

    private enum Ending {
        TIMEOUT,
        CANCEL,
        TERMINATE
    }

    private record Waiter(Case of, Ending ending, RawClient client, String pid) {}

    @Test
    void everyWait_showsItsEvent_andEndsOnRequest(@TempDir Path folder) throws Exception {
        var first = InProcessNode.configure(folder, "n1", PATIENT);
        var second = InProcessNode.configure(folder, "n2", PATIENT);
        var nodes = new ArrayList<>(InProcessNode.found(first, second));
        var waiters = new ArrayList<Waiter>();
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            first.sql("select ha.switchover('n1')");
            first.sql("create table t (a float8 primary key); create sequence s");
            for (var one : CASES) {
                for (var ending : Ending.values()) {
                    waiters.add(prepare(first, one, ending));
                }
            }
            nodes.removeLast().close();

            var answers =
                    waiters.stream()
                            .map(one -> threads.submit(() -> one.client.run(one.of.script)))
                            .toList();
            try (var operator = connect(first)) {
                for (var waiter : waiters) {
                    end(waiter, operator);
                }
            }
            for (int i = 0; i < waiters.size(); i++) {
                assertThat(answers.get(i).get())
                        .as("%s", waiters.get(i))
                        .contains(error(waiters.get(i)));
            }
        } finally {
            for (var waiter : waiters) {
                waiter.client.close();
            }
            for (var node : nodes) {
                node.close();
            }
        }
    }

    private static RawClient connect(InProcessNode node) throws IOException {
        var client = new RawClient(node.config().listen().sqlPort(), "postgres");
        client.run("Q set ha.read_mode = 'local'");
        return client;
    }

    private static Waiter prepare(InProcessNode node, Case of, Ending ending) throws IOException {
        var client = connect(node);
        var pid = client.run("Q select pg_backend_pid()").replaceAll(".*Row\\((\\d+).*", "$1");
        assertThat(
                        client.run(
                                "Q %s; set statement_timeout = %d"
                                        .formatted(of.setup, ending == Ending.TIMEOUT ? 5_000 : 0)))
                .doesNotContain("Error");
        return new Waiter(of, ending, client, pid);
    }

    private static void end(Waiter waiter, RawClient operator) throws IOException {
        if (waiter.ending != Ending.TIMEOUT) {
            Await.value(
                    waiter.toString(),
                    () ->
                            operator.run(
                                    "Q select wait_event from pg_stat_activity where pid = "
                                            + waiter.pid),
                    shown -> shown.contains(waiter.of.event));
            operator.run("Q select pg_%s_backend(%s)".formatted(waiter.ending, waiter.pid));
        }
    }

    private static String error(Waiter waiter) {
        var state = waiter.of.state;
        return waiter.ending == Ending.TERMINATE
                ? "Error(FATAL " + state.replace("57014", "57P01")
                : "Error(" + state;
    }
}
