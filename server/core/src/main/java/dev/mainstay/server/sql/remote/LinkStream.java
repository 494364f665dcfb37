package dev.mainstay.server.sql.remote;

import dev.mainstay.consensus.Member;
import dev.mainstay.server.sql.remote.LeaderLink.NodeStatus;
import dev.mainstay.server.sql.remote.LinkProtocol.Op;
import dev.mainstay.server.sql.remote.LinkProtocol.ResponseCode;
import dev.mainstay.sql.error.ClusterWait;
import dev.mainstay.sql.error.Interrupts;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.error.StatementErrors;
import dev.mainstay.sql.error.WaitEvent;
import dev.mainstay.sql.txn.lock.LockLease;
import dev.mainstay.sql.txn.lock.LockOwner.LostException;
import dev.mainstay.sql.txn.lock.LockOwner.Tenure;
import dev.mainstay.statemachine.mvcc.ByteSink;
import dev.mainstay.statemachine.mvcc.ByteSource;
import dev.mainstay.statemachine.mvcc.Key;
import dev.mainstay.support.Deadline;
import io.grpc.Channel;
import io.grpc.Status;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The client side of one stream to another member: sends requests and matches the responses. A
/// broken stream stays broken.
final class LinkStream {

    /// See [#awaitCleanup].
    private static final Duration CLEANUP = Duration.ofSeconds(2);

    /// See [#isLively]. After this silence the leader may revoke the lease.
    private static final long LIVELY_NANOS = TimeUnit.SECONDS.toNanos(2);

    final LockCache cache = new LockCache(this);
    final RowOffers offers = new RowOffers(this);

    private final long term;
    private final Member leader;
    private final Runnable onRequest;
    private final AtomicLong numbers = new AtomicLong();
    private final Map<Long, CompletableFuture<Response>> open = new ConcurrentHashMap<>();

    private final OutgoingCall call;

    /// Set before other threads see the stream, like the next field.
    private @Nullable HeldLease lease;

    private Runnable onTooSlow = () -> {};

    /// Volatile: written by the event loop and by the thread that closes the stream.
    private volatile boolean isBroken;

    /// When the last answered [#ping] was sent. Volatile: written by the event loop.
    private volatile long heardNanos = System.nanoTime();

    record Response(ResponseCode code, ByteSource in) {

        byte[] raw() {
            return in.raw(in.remaining());
        }
    }

    /// @param term in which the member leads; 0 for a stream that carries no locks
    /// @param onRequest runs for each request that expects a response, except for the lease
    LinkStream(Member leader, long term, Channel channel, Executor eventLoop, Runnable onRequest) {
        this.onRequest = onRequest;
        this.term = term;
        this.leader = leader;
        call = new OutgoingCall(channel, eventLoop, this::receive, this::noteEnd);
    }

    /// Opens a stream that carries no locks.
    void open(long group) {
        call.open(false);
        sendOneWay(Op.HELLO, out -> out.int64(group));
    }

    /// Opens a stream to the leader.
    ///
    /// @param onTooSlow runs if the leader revokes the lease because this node is slow
    void openWithLease(long group, NodeStatus now, Runnable onTooSlow) {
        this.onTooSlow = onTooSlow;
        lease = new HeldLease(this, call, now);
        call.open(true);
        sendOneWay(Op.HELLO, out -> out.int64(group));
        lease.beginInterval(now);
    }

    HeldLease lease() {
        return Objects.requireNonNull(lease);
    }

    /// Continues the stream on a new connection, if the last one has failed.
    void keepConnected() {
        if (!call.isConnected()) {
            call.reconnect(false);
        }
    }

    boolean isTo(Member member) {
        return leader.id().equals(member.id()) && leader.grpcAddress().equals(member.grpcAddress());
    }

    long term() {
        return term;
    }

    Tenure tenure() {
        return new Tenure(term, lease().id, lease().confirmed());
    }

    /// Sends a request whose response counts for [#isLively].
    CompletableFuture<Response> ping(Op op, Consumer<ByteSink> content) {
        long sent = System.nanoTime();
        return callAsync(op, content, 0)
                .thenApply(response -> {
                    heardNanos = sent;
                    return response;
                });
    }

    /// Returns whether the leader has heard from this node lately. This is only a hint.
    boolean isLively() {
        return System.nanoTime() - heardNanos < LIVELY_NANOS;
    }

    boolean isBroken() {
        return isBroken;
    }

    long newNumber() {
        return numbers.incrementAndGet();
    }

    /// Sends a request that has no response.
    void sendOneWay(Op op, Consumer<ByteSink> content) {
        send(0, op, content);
    }

    private void send(long number, Op op, Consumer<ByteSink> content) {
        var message = new ByteSink(64).varint(number).int8(op.letter);
        content.accept(message);
        if (!isBroken) {
            call.send(message.toByteArray());
        }
    }

    /// Sends a request, and waits for the response while the other node lives.
    Response call(Op op, Consumer<ByteSink> content) {
        var answer = callAsync(op, content, 0);
        return lease == null ? await(answer) : awaitLeader(answer);
    }

    /// @param millis the timeout; 0 waits until the stream breaks
    Response call(Op op, Consumer<ByteSink> content, long millis) {
        return await(callAsync(op, content, millis));
    }

    /// Sends a request without waiting. Pass the result to [#await].
    CompletableFuture<Response> callAsync(Op op, Consumer<ByteSink> content, long millis) {
        long number = newNumber();
        var awaited = new CompletableFuture<Response>();
        open.put(number, awaited);
        if (millis > 0) {
            var _ =
                    awaited.orTimeout(millis, TimeUnit.MILLISECONDS)
                            .whenComplete((_, _) -> open.remove(number));
        }
        if (op != Op.LEASE) {
            onRequest.run();
        }
        send(number, op, content);
        if (isBroken) {
            open.remove(number);
            awaited.completeExceptionally(new LostException());
        }
        return awaited;
    }

    static Response await(CompletableFuture<Response> awaited) {
        var _ = ClusterWait.withoutDeadline(WaitEvent.MEMBER_REPLY).untilDone(awaited);
        return result(awaited);
    }

    /// Waits for the leader's response. Returns null if none comes in time.
    static @Nullable Response await(CompletableFuture<Response> awaited, long millis) {
        var wait = ClusterWait.of(WaitEvent.LEADER_REPLY, Duration.ofMillis(millis));
        return wait.untilDone(awaited) ? result(awaited) : null;
    }

    /// Waits for as long as the leader renews the lease, and otherwise fails with 57P03.
    Response awaitLeader(CompletableFuture<Response> awaited) {
        var _ = ClusterWait.withoutDeadline(WaitEvent.LEADER_REPLY).untilDone(awaited);
        if (awaited.isCompletedExceptionally() && lease().isLeaderDead()) {
            throw StatementErrors.noLeader().withDetail("The leader does not answer this node.");
        }
        return result(awaited);
    }

    /// Waits a limited time for a release or a cancellation, which no interrupt may skip. A silent
    /// leader gets the message later, or frees all locks of this stream.
    void awaitCleanup(CompletableFuture<?> done) {
        Interrupts.hold(() -> {
            var end = Deadline.in(CLEANUP);
            try {
                while (!done.isDone() && !end.hasPassed() && !lease().isLeaderSilent()) {
                    var _ =
                            ClusterWait.of(WaitEvent.LEADER_REPLY, LockLease.RENEWAL)
                                    .untilDone(done);
                }
            } catch (SqlException _) {
                // The thread was interrupted, and its session ends.
            }
        });
    }

    private static Response result(CompletableFuture<Response> done) {
        if (done.isCompletedExceptionally()) {
            throw new LostException();
        }
        return checked(done.resultNow());
    }

    /// Stops expecting the response to a request.
    @SuppressWarnings("ReferenceEquality") // a future is equal only to itself
    void forget(CompletableFuture<Response> awaited) {
        open.values().removeIf(one -> one == awaited);
    }

    private static Response checked(Response answer) {
        return switch (answer.code) {
            case DONE -> answer;
            case LOST, RECALL -> throw new LostException();
            case FAILED -> throw failure(answer.in);
        };
    }

    private static SqlException failure(ByteSource in) {
        var error = new SqlException(SqlState.valueOf(in.text()), in.text());
        var detail = in.text();
        var hint = in.text();
        var detailed = detail.isEmpty() ? error : error.withDetail(detail);
        return hint.isEmpty() ? detailed : detailed.withHint(hint);
    }

    private void receive(byte[] message) {
        var in = new ByteSource(message);
        var awaited = open.remove(in.varint());
        var code = ResponseCode.of(in.int8());
        if (code == ResponseCode.RECALL) {
            cache.giveBack(Key.wrap(in.raw(in.remaining())));
        } else if (awaited != null) {
            awaited.complete(new Response(code, in));
        }
    }

    /// Notes that the other node has ended the stream.
    void noteEnd(Status how) {
        if (how.getCode() == LinkProtocol.TOO_SLOW.getCode()) {
            onTooSlow.run();
        }
        markBroken();
    }

    private void markBroken() {
        isBroken = true;
        open.values().forEach(awaited -> awaited.completeExceptionally(new LostException()));
    }

    /// Closes the stream, but keeps the locks, so that a later leader can take them over. Any
    /// thread.
    void retire() {
        markBroken();
        call.close(false);
    }

    /// Closes the stream, and gives up all locks. Any thread.
    void close() {
        if (lease != null) {
            lease.lease.giveUp();
        }
        markBroken();
        call.close(true);
    }
}
