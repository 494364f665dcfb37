package dev.mainstay.server;

import dev.mainstay.client.proto.SqlGrpc;
import dev.mainstay.client.proto.SqlRequest;
import dev.mainstay.client.proto.SqlResponse;
import io.grpc.Channel;
import io.grpc.Context;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;

/// Passes calls of `Sql.Session` on to a node, and breaks one at a chosen point.
final class SqlRelay implements AutoCloseable {

    enum Fault {
        NONE,
        /// The commit reaches the node only at [#deliverCommit].
        DELAY_COMMIT,
        LOSE_COMMIT_ANSWER,
        LOSE_SECOND_RESPONSE,
        /// Answers every call as release 0.4 does.
        OLD_RELEASE
    }

    final AtomicReference<Fault> fault = new AtomicReference<>(Fault.NONE);

    /// Whether further calls fail once the fault has happened. Volatile: set by the test.
    volatile boolean staysDown;

    private final CompletableFuture<Runnable> delayed = new CompletableFuture<>();
    private final CompletableFuture<SqlResponse> lateAnswer = new CompletableFuture<>();
    private final Server server;

    SqlRelay(Channel node) throws IOException {
        var service =
                new SqlGrpc.SqlImplBase() {
                    @Override
                    public StreamObserver<SqlRequest> session(StreamObserver<SqlResponse> client) {
                        return new Call(client).start(node);
                    }
                };
        var address = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
        server = NettyServerBuilder.forAddress(address).addService(service).build().start();
    }

    String address() {
        return "127.0.0.1:" + server.getPort();
    }

    SqlResponse deliverCommit() {
        delayed.join().run();
        return lateAnswer.join();
    }

    private record Observer<T>(Consumer<T> next, Runnable end) implements StreamObserver<T> {
        @Override
        public void onNext(T message) {
            next.accept(message);
        }

        @Override
        public void onError(Throwable error) {
            end.run();
        }

        @Override
        public void onCompleted() {
            end.run();
        }
    }

    private final class Call {
        private final StreamObserver<SqlResponse> client;
        private StreamObserver<SqlRequest> node = new Observer<>(_ -> {}, () -> {});
        private boolean isCommitting;
        private boolean isEnded;
        private int responses;

        Call(StreamObserver<SqlResponse> client) {
            this.client = client;
        }

        StreamObserver<SqlRequest> start(Channel channel) {
            if (fault.get() == Fault.OLD_RELEASE || (staysDown && fault.get() == Fault.NONE)) {
                end(staysDown ? Status.UNAVAILABLE : Status.UNIMPLEMENTED);
                return node;
            }
            var answers = new Observer<>(this::respond, () -> end(Status.UNAVAILABLE));
            Context.ROOT.run(() -> node = SqlGrpc.newStub(channel).session(answers));
            return new Observer<>(this::request, this::halfClose);
        }

        private synchronized void halfClose() {
            if (!isCommitting) {
                node.onCompleted();
            }
        }

        private synchronized void request(SqlRequest request) {
            isCommitting = request.getCommit();
            if (isCommitting && fault.compareAndSet(Fault.DELAY_COMMIT, Fault.NONE)) {
                delayed.complete(() -> node.onNext(request));
                end(Status.UNAVAILABLE);
            } else {
                node.onNext(request);
            }
        }

        private synchronized void respond(SqlResponse response) {
            if (isEnded) {
                lateAnswer.complete(response);
            } else if (isCommitting
                    ? fault.compareAndSet(Fault.LOSE_COMMIT_ANSWER, Fault.NONE)
                    : ++responses == 2
                            && fault.compareAndSet(Fault.LOSE_SECOND_RESPONSE, Fault.NONE)) {
                end(Status.UNAVAILABLE);
            } else {
                client.onNext(response);
            }
        }

        private synchronized void end(Status status) {
            if (!isEnded) {
                isEnded = true;
                client.onError(status.asException());
            }
        }
    }

    @Override
    public void close() {
        server.shutdownNow();
    }
}
