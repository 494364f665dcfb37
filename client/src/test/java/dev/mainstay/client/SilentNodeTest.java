package dev.mainstay.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.client.FakeNode.Fate;
import dev.mainstay.client.internal.Liveness;
import dev.mainstay.support.Await;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// No timeout ends within these tests, so only the probes can move a client.
@Tag("long")
@Tag("release")
@Tag("clients")
class SilentNodeTest {

    private static final Duration NEVER = Duration.ofHours(1);
    private static final Duration SOON = Duration.ofSeconds(30);

    private final FakeCluster cluster = new FakeCluster();
    private final FakeNode home = cluster.node(FakeCluster.A);
    private final Database database =
            cluster.connect(
                    cluster.client().preferred(FakeCluster.A).timeout(NEVER).attemptTimeout(NEVER));

    @AfterEach
    void close() {
        database.close();
        cluster.close();
    }

    @Test
    void anIdleWatch_leavesAFrozenNode_andReadsAvoidItUntilItIsBack() throws InterruptedException {
        try (var watch = database.watch(KeyRange.key("k"))) {
            home.setFrozen(true);
            database.pinned(FakeCluster.B).put("k", "v");

            assertThat(watch.next(SOON)).isPresent();
            assertThat(database.pinned().getAsync("k")).succeedsWithin(SOON);
            home.setFrozen(false);
            Await.until("reads return", () -> database.get("k").node().equals(FakeCluster.A));
        }
    }

    @Test
    void calls_leaveAFrozenNode() throws InterruptedException {
        database.put("k", "v");
        home.setFrozen(true);

        var read = database.getAsync("k");
        assertThat(database.putAsync("k", "w")).succeedsWithin(SOON);
        assertThat(read).succeedsWithin(SOON);
    }

    @Test
    void aSlowCall_staysAtANodeThatAnswersProbes() {
        home.always(Fate.HANG);

        var read = database.getAsync("k");

        Await.until("more probes than silence takes", () -> home.probes.get() > 5);
        assertThat(read).isNotDone();
    }

    @Test
    void oneUnansweredProbe_isNoSilence() throws IOException {
        try (var port = new ServerSocket(0, 5, InetAddress.getLoopbackAddress())) {
            port.setSoTimeout((int) SOON.toMillis());
            var liveness = Liveness.ofSql("127.0.0.1:" + port.getLocalPort());
            liveness.probe();
            try (var first = port.accept();
                    var second = port.accept()) {
                assertThat(first.getInputStream().readNBytes(8)).hasSize(8);
                second.getOutputStream().write('N');

                Await.until("the port counts as alive", liveness::isAnswering);
            }
        }
    }
}
