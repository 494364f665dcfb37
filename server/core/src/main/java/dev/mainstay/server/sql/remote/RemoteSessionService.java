package dev.mainstay.server.sql.remote;

import dev.mainstay.sql.txn.owner.LeaderLocks;
import dev.mainstay.sql.txn.owner.LocalLockOwners;
import dev.mainstay.statemachine.command.TxnId;
import dev.mainstay.statemachine.mvcc.ReadView;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongPredicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// The gRPC service that serves the SQL sessions of other nodes, with one [RemoteNode] for each
/// stream. Runs on the event loop; work that may block runs on virtual threads.
public final class RemoteSessionService {

    /// What this node's SQL layer offers to other nodes.
    ///
    /// @param sequences handles sequence requests
    /// @param commitAwaited called when another node is waiting for this node's commits
    /// @param progress this member's progress
    /// @param sessions answers an encoded `MemberRequest`
    /// @param exported finds a snapshot that a local transaction has exported
    /// @param awaitLeader waits briefly for the leader of a term, and returns whether it is known
    public record Service(
            LocalLockOwners owners,
            UnaryOperator<byte[]> sequences,
            Runnable commitAwaited,
            LocalLog log,
            MemberProgress.Local progress,
            UnaryOperator<byte[]> sessions,
            Supplier<ReadView> views,
            Function<String, @Nullable ReadView> exported,
            LongPredicate awaitLeader) {
        LeaderLocks locks() {
            return owners.locks();
        }
    }

    /// What the locks of other nodes need of this node's log and its members. Only [#seemsDead]
    /// blocks.
    public interface LocalLog {
        /// Returns the newest revision applied here.
        long revision();

        /// Returns the index of the last entry applied here.
        long index();

        /// Passes true once this node has applied every commit that was acknowledged before this
        /// call, or false if it cannot prove that soon. Calls `done` on any thread.
        ///
        /// @param isStrict whether a majority must confirm it, even under a read lease
        void whenProven(boolean isStrict, Consumer<Boolean> done);

        /// Completes when this node has applied all that it now knows to be committed.
        CompletableFuture<?> whenCaughtUp();

        /// Runs an action, on any thread, once this node has applied a successful commit with this
        /// id. The action must not block, and may run twice. Returns how to end the wait.
        Runnable whenCommitted(TxnId id, Runnable action);

        /// Returns whether the member with this name, or its network, is clearly slower than a
        /// majority.
        boolean isSlow(String member);

        /// Returns whether all ports of a member refuse connections.
        boolean seemsDead(String member);
    }

    /// A thread that watches a lease may be probing a member, and a name lookup may hang.

    private final long group;

    private final Executor eventLoop;
    private final Set<RemoteNodeViews> views = ConcurrentHashMap.newKeySet();
    private final Map<TxnId, RemoteNode> byLease = new ConcurrentHashMap<>();

    /// Volatile: set once, when SQL has started.
    private volatile @Nullable Service service;

    public RemoteSessionService(long group, Executor eventLoop) {
        this.group = group;
        this.eventLoop = eventLoop;
    }

    public void open(Service service) {
        this.service = service;
    }

    /// Answers a request that this node sends to itself. The answer is empty before [#open].
    public byte[] answerLocally(byte[] request) {
        var present = service;
        return present == null ? new byte[0] : present.sessions().apply(request);
    }

    /// Closes old views that other nodes read here, since they keep this node's disk from freeing
    /// space. May block.
    public void closeViewsOlderThan(long ageNanos) {
        views.forEach(ofNode -> ofNode.closeOlderThan(ageNanos));
    }

    public ServerServiceDefinition definition() {
        return ServerServiceDefinition.builder(LinkProtocol.SERVICE)
                .addMethod(LinkProtocol.OPEN, ServerCalls.asyncBidiStreamingCall(this::accept))
                .build();
    }

    private StreamObserver<byte[]> accept(StreamObserver<byte[]> answers) {
        var stream = (ServerCallStreamObserver<byte[]>) answers;
        // Without a handler, a cancelled stream would throw at the next response.
        stream.setOnCancelHandler(() -> {});
        var call = new IncomingCall(stream, this::newStream, byLease);
        if (service == null) {
            call.end(Status.UNAVAILABLE.withDescription("starts"));
        }
        return call;
    }

    private RemoteNode newStream(IncomingCall call) {
        var present = Objects.requireNonNull(service);
        var opened = new RemoteNodeViews(present.views(), present.exported(), views::remove);
        views.add(opened);
        return new RemoteNode(group, present, opened, call, byLease, eventLoop);
    }
}
