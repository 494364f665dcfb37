package dev.mainstay.server.follow;

import dev.mainstay.server.gateway.FormatGate;
import dev.mainstay.server.gateway.GroupGateway;
import dev.mainstay.server.group.AppliedIndex;
import dev.mainstay.support.Threads;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;

/// The gRPC service by which any node serves its committed entries. Runs on the event loop, and
/// leaves all reading to other threads.
public final class EntryService {

    private static final Status FOREIGN =
            Status.FAILED_PRECONDITION.withDescription("this node belongs to another cluster");

    /// Each stream has a thread and a few megabytes of buffers.
    private static final int STREAMS_MAX = 64;

    private final EntrySender.Host host;
    private final Semaphore streams = new Semaphore(STREAMS_MAX);

    /// @param standbys receives the gRPC addresses of a standby cluster that follows this node,
    ///   about once a second. It must not block for long
    public EntryService(
            LocalSource source,
            GroupGateway gateway,
            AppliedIndex applied,
            Consumer<List<String>> standbys) {
        host = new EntrySender.Host(source, gateway, applied, standbys);
    }

    public ServerServiceDefinition definition() {
        return ServerServiceDefinition.builder(FollowProtocol.SERVICE)
                .addMethod(FollowProtocol.PROBE, ServerCalls.asyncUnaryCall(this::probe))
                .addMethod(FollowProtocol.PULL, ServerCalls.asyncBidiStreamingCall(Requests::new))
                .build();
    }

    private void probe(byte[] message, StreamObserver<byte[]> answer) {
        // Without a handler, an answer to a call that was cancelled would throw.
        ((ServerCallStreamObserver<byte[]>) answer).setOnCancelHandler(() -> {});
        Threads.virtual("probe").start(() -> answer(message, answer));
    }

    private void answer(byte[] message, StreamObserver<byte[]> answer) {
        try {
            var request = FollowProtocol.decode(message, Probe.Request::read);
            if (request.cluster() != 0 && request.cluster() != host.gateway().clusterId()) {
                answer.onError(FOREIGN.asRuntimeException());
                return;
            }
            answer.onNext(host.source().probe(request).encode());
            answer.onCompleted();
        } catch (IOException | IllegalStateException e) {
            // The log or the store is closed.
            answer.onError(Status.UNAVAILABLE.withDescription(e.getMessage()).asRuntimeException());
        }
    }

    /// The requests of one stream. The first request starts the sender.
    private final class Requests implements StreamObserver<byte[]> {

        private final ServerCallStreamObserver<byte[]> batches;
        private final EntrySender sender;
        private boolean isStarted;
        private boolean isRefused;

        Requests(StreamObserver<byte[]> answers) {
            batches = (ServerCallStreamObserver<byte[]>) answers;
            sender = new EntrySender(host, batches);
            batches.setOnReadyHandler(sender::wake);
            batches.setOnCancelHandler(sender::stop);
        }

        @Override
        public void onNext(byte[] message) {
            try {
                var request = FollowProtocol.decode(message, PullRequest::read);
                sender.report(request);
                if (!isStarted && !isRefused) {
                    start(request);
                }
            } catch (IOException e) {
                refuse(Status.INVALID_ARGUMENT.withDescription(e.getMessage()));
            }
        }

        private void start(PullRequest first) {
            if (first.cluster() != host.gateway().clusterId()) {
                refuse(FOREIGN);
            } else if (first.format() < FormatGate.OLDEST_FORMAT) {
                refuse(
                        Status.FAILED_PRECONDITION.withDescription(
                                "this build is too old for its upstream, install a newer one"));
            } else if (!streams.tryAcquire()) {
                refuse(Status.RESOURCE_EXHAUSTED.withDescription("too many nodes follow this one"));
            } else {
                isStarted = true;
                sender.start(first, streams::release);
            }
        }

        private void refuse(Status why) {
            sender.stop();
            if (!isStarted && !isRefused) {
                isRefused = true;
                batches.onError(why.asRuntimeException());
            }
        }

        @Override
        public void onError(Throwable t) {
            sender.stop();
        }

        @Override
        public void onCompleted() {
            refuse(Status.CANCELLED);
        }
    }
}
