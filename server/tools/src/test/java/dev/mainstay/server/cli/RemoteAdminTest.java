package dev.mainstay.server.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.client.proto.AdminGrpc;
import dev.mainstay.client.proto.MembersRequest;
import dev.mainstay.client.proto.MembersResponse;
import dev.mainstay.server.cli.remote.ConnectionOptions;
import dev.mainstay.server.cli.remote.RemoteAdmin;
import dev.mainstay.server.cli.terminal.CommandFailure;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

class RemoteAdminTest {

    /// Answers every second request.
    private static final class Fickle extends AdminGrpc.AdminImplBase {

        private final AtomicInteger questions = new AtomicInteger();
        private final Status failure;

        Fickle(Status failure) {
            this.failure = failure;
        }

        @Override
        public void members(MembersRequest request, StreamObserver<MembersResponse> answer) {
            if (questions.incrementAndGet() % 2 == 1) {
                answer.onError(failure.asException());
            } else {
                answer.onNext(MembersResponse.newBuilder().setClusterId(7).build());
                answer.onCompleted();
            }
        }
    }

    @Test
    void aSignOnThatFails_namesTheNode() throws Exception {
        var server =
                NettyServerBuilder.forAddress(
                                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                        .build()
                        .start();
        var endpoint = "127.0.0.1:" + server.getPort();
        var access = CommandLine.populateCommand(new ConnectionOptions(), "--user", "app:secret");
        try {
            assertThatThrownBy(() -> new RemoteAdmin(endpoint, access).close())
                    .hasMessageStartingWith(endpoint);
        } finally {
            server.shutdownNow().awaitTermination();
        }
    }

    @Test
    void aNodeThatCancelsALateCall_isAskedAgain() throws Exception {
        var server =
                NettyServerBuilder.forAddress(
                                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                        .addService(new Fickle(Status.CANCELLED))
                        .build()
                        .start();
        try (var remote = new RemoteAdmin("127.0.0.1:" + server.getPort())) {
            assertThat(remote.group()).isEqualTo(7);
        } finally {
            server.shutdownNow().awaitTermination();
        }
    }

    @Test
    void aNodeThatHasAnswered_isAskedAgain_whenTheConnectionBreaks() throws Exception {
        var server =
                NettyServerBuilder.forAddress(
                                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                        .addService(new Fickle(Status.UNAVAILABLE))
                        .build()
                        .start();
        try (var remote = new RemoteAdmin("127.0.0.1:" + server.getPort())) {
            assertThatThrownBy(remote::group).isInstanceOf(CommandFailure.class);
            assertThat(remote.group()).isEqualTo(7);

            assertThat(remote.group()).isEqualTo(7);
        } finally {
            server.shutdownNow().awaitTermination();
        }
    }
}
