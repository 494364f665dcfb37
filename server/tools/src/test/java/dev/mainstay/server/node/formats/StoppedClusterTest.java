package dev.mainstay.server.node.formats;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.consensus.Identity;
import dev.mainstay.server.cli.remote.RemoteAdmin;
import dev.mainstay.server.follow.OldDownstream;
import dev.mainstay.server.node.InProcessNode;
import dev.mainstay.server.node.UpgradeCheck;
import dev.mainstay.server.peer.PeerGrpc;
import dev.mainstay.server.peer.ReportRequest;
import dev.mainstay.server.peer.ReportResponse;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Starts this build on the data of three killed members of the releases 0.1 to 0.3.
class StoppedClusterTest {

    private static final String[] BOTH_WAYS = {
        "stop all nodes", "node by node through each release"
    };
    private static final String RELEASE_4 = "0.4.0+63873b11";
    private static final String KEYS = "select string_agg(key, ',' order by key) from ";

    @TempDir private Path folder;

    @Tag("long")
    @Tag("release")
    @Tag("recovery")
    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void twoMembers_serve_andTheThirdJoinsLater(int format) throws Exception {
        var nodes = StoredCluster.unpack(format, folder);
        // This member lacks the last writes.
        var behind = nodes.get(2);
        var late = nodes.get(1);
        try (var _ = nodes.getFirst().run();
                var _ = behind.run()) {
            behind.awaitSql(KEYS + "ha.kv", "flushed,logged,missed");
            behind.awaitSql("create table if not exists t (key text primary key)", "");
            behind.awaitSql("insert into t values ('new') on conflict do nothing", "");
            var formats =
                    "select cluster_format || ' ' || newest_format from ha.upgrade_status where"
                            + " name = 'n1'";
            behind.awaitSql("select min(cluster_format) from ha.upgrade_status", "5");
            behind.awaitSql("show ha.read_leases", "off");
            long cluster = behind.probe().cluster();
            assertThatThrownBy(
                            () -> behind.call(to -> OldDownstream.pull(to, cluster, late.member())))
                    .hasMessageContaining("too old");
            try (var _ = neighbour(late, RELEASE_4, 0)) {
                behind.awaitSql("select role from ha.members where name = 'n1'", "down");
            }
            try (var _ = late.run()) {
                late.awaitSql(KEYS + "t", format == 1 ? "new" : "flushed,logged,missed,new");
                behind.awaitSql(formats, "6 6");
            }
        }
        // A member that returns with its old build keeps no other from restarting.
        try (var _ = neighbour(late, RELEASE_4, 0)) {
            check(behind);
        }
    }

    @Test
    void twoMembersOfFormatThree_serve_andTheThirdJoinsLater() throws Exception {
        twoMembers_serve_andTheThirdJoinsLater(3);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void besideAnOlderNeighbour_theStartIsRefused_andChangesNoFile(int format) throws Exception {
        var nodes = StoredCluster.unpack(format, folder);
        var before = files();
        var reported = Map.of("0.1.0-SNAPSHOT", 0, RELEASE_4, 0, "0.5.0+8711256a", 4);
        for (var release : reported.entrySet()) {
            try (var _ = neighbour(nodes.get(1), release.getKey(), release.getValue())) {
                assertThatThrownBy(() -> nodes.getFirst().run().close())
                        .hasMessageContaining(nodes.get(1).address())
                        .hasMessageContainingAll(BOTH_WAYS);
            }
        }
        assertThat(files()).isEqualTo(before);
    }

    @Test
    void aLateMember_mayJoinAnUpgradedCluster_thoughAnotherMemberIsOld() throws Exception {
        var nodes = StoredCluster.unpack(3, folder);
        try (var _ = neighbour(nodes.get(1), RELEASE_4, 0);
                var _ = neighbour(nodes.get(2), "0.5.0", 5)) {
            check(nodes.getFirst());
        }
    }

    @Test
    void aNewNode_doesNotJoinAnOldRelease() throws Exception {
        var old = InProcessNode.configure(folder, "old");
        try (var _ = neighbour(old, RELEASE_4, 0);
                var remote = new RemoteAdmin(old.address())) {
            assertThatThrownBy(remote::requireSupported).hasMessageContainingAll(BOTH_WAYS);
        }
    }

    private static void check(InProcessNode node) throws Exception {
        new UpgradeCheck(node.config(), Identity.claim(node.config().directory())).beforeStart();
    }

    private List<String> files() throws IOException {
        try (var files = Files.walk(folder)) {
            return files.sorted()
                    .map(Path::toFile)
                    .map(file -> file + " " + file.length() + " " + file.lastModified())
                    .toList();
        }
    }

    /// Answers at a node's address as the given release does.
    private static AutoCloseable neighbour(InProcessNode node, String version, int format)
            throws IOException {
        var report = ReportResponse.newBuilder().setVersion(version).setFormat(format).build();
        var service =
                new PeerGrpc.PeerImplBase() {
                    @Override
                    public void report(
                            ReportRequest request, StreamObserver<ReportResponse> answer) {
                        answer.onNext(report);
                        answer.onCompleted();
                    }
                };
        var address =
                new InetSocketAddress(
                        InetAddress.getLoopbackAddress(), node.config().listen().grpcPort());
        var server = NettyServerBuilder.forAddress(address).addService(service).build().start();
        return () -> server.shutdownNow().awaitTermination();
    }
}
