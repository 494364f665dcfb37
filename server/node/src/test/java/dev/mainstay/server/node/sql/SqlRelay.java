package dev.mainstay.server.node.sql;

import dev.mainstay.client.proto.SqlGrpc;
import dev.mainstay.client.proto.SqlRequest;
import dev.mainstay.client.proto.SqlResponse;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.MetadataUtils;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;

/// Passes calls of `Sql.Session` on to a node, and breaks one at a chosen point.
final class SqlRelay implements AutoCloseable {

    enum Fault {
        NONE,
        /// The commit reaches the node only at [#deliverCommit].
        DELAY_COMMIT,
        LOSE_COMMIT_ANSWER,
        LOSE_SECOND_RESPONSE
    }

    private static final Metadata.Key<String> REPEATED =
            Metadata.Key.of("mainstay-repeated", Metadata.ASCII_STRING_MARSHALLER);

    final AtomicReference<Fault> fault = new AtomicReference<>(Fault.NONE);

    /// How many more messages pass, in either direction, before one is lost with its call.
    final AtomicInteger messagesLeft = new AtomicInteger(Integer.MAX_VALUE);

    /// Whether further calls fail once the fault has happened. Volatile: set by the test.
    volatile boolean staysDown;

    private final CompletableFuture<Runnable> delayed = new CompletableFuture<>();
    private final CompletableFuture<SqlResponse> lateAnswer = new CompletableFuture<>();
    private final Server server;

    SqlRelay(Channel node) throws IOException {
        var service =
                ServerServiceDefinition.builder(SqlGrpc.SERVICE_NAME)
                        .addMethod(
                                SqlGrpc.getSessionMethod(),
                                (call, headers) -> {
                                    var passed = new Metadata();
                                    passed.merge(headers, Set.of(REPEATED));
                                    var onward =
                                            ClientInterceptors.intercept(
                                                    node,
                                                    MetadataUtils.newAttachHeadersInterceptor(
                                                            passed));
                                    return ServerCalls
                                            .<SqlRequest, SqlResponse>asyncBidiStreamingCall(
                                                    client -> new Call(client).start(onward))
                                            .startCall(call, headers);
                                })
                        .build();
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
            if (staysDown && fault.get() == Fault.NONE) {
                end(Status.UNAVAILABLE);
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
            if (isLost()) {
                return;
            }
            isCommitting = request.getCommit();
            if (isCommitting && fault.compareAndSet(Fault.DELAY_COMMIT, Fault.NONE)) {
                delayed.complete(() -> node.onNext(request));
                end(Status.UNAVAILABLE);
            } else {
                node.onNext(request);
            }
        }

        private synchronized void respond(SqlResponse response) {
            if (!isEnded && isLost()) {
                return;
            }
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

        private boolean isLost() {
            if (messagesLeft.getAndDecrement() != 0) {
                return false;
            }
            node.onError(Status.CANCELLED.asException());
            end(Status.UNAVAILABLE);
            return true;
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
