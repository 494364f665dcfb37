package dev.mainstay.server.cli.local;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.server.cli.FakeNode;
import dev.mainstay.server.cli.start.DirectoryLock;
import dev.mainstay.server.cli.terminal.CommandFailure;
import dev.mainstay.server.config.BadConfig;
import dev.mainstay.support.Await;
import dev.mainstay.support.FreePorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Clusters of real processes that run [FakeNode].
@Timeout(60)
@Tag("long")
@Tag("release")
class LocalClusterTest {

    private static final LaunchCommand LAUNCH =
            new LaunchCommand(
                    List.of(
                            "/usr/bin/setsid",
                            Path.of(System.getProperty("java.home"), "bin", "java").toString()),
                    List.of(
                            "-ea",
                            "-XX:TieredStopAtLevel=1",
                            "-XX:+UseSerialGC",
                            "-Xmx64m",
                            "-cp",
                            System.getProperty("java.class.path"),
                            FakeNode.class.getName()));

    @TempDir private Path parent;
    private Path path;
    private LocalCluster cluster;
    private int basePort;

    @BeforeEach
    void prepare() {
        path = parent.resolve("cluster");
        cluster = new LocalCluster(new ClusterFolder(path), new FakeNode(), LAUNCH);
        basePort = FreePorts.block(30);
    }

    @AfterEach
    void destroy() throws CommandFailure, BadConfig, IOException, InterruptedException {
        if (Files.exists(path.resolve("cluster.json"))) {
            cluster.destroy();
        }
    }

    @Test
    void threeNodes_start_stop_andResumeTheirData() throws Exception {
        assertThat(start(3)).isZero();
        assertThat(states()).containsOnly(OsProcess.State.RUNNING);
        // A busy node may answer late.
        Await.until(() -> cluster.status() == 0);
        var members = members(3);
        assertThat(cluster.node("n2").name()).isEqualTo(cluster.node("2").name()).isEqualTo("n2");
        assertThat(cluster.node("leader").name()).isEqualTo("n0");
        assertThatThrownBy(() -> cluster.node("n3"))
                .hasMessage("there is no node n3: say n0 to n2, or leader");
        assertThatThrownBy(() -> cluster.node("boss")).hasMessageContaining("no node boss");

        var partition = new ClusterFolder(path).partition();
        assertThatThrownBy(() -> cluster.partition(cluster.nodes()))
                .hasMessageContaining("other side");
        cluster.partition(List.of(cluster.node(1), cluster.node(2)));
        assertThat(partition.describe(cluster.nodes())).isEqualTo("n0 | n1 n2");
        assertThat(cluster.status()).isNotZero();
        cluster.partition(List.of(cluster.node(2)));
        assertThat(partition.describe(cluster.nodes())).isEqualTo("n0 | n1 | n2");

        cluster.stop();
        assertThat(states()).containsOnly(OsProcess.State.GONE);

        assertThat(cluster.start(new StartOptions(null, null, Map.of(), null, null))).isZero();
        assertThat(members(3)).isEqualTo(members);
        assertThat(partition.describe(cluster.nodes())).isEmpty();
    }

    @Test
    void aNode_isKilled_paused_resumed_andRestarted() throws Exception {
        start(2);

        cluster.node(1).signal("STOP");
        Await.until(() -> cluster.node(1).state() == OsProcess.State.PAUSED);
        cluster.node(1).signal("CONT");
        Await.until(() -> cluster.node(1).state() == OsProcess.State.RUNNING);
        cluster.kill(cluster.node(1));

        assertThat(cluster.node(1).isRunning()).isFalse();
        assertThatThrownBy(() -> cluster.node(1).signal("STOP")).hasMessage("n1 is not running");

        cluster.restart(cluster.node(1));

        assertThat(cluster.node(1).isRunning()).isTrue();
    }

    @Test
    void aNodeThatTheOthersNeed_isNotReplaced_andGoesOn() throws Exception {
        start(3);
        cluster.kill(cluster.node(2));

        assertThatThrownBy(() -> cluster.replace(cluster.node(1)))
                .hasMessage(
                        "cannot replace n1 now: without it 1 of 3 members run, which is no"
                                + " majority");

        assertThat(cluster.node(1).isRunning()).isTrue();
    }

    /// Simulates an interrupted replacement of n2: the node runs, but is not a member yet.
    @Test
    void aNodeThatTakesNoPart_doesNotReplaceAVoter() throws CommandFailure {
        var members = Set.of("n0", "n1");

        assertThatThrownBy(() -> LocalCluster.requireMajority("n1", members, Set.of("n0", "n2")))
                .hasMessage(
                        "cannot replace n1 now: without it 1 of 2 members run, which is no"
                                + " majority");
        LocalCluster.requireMajority("n2", members, Set.of("n0", "n1"));
    }

    @Test
    void aPausedNode_canBeStopped() throws Exception {
        start(1);
        cluster.node(0).signal("STOP");

        cluster.stop();

        assertThat(cluster.node(0).isRunning()).isFalse();
    }

    @Test
    void anErasedDisk_isRefused_andItsLastLineSaysWhy() throws Exception {
        start(3);
        cluster.kill(cluster.node(2));
        cluster.node(2).erase();

        assertThatThrownBy(() -> cluster.restart(cluster.node(2)))
                .isInstanceOf(CommandFailure.class)
                .hasMessageContaining("FATAL the data directory belongs to no member");
        assertThat(cluster.node(2).lastLine()).contains("FATAL");
        assertThat(cluster.start(new StartOptions(null, null, Map.of(), null, null))).isEqualTo(1);
        assertThat(cluster.node(0).isRunning()).isTrue();
    }

    @Test
    void aRemovedNode_staysDown_andTheOthersAreWhole() throws Exception {
        start(3);
        cluster.stop();
        FakeNode.remove(cluster.node(2).config().directory());

        assertThat(cluster.start(new StartOptions(null, null, Map.of(), null, null))).isZero();

        assertThat(cluster.node(2).isRunning()).isFalse();
        assertThat(cluster.node(0).isRunning()).isTrue();
        Await.until(() -> cluster.status() == 0);
    }

    @Test
    void aTakenPort_isOneLine_andLeavesNoTrace() throws Exception {
        try (var taken = new ServerSocket()) {
            taken.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), basePort + 12));

            assertThatThrownBy(() -> start(3))
                    .isInstanceOf(CommandFailure.class)
                    .hasMessageContaining((basePort + 12) + ", the Raft port of node n1")
                    .hasMessageContaining("free is: --base-port ");
        }
        assertThat(new ClusterFolder(path).isFree()).isTrue();
        assertThat(start(1)).isZero();
    }

    @Test
    void aForeignFolder_isRefused() throws Exception {
        Files.createDirectories(path);
        Files.writeString(path.resolve("thesis.txt"), "mine");

        assertThatThrownBy(() -> start(3)).hasMessageContaining("not a cluster's folder");
        assertThat(path.resolve("thesis.txt")).exists();
    }

    @Test
    void aFolderAtWork_isRefused() throws Exception {
        try (var _ = DirectoryLock.take(path)) {
            assertThatThrownBy(() -> start(1)).hasMessageContaining("in use by another process");
        }
    }

    @Test
    void settings_reachTheNodes_alsoLater_andOtherShapesAreRefused() throws Exception {
        cluster.start(new StartOptions(1, basePort, Map.of("kv.txn_ops", "77"), null, null));
        assertThat(cluster.node(0).config().limits().txnOpsMax()).isEqualTo(77);
        cluster.stop();

        cluster.start(new StartOptions(1, null, Map.of("disk.reserve", "0"), null, null));

        assertThat(cluster.node(0).config().limits().txnOpsMax()).isEqualTo(77);
        assertThat(cluster.node(0).config().raft().diskReserveBytes()).isZero();
        assertThatThrownBy(() -> start(3)).hasMessageContaining("holds a cluster of 1 nodes");
    }

    /// An invalid setting is refused before it is written, so that commands can still read the
    /// cluster.
    @ParameterizedTest(name = "listen.host={0}")
    @CsvSource({"0.0.0.0,advertise.host must be set", "127.0.0.9,the others know it as 127.0.0.1"})
    void settingsThatMoveTheNodes_areRefused_andChangeNothing(String host, String why)
            throws Exception {
        start(1);
        var wish = new StartOptions(null, null, Map.of("listen.host", host), null, null);

        assertThatThrownBy(() -> cluster.start(wish)).hasMessageContaining(why);

        assertThat(states()).containsExactly(OsProcess.State.RUNNING);
        assertThat(cluster.node(0).config().listen().host()).isEqualTo("127.0.0.1");
    }

    @Test
    void destroy_leavesNothing() throws Exception {
        start(1);
        var process = cluster.node(0).process().orElseThrow();

        cluster.destroy();

        assertThat(path).doesNotExist();
        assertThat(process.isAlive()).isFalse();
    }

    @Test
    void aProcessOfTheSameId_butAnotherBirth_isNotOurs() throws Exception {
        start(1);
        var running = cluster.node(0).process().orElseThrow();

        assertThat(new OsProcess(running.pid(), "1 " + "another boot").state())
                .isEqualTo(OsProcess.State.GONE);
    }

    private int start(int nodes) throws Exception {
        return cluster.start(new StartOptions(nodes, basePort, Map.of(), null, null));
    }

    private List<OsProcess.State> states() throws Exception {
        var states = new ArrayList<OsProcess.State>();
        for (var node : new ClusterFolder(path).nodes(null)) {
            states.add(node.state());
        }
        return states;
    }

    private List<String> members(int nodes) throws IOException {
        var members = new ArrayList<String>();
        for (int k = 0; k < nodes; k++) {
            members.add(Files.readString(path.resolve("n" + k + "/data/bootstrap")));
        }
        return members;
    }
}
