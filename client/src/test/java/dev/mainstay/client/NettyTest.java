package dev.mainstay.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.abort;

import dev.mainstay.client.proto.AuthGrpc;
import dev.mainstay.client.proto.AuthenticateRequest;
import dev.mainstay.client.proto.AuthenticateResponse;
import dev.mainstay.client.proto.CommitRequest;
import dev.mainstay.client.proto.CommitResponse;
import dev.mainstay.client.proto.ReadRequest;
import dev.mainstay.client.proto.ReadResponse;
import dev.mainstay.client.proto.ResponseHeader;
import dev.mainstay.client.proto.StoreGrpc;
import dev.mainstay.support.Await;
import dev.mainstay.support.FreePorts;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.grpc.StatusException;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// What only a real connection can show: whether a request was sent.
class NettyTest {

    /// `::1`
    private static final byte[] LOOPBACK_6 = {0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 1};

    private static final ResponseHeader HEADER = ResponseHeader.newBuilder().setRevision(5).build();

    private final AtomicInteger commits = new AtomicInteger();

    /// Answers reads, and commits only when told to.
    private final class Silent extends StoreGrpc.StoreImplBase {

        @Override
        public void read(ReadRequest request, StreamObserver<ReadResponse> to) {
            var answer = ReadResponse.newBuilder();
            answer.getRangeBuilder().setHeader(HEADER);
            to.onNext(answer.build());
            to.onCompleted();
        }

        @Override
        public void commit(CommitRequest request, StreamObserver<CommitResponse> to) {
            if (commits.incrementAndGet() > 1) {
                var answer = CommitResponse.newBuilder();
                answer.getTxnBuilder().setHeader(HEADER);
                to.onNext(answer.build());
                to.onCompleted();
            }
        }
    }

    private Server serve(int port) throws IOException {
        return NettyServerBuilder.forAddress(new InetSocketAddress("localhost", port))
                .directExecutor()
                .addService(new Silent())
                .addService(new FakeNode.Maintenance(() -> HEADER))
                .build()
                .start();
    }

    private static Database connect(int port, Duration timeout) {
        return Mainstay.builder("localhost:" + port).timeout(timeout).connect();
    }

    /// This address stands for 127.0.0.1, so a machine without IPv6 can run the test.
    @Test
    void anEndpoint_mayBeWrittenInTheNotationOfIpv6() throws IOException, InterruptedException {
        var server = serve(0);
        try (var database = Mainstay.connect("[::ffff:127.0.0.1]:" + server.getPort())) {
            assertThat(database.get("k").revision()).isEqualTo(5);
        } finally {
            server.shutdownNow();
        }
    }

    /// Belongs to the long form only because many containers have no IPv6.
    @Test
    @Tag("long")
    @Tag("kernel")
    void node_mayHaveAnIpv6Address() throws IOException, InterruptedException {
        Server server;
        try {
            server =
                    NettyServerBuilder.forAddress(
                                    new InetSocketAddress(InetAddress.getByAddress(LOOPBACK_6), 0))
                            .directExecutor()
                            .addService(new Silent())
                            .build()
                            .start();
        } catch (IOException e) {
            server = abort("this machine has no IPv6");
        }
        try (var database = Mainstay.connect("[::1]:" + server.getPort())) {
            assertThat(database.get("k").revision()).isEqualTo(5);
        }
        server.shutdownNow();
    }

    @Test
    void refusedConnection_meansThatNothingWasSent() throws IOException {
        int port = FreePorts.one();

        try (var database = connect(port, Duration.ofMillis(300))) {
            assertThatThrownBy(() -> database.put("k", "v"))
                    .isInstanceOfSatisfying(
                            UnavailableException.class,
                            e -> assertThat(e.isMaybeCommitted()).isFalse());
        }
    }

    @Test
    void connectionLostAfterSending_isAnUnknownOutcome() throws IOException {
        var server = serve(0);

        try (var database = connect(server.getPort(), Duration.ofSeconds(5))) {
            var put = database.putAsync("k", "v");
            Await.until("the put is sent", () -> commits.get() == 1);
            server.shutdownNow();

            assertThatThrownBy(() -> CallFuture.await(put))
                    .isInstanceOf(OutcomeUnknownException.class);
        }
    }

    @Test
    void restartedNode_isFoundAtOnce() throws IOException, InterruptedException {
        var first = serve(0);
        int port = first.getPort();

        try (var database = connect(port, Duration.ofSeconds(5))) {
            var put = database.putAsync("k", "v");
            Await.until("the put is sent", () -> commits.get() == 1);
            first.shutdownNow().awaitTermination();
            var second = serve(port);

            assertThat(CallFuture.await(put).revision()).isEqualTo(5);
            second.shutdownNow();
        }
    }

    /// Issues the tokens `1`, `2` and so on, and accepts only the newest.
    private static final class Door extends AuthGrpc.AuthImplBase implements ServerInterceptor {

        private final AtomicInteger signOns = new AtomicInteger();
        private volatile boolean isOpen = true;

        @Override
        public void authenticate(
                AuthenticateRequest request, StreamObserver<AuthenticateResponse> to) {
            if (isOpen) {
                to.onError(refusal(Status.FAILED_PRECONDITION, "authentication is not enabled"));
            } else if (request.getName().equals("al") && request.getPassword().equals("pw")) {
                var token = Integer.toString(signOns.incrementAndGet());
                to.onNext(AuthenticateResponse.newBuilder().setToken(token).build());
                to.onCompleted();
            } else {
                to.onError(refusal(Status.INVALID_ARGUMENT, "authentication failed, invalid"));
            }
        }

        private static StatusException refusal(Status status, String text) {
            return status.withDescription("etcdserver: " + text).asException();
        }

        @Override
        public <Q, A> ServerCall.Listener<Q> interceptCall(
                ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
            var token = headers.get(Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER));
            boolean isSigningOn =
                    call.getMethodDescriptor().getFullMethodName().endsWith("Authenticate");
            if (isOpen || isSigningOn || Integer.toString(signOns.get()).equals(token)) {
                return next.startCall(call, headers);
            }
            var why = token == null ? "user name is empty" : "invalid auth token";
            var status = token == null ? Status.INVALID_ARGUMENT : Status.UNAUTHENTICATED;
            call.close(status.withDescription("etcdserver: " + why), new Metadata());
            return new ServerCall.Listener<>() {};
        }
    }

    @Test
    void aUser_signsOnWhenAsked_andAnewWhenTheTokenEnds() throws IOException, InterruptedException {
        var door = new Door();
        var server =
                NettyServerBuilder.forAddress(new InetSocketAddress("localhost", 0))
                        .directExecutor()
                        .intercept(door)
                        .addService(door)
                        .addService(new Silent())
                        .build()
                        .start();
        var builder = Mainstay.builder("localhost:" + server.getPort());
        try (var database = builder.user("al", "pw").connect();
                var stranger = builder.user("al", "wrong").connect()) {
            assertThat(database.get("k").revision()).isEqualTo(5);
            door.isOpen = false;
            assertThat(database.get("k").revision()).isEqualTo(5);
            door.signOns.incrementAndGet();
            assertThat(database.get("k").revision()).isEqualTo(5);

            assertThatThrownBy(() -> stranger.get("k"))
                    .isInstanceOf(RefusedException.class)
                    .hasMessageContaining("authentication failed");
        } finally {
            server.shutdownNow();
        }
    }
}
