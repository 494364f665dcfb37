package dev.mainstay.server.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.client.proto.AdminGrpc;
import dev.mainstay.client.proto.ClusterGrpc;
import dev.mainstay.client.proto.Member;
import dev.mainstay.client.proto.MemberListRequest;
import dev.mainstay.client.proto.MemberListResponse;
import dev.mainstay.client.proto.MemberStatus;
import dev.mainstay.client.proto.MembersRequest;
import dev.mainstay.client.proto.MembersResponse;
import dev.mainstay.consensus.MemberId;
import dev.mainstay.server.cli.remote.RemoteAdmin;
import dev.mainstay.server.cli.start.ServerCommand;
import dev.mainstay.server.cli.terminal.CommandFailure;
import dev.mainstay.server.config.ConfigLoader;
import dev.mainstay.server.config.NodeConfig;
import dev.mainstay.server.follow.MemberProbes;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Which member a joining node becomes.
class JoiningTest {

    private static final Member VOTER = member(0x11, "n1", "http://127.0.0.1:7402");

    @TempDir private Path folder;
    private final Cluster cluster = new Cluster();
    private Server server;
    private NodeConfig config;

    /// A fake node that lists the members only for a linearizable request.
    private static final class Cluster extends ClusterGrpc.ClusterImplBase {

        private volatile List<Member> members = List.of(VOTER);
        private final AtomicInteger leaderlessAnswers = new AtomicInteger();

        @Override
        public void memberList(MemberListRequest request, StreamObserver<MemberListResponse> list) {
            if (!request.getLinearizable()) {
                list.onNext(MemberListResponse.getDefaultInstance());
                list.onCompleted();
            } else if (leaderlessAnswers.getAndDecrement() > 0) {
                list.onError(Status.UNAVAILABLE.asRuntimeException());
            } else {
                list.onNext(MemberListResponse.newBuilder().addAllMembers(members).build());
                list.onCompleted();
            }
        }
    }

    private static Member member(long id, String name, String... peerUrls) {
        return Member.newBuilder()
                .setID(id)
                .setName(name)
                .addAllPeerURLs(List.of(peerUrls))
                .build();
    }

    private final AtomicLong clusterId = new AtomicLong(7);
    private final AdminGrpc.AdminImplBase admin =
            new AdminGrpc.AdminImplBase() {
                @Override
                public void members(MembersRequest request, StreamObserver<MembersResponse> to) {
                    to.onNext(
                            MembersResponse.newBuilder()
                                    .setClusterId(clusterId.get())
                                    .addMembers(MemberStatus.newBuilder().setId(VOTER.getID()))
                                    .build());
                    to.onCompleted();
                }
            };

    @BeforeEach
    void start() throws Exception {
        var file = folder.resolve("n4.conf");
        Files.writeString(
                file,
                """
                node.name = n4
                node.directory = data
                listen.sql_port = 17430
                advertise.host = n4.example
                """);
        config = ConfigLoader.load(file);
        server =
                NettyServerBuilder.forAddress(
                                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                        .addService(cluster)
                        .addService(admin)
                        .addService(MemberProbes.service(7, new MemberId("n1", VOTER.getID())))
                        .build()
                        .start();
    }

    @AfterEach
    void stop() {
        server.shutdownNow();
    }

    private MemberId joining() throws Exception {
        try (var remote = new RemoteAdmin("127.0.0.1:" + server.getPort())) {
            return ServerCommand.joining(config, remote);
        }
    }

    @Test
    void aNodeWhosePeerUrlWasAnnounced_takesTheAnnouncedId() throws Exception {
        cluster.members =
                List.of(
                        VOTER,
                        member(0x77, "", "http://n5.example:17442"),
                        member(0x88, "", "http://other:1", "http://n4.example:17432"));

        assertThat(joining()).isEqualTo(new MemberId("n4", 0x88));
    }

    @Test
    void aNodeThatWasNotAnnounced_isANewMember() throws Exception {
        cluster.members = List.of(VOTER, member(0x99, "n4", "http://n4.example:17432"));

        var self = joining();

        assertThat(self.name()).isEqualTo("n4");
        assertThat(self.number()).isNotIn(0L, 0x11L, 0x99L);
    }

    @Test
    void aNode_waitsForALeader_thatKnowsWhatWasAnnounced() throws Exception {
        cluster.leaderlessAnswers.set(1);
        cluster.members = List.of(VOTER, member(0x88, "", "http://n4.example:17432"));

        assertThat(joining().number()).isEqualTo(0x88);
    }

    @Test
    void aNodeThatAPromotionHasGivenAnotherId_countsAsAdded() throws Exception {
        Files.createDirectories(config.directory());
        Files.writeString(
                config.directory().resolve("identity"),
                "member n1.0000000000000011\ngroup 0000000000000007\ndisk 0000000000000001\n");
        var address = "127.0.0.1:" + server.getPort();
        var asStandby =
                new dev.mainstay.consensus.Member(
                        new MemberId("n1", 0x88), address, address, address, address);
        var refusal = new CommandFailure("the address is that of another member");

        assertThatCode(() -> ServerCommand.awaitAdded(config, asStandby, refusal))
                .doesNotThrowAnyException();
    }

    @Test
    void dataOfAnotherCluster_doesNotJoin() throws Exception {
        Files.createDirectories(config.directory());
        Files.writeString(
                config.directory().resolve("identity"),
                "member n4.0000000000000088\ngroup 0000000000000008\ndisk 0000000000000001\n");
        try (var remote = new RemoteAdmin("127.0.0.1:" + server.getPort())) {
            assertThatThrownBy(() -> ServerCommand.requireSameGroup(config, remote))
                    .hasMessageContaining("belongs to another cluster");
            clusterId.set(8);
            ServerCommand.requireSameGroup(config, remote);
        }
    }

    @Test
    void aNodeThatOthersWouldLookForOnTheirOwnHosts_doesNotJoin() throws Exception {
        var file = folder.resolve("n5.conf");
        Files.writeString(
                file, "node.name = n5\nnode.directory = data5\nlisten.sql_port = 17450\n");
        var local = ConfigLoader.load(file);
        try (var far = new RemoteAdmin("n1.example:7401");
                var near = new RemoteAdmin("127.0.0.1:7401")) {
            assertThatThrownBy(() -> ServerCommand.requireReachable(local, far))
                    .hasMessageContaining("set advertise.host");
            ServerCommand.requireReachable(local, near);
            ServerCommand.requireReachable(config, far);
        }
    }
}
