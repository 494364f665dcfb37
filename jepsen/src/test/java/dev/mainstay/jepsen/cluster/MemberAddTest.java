package dev.mainstay.jepsen.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.client.proto.ClusterGrpc;
import dev.mainstay.client.proto.Member;
import dev.mainstay.client.proto.MemberAddRequest;
import dev.mainstay.client.proto.MemberListRequest;
import dev.mainstay.client.proto.MemberPromoteRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Growing a cluster as an operator of etcd does: announce a member, then start it.
@Tag("blackbox")
class MemberAddTest {

    private static final Duration SOON = Duration.ofSeconds(60);

    @TempDir private Path folder;

    @Test
    void anAnnouncedLearner_takesItsId_andVotes_onceItIsPromoted() throws IOException {
        try (var cluster = MainstayCluster.start(1);
                var values = new KeyValues(cluster.endpoint(0))) {
            int port = Ports.freeBlock(4);
            values.put("before", "1");
            var channel = Channels.to(cluster.endpoint(0));
            var etcd = ClusterGrpc.newBlockingStub(channel);
            var announced =
                    etcd.memberAdd(
                                    MemberAddRequest.newBuilder()
                                            .addPeerURLs("http://127.0.0.1:" + (port + 2))
                                            .setIsLearner(true)
                                            .build())
                            .getMember();
            assertThat(members(etcd)).filteredOn(m -> m.getName().isEmpty()).hasSize(1);

            var node = join(port, cluster.endpoint(0));
            try {
                Await.until("it is a member", SOON, () -> names(etcd).contains("late"), this::text);
                var joined = members(etcd).stream().filter(m -> m.getName().equals("late"));
                assertThat(joined).extracting(Member::getID).containsExactly(announced.getID());
                assertThat(members(etcd)).hasSize(2).filteredOn(Member::getIsLearner).hasSize(1);
                var promotion = MemberPromoteRequest.newBuilder().setID(announced.getID()).build();
                assertThat(etcd.memberPromote(promotion).getMembersList())
                        .hasSize(2)
                        .noneMatch(Member::getIsLearner);
                // Two voters: neither can acknowledge anything alone.
                values.put("after", "2");
                try (var late = new KeyValues("127.0.0.1:" + (port + 1))) {
                    assertThat(late.get("after")).hasSize(1);
                }
            } finally {
                new NodeProcess(node.pid()).kill();
                Channels.close(channel);
            }
        }
    }

    private Process join(int port, String member) throws IOException {
        var config = folder.resolve("node.conf");
        Files.writeString(
                config, "node.name = late\nmemory.total = 1GiB\nlisten.sql_port = " + port + "\n");
        var program = Path.of(System.getProperty("mainstay.home"), "bin", "mainstay");
        return new ProcessBuilder(
                        program.toString(),
                        "server",
                        "--config",
                        config.toString(),
                        "--join",
                        member)
                .redirectErrorStream(true)
                .redirectOutput(folder.resolve("out").toFile())
                .start();
    }

    private String text() {
        try {
            return Files.readString(folder.resolve("out"));
        } catch (IOException e) {
            return e.toString();
        }
    }

    private static List<Member> members(ClusterGrpc.ClusterBlockingStub etcd) {
        return etcd.memberList(MemberListRequest.getDefaultInstance()).getMembersList();
    }

    private static List<String> names(ClusterGrpc.ClusterBlockingStub etcd) {
        return members(etcd).stream().map(Member::getName).toList();
    }
}
