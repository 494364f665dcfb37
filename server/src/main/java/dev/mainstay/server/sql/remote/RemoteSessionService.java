package dev.mainstay.server.sql.remote;

import dev.mainstay.sql.txn.LeaderLocks;
import dev.mainstay.statemachine.mvcc.ReadView;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// Serves the sessions of other nodes while this one leads. Event loop; what may block runs on
/// virtual threads.
public final class RemoteSessionService {

    /// What SQL here does for others.
    ///
    /// @param counting answers questions about sequences
    /// @param commitAwaited told when somebody waits for what is committed here
    /// @param progress how far this member is
    /// @param revision the newest that this node shows
    /// @param sessions answers questions about them
    /// @param exported finds what a transaction here has exported under a name
    /// @param recovery reclaims the locks of this node from the leader of a term
    public record Service(
            LeaderLocks locks,
            UnaryOperator<byte[]> counting,
            Runnable commitAwaited,
            LongSupplier revision,
            MemberProgress.Local progress,
            UnaryOperator<byte[]> sessions,
            Supplier<ReadView> states,
            Function<String, @Nullable ReadView> exported,
            LongConsumer recovery) {}

    private final long group;
    private final Executor eventLoop;

    /// Volatile: set once, when SQL is there.
    private volatile @Nullable Service service;

    public RemoteSessionService(long group, Executor eventLoop) {
        this.group = group;
        this.eventLoop = eventLoop;
    }

    public void open(Service service) {
        this.service = service;
    }

    public ServerServiceDefinition definition() {
        return ServerServiceDefinition.builder(LinkProtocol.SERVICE)
                .addMethod(LinkProtocol.OPEN, ServerCalls.asyncBidiStreamingCall(this::accept))
                .build();
    }

    private StreamObserver<byte[]> accept(StreamObserver<byte[]> answers) {
        var stream = (ServerCallStreamObserver<byte[]>) answers;
        // Without a handler a stream that was cancelled would throw at the next answer.
        stream.setOnCancelHandler(() -> {});
        var present = service;
        if (present == null) {
            stream.onError(Status.UNAVAILABLE.withDescription("starts").asRuntimeException());
            return new Ended();
        }
        return new RemoteNode(group, present, stream, eventLoop);
    }

    private static final class Ended implements StreamObserver<byte[]> {

        @Override
        public void onNext(byte[] value) {
            // It was told already.
        }

        @Override
        public void onError(Throwable t) {
            // It was told already.
        }

        @Override
        public void onCompleted() {
            // It was told already.
        }
    }
}
