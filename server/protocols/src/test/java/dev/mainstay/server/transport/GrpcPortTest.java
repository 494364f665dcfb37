package dev.mainstay.server.transport;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.server.condition.PortProbes;
import dev.mainstay.server.kv.json.JsonGateway;
import dev.mainstay.server.kv.watch.TestGateway;
import dev.mainstay.server.security.AccessControl;
import dev.mainstay.server.security.Authenticators;
import dev.mainstay.server.sql.grpc.SqlService;
import dev.mainstay.server.telemetry.Metrics;
import dev.mainstay.statemachine.feed.ChangeFeed;
import dev.mainstay.support.Await;
import dev.mainstay.support.Deadline;
import io.grpc.BindableService;
import io.grpc.ConnectivityState;
import io.grpc.Context;
import io.grpc.Status;
import io.grpc.Status.Code;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.protobuf.services.HealthStatusManager;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class GrpcPortTest {

    /// One request to a peer serves the reads of many clients.
    @Test
    void aCallToAPeer_goesOn_whenTheClientsCallThatStartedItIsOver() throws Exception {
        var threads = new NodeThreads();
        var server =
                NettyServerBuilder.forAddress(
                                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                        .addService(new HealthStatusManager().getHealthService())
                        .build()
                        .start();
        var channel =
                new GrpcPort(threads, 7, new Metrics().calls(), null)
                        .connect("127.0.0.1:" + server.getPort());
        try (var over = Context.current().withCancellation()) {
            over.cancel(Status.CANCELLED.asException());
            var question = HealthCheckRequest.getDefaultInstance();

            var answer = over.call(() -> HealthGrpc.newBlockingStub(channel).check(question));

            assertThat(answer.getStatus()).isEqualTo(ServingStatus.SERVING);
        } finally {
            channel.shutdownNow();
            server.shutdownNow();
            threads.close();
        }
    }

    @Test
    @Tag("long")
    @Tag("release")
    void aCallToASilentMember_fails_howeverOftenItsConnectionIsReplaced() throws Exception {
        var threads = new NodeThreads();
        var port = new GrpcPort(threads, 7, new Metrics().calls(), null);
        try (var silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            var channel = port.connect("127.0.0.1:" + silent.getLocalPort());
            var call =
                    HealthGrpc.newFutureStub(channel)
                            .check(HealthCheckRequest.getDefaultInstance());

            var deadline = Deadline.in(Duration.ofSeconds(40));
            while (!call.isDone() && deadline.sleep(Duration.ofSeconds(1))) {
                PortProbes.replaceConnection(channel);
            }
            boolean hasFailed = call.isDone();
            channel.shutdownNow();

            assertThat(hasFailed).isTrue();
        } finally {
            threads.close();
        }
    }

    /// etcd's clients take any other status for their own cancellation, and do not reconnect.
    @Test
    void callsThatRun_endAsUnavailable_whenTheNodeStops() throws Exception {
        var threads = new NodeThreads();
        var port = new GrpcPort(threads, 7, new Metrics().calls(), null);
        var silent = new Silent();
        var gateway = new TestGateway(new ChangeFeed(1));
        open(port, silent, gateway);
        var channel = port.connect("127.0.0.1:" + port.number());
        try {
            var question = HealthCheckRequest.getDefaultInstance();
            var stream = new End();
            var unary = new End();
            HealthGrpc.newStub(channel).watch(question, stream);
            HealthGrpc.newStub(channel).check(question, unary);
            silent.calls.acquire(2);

            port.drain(Deadline.now());
            port.close();

            assertThat(stream.status.get(60, TimeUnit.SECONDS)).isEqualTo(Code.UNAVAILABLE);
            assertThat(unary.status.get(60, TimeUnit.SECONDS)).isEqualTo(Code.UNAVAILABLE);
        } finally {
            channel.shutdownNow();
            gateway.close();
            threads.close();
        }
    }

    @Test
    void aCall_isAnswered_ifItsClientHadNotHeardYetThatTheNodeStops() throws Exception {
        var threads = new NodeThreads();
        var clientThreads = new NodeThreads();
        var port = new GrpcPort(threads, 7, new Metrics().calls(), null);
        var gateway = new TestGateway(new ChangeFeed(1));
        open(port, new HealthStatusManager().getHealthService(), gateway);
        var channel =
                new GrpcPort(clientThreads, 7, new Metrics().calls(), null)
                        .connect("127.0.0.1:" + port.number());
        try {
            Await.until("connected", () -> channel.getState(true) == ConnectivityState.READY);
            var stall = new Semaphore(0);
            clientThreads.eventLoop().execute(stall::acquireUninterruptibly);
            var answer =
                    HealthGrpc.newFutureStub(channel)
                            .check(HealthCheckRequest.getDefaultInstance());
            var stop =
                    new FutureTask<>(() -> {
                        port.drain(Deadline.in(Duration.ofMinutes(1)));
                        port.close();
                        return true;
                    });
            var stopping = Thread.ofPlatform().start(stop);
            Await.until(
                    "it waits",
                    () -> stop.isDone() || stopping.getState() == Thread.State.TIMED_WAITING);

            stall.release();

            assertThat(answer.get(60, TimeUnit.SECONDS).getStatus())
                    .isEqualTo(ServingStatus.SERVING);
            assertThat(stop.get(60, TimeUnit.SECONDS)).isTrue();
        } finally {
            channel.shutdownNow();
            gateway.close();
            threads.close();
            clientThreads.close();
        }
    }

    @Test
    void aClosedConnection_doesNotDelayAStop_althoughAFilterHasChangedIt() throws Exception {
        var threads = new NodeThreads();
        var port = new GrpcPort(threads, 7, new Metrics().calls(), null);
        var gateway = new TestGateway(new ChangeFeed(1));
        port.addFilter(SqlService.connectionFilter());
        open(port, new HealthStatusManager().getHealthService(), gateway);
        var channel = port.connect("127.0.0.1:" + port.number());
        try {
            var _ =
                    HealthGrpc.newBlockingStub(channel)
                            .check(HealthCheckRequest.getDefaultInstance());
            channel.shutdownNow();
            var deadline = Deadline.in(Duration.ofSeconds(30));

            port.drain(deadline);

            assertThat(deadline.hasPassed()).isFalse();
        } finally {
            port.close();
            gateway.close();
            threads.close();
        }
    }

    /// A client sends calls only over connections that are ready.
    @Test
    void aHeldConnection_isNotReady_andServesItsCallsOnceReleased() throws Exception {
        var threads = new NodeThreads();
        var port = new GrpcPort(threads, 7, new Metrics().calls(), null);
        var gateway = new TestGateway(new ChangeFeed(1));
        var isHolding = new AtomicBoolean(true);
        var checks = new Semaphore(0);
        port.holdConnectionsWhile(() -> {
            checks.release();
            return isHolding.get();
        });
        open(port, new HealthStatusManager().getHealthService(), gateway);
        var channel = port.connect("127.0.0.1:" + port.number());
        try {
            var answer =
                    HealthGrpc.newFutureStub(channel)
                            .check(HealthCheckRequest.getDefaultInstance());
            // Both ends share one event loop, which turns at least once between two checks.
            assertThat(checks.tryAcquire(20, 60, TimeUnit.SECONDS)).isTrue();
            assertThat(channel.getState(false)).isEqualTo(ConnectivityState.CONNECTING);
            assertThat(answer.isDone()).isFalse();

            isHolding.set(false);

            assertThat(answer.get(60, TimeUnit.SECONDS).getStatus())
                    .isEqualTo(ServingStatus.SERVING);
        } finally {
            channel.shutdownNow();
            port.close();
            gateway.close();
            threads.close();
        }
    }

    private static void open(GrpcPort port, BindableService service, TestGateway gateway)
            throws IOException {
        port.open(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                List.of(service.bindService()),
                List.of(),
                1 << 20,
                channel ->
                        new JsonGateway(
                                channel,
                                gateway,
                                () -> "",
                                1 << 20,
                                AccessControl.of(Authenticators.LOCAL)));
    }

    /// Answers nothing.
    private static final class Silent extends HealthGrpc.HealthImplBase {
        final Semaphore calls = new Semaphore(0);

        @Override
        public void check(HealthCheckRequest asked, StreamObserver<HealthCheckResponse> answer) {
            calls.release();
        }

        @Override
        public void watch(HealthCheckRequest asked, StreamObserver<HealthCheckResponse> answers) {
            calls.release();
        }
    }

    /// How a call ended.
    private static final class End implements StreamObserver<HealthCheckResponse> {
        final CompletableFuture<Code> status = new CompletableFuture<>();

        @Override
        public void onNext(HealthCheckResponse answer) {}

        @Override
        public void onError(Throwable failure) {
            status.complete(Status.fromThrowable(failure).getCode());
        }

        @Override
        public void onCompleted() {
            status.complete(Code.OK);
        }
    }
}
