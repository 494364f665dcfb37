package dev.mainstay.client.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import dev.mainstay.client.proto.SqlGrpc;
import dev.mainstay.client.proto.SqlRequest;
import dev.mainstay.client.proto.SqlResponse;
import dev.mainstay.support.Await;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import java.net.InetSocketAddress;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class NettyTransportTest {

    private final CountDownLatch arrived = new CountDownLatch(1);
    private final CompletableFuture<Status> end = new CompletableFuture<>();

    private final class Silent extends SqlGrpc.SqlImplBase implements StreamObserver<SqlRequest> {

        @Override
        public StreamObserver<SqlRequest> session(StreamObserver<SqlResponse> to) {
            return this;
        }

        @Override
        public void onNext(SqlRequest request) {
            arrived.countDown();
        }

        @Override
        public void onError(Throwable failure) {}

        @Override
        public void onCompleted() {}
    }

    private final class EndListener extends ClientCall.Listener<SqlResponse> {

        @Override
        public void onClose(Status status, Metadata trailers) {
            end.complete(status);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"request", "send", "half-close", "cancel"})
    void aCall_mayBeUsed_afterAnotherThreadHasClosedTheClient(String operation) throws Exception {
        var server =
                NettyServerBuilder.forAddress(new InetSocketAddress("localhost", 0))
                        .addService(new Silent())
                        .build()
                        .start();
        try {
            var transport = new NettyTransport();
            var channel = transport.open("localhost:" + server.getPort());
            var call = channel.newCall(SqlGrpc.getSessionMethod(), CallOptions.DEFAULT);
            call.start(new EndListener(), new Metadata());
            call.sendMessage(SqlRequest.getDefaultInstance());
            assertThat(arrived.await(1, TimeUnit.MINUTES)).isTrue();
            channel.shutdownNow();
            transport.close();
            Await.until(() -> transport.eventLoop().isTerminated());

            assertThatCode(() -> use(call, operation)).doesNotThrowAnyException();
            assertThat(end.getNow(Status.OK).getCode()).isEqualTo(Status.Code.UNAVAILABLE);
        } finally {
            server.shutdownNow();
        }
    }

    private static void use(ClientCall<SqlRequest, SqlResponse> call, String operation) {
        switch (operation) {
            case "request" -> call.request(1);
            case "send" -> call.sendMessage(SqlRequest.getDefaultInstance());
            case "half-close" -> call.halfClose();
            default -> call.cancel("closed", null);
        }
    }
}
