package dev.mainstay.server.sql.remote;

import dev.mainstay.consensus.Member;
import dev.mainstay.server.sql.remote.LinkProtocol.Op;
import dev.mainstay.server.sql.remote.LinkProtocol.ResponseCode;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.error.StatementErrors;
import dev.mainstay.sql.txn.lock.LockOwner.LostException;
import dev.mainstay.sql.txn.lock.LockOwner.Tenure;
import dev.mainstay.statemachine.command.TxnId;
import dev.mainstay.statemachine.mvcc.ByteSink;
import dev.mainstay.statemachine.mvcc.ByteSource;
import dev.mainstay.statemachine.mvcc.Key;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.ClientResponseObserver;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The client side of one gRPC stream to another member: sends requests and matches the responses.
/// A broken stream stays broken.
final class LinkStream implements ClientResponseObserver<byte[], byte[]> {

    /// See [#retire].
    private static final long RETIREMENT_SECONDS = 2;

    /// See [#isLively]. The leader revokes a lease after 5 s of silence.
    private static final long LIVELY_NANOS = TimeUnit.SECONDS.toNanos(2);

    final LockCache cache = new LockCache(this);

    private final long group;
    private final long term;
    private final TxnId lease;
    private final Member leader;
    private final Executor eventLoop;
    private final Runnable onRequest;
    private final AtomicLong numbers = new AtomicLong();
    private final Map<Long, CompletableFuture<Response>> open = new ConcurrentHashMap<>();

    /// Set before other threads see the stream.
    private @Nullable OutgoingMessages requests;

    private @Nullable ClientCallStreamObserver<byte[]> call;

    /// Volatile: written by the event loop and by the thread that closes the stream.
    private volatile boolean isBroken;

    /// See [Tenure]. Volatile: written by the event loop.
    private volatile long confirmed = -1;

    /// When the last answered [#ping] was sent. Volatile: written by the event loop.
    private volatile long heardNanos = System.nanoTime();

    record Response(ResponseCode code, ByteSource in) {

        byte[] raw() {
            return in.raw(in.remaining());
        }
    }

    /// @param term in which the member leads; 0 for a stream that carries no locks
    /// @param onRequest runs for each request that expects a response, except for the lease
    LinkStream(long group, Member leader, long term, Executor eventLoop, Runnable onRequest) {
        this.onRequest = onRequest;
        this.term = term;
        var random = UUID.randomUUID();
        // Never 0 in the high half, which is reserved for the ids that nodes generate.
        lease = new TxnId(random.getMostSignificantBits() | 1, random.getLeastSignificantBits());
        this.group = group;
        this.leader = leader;
        this.eventLoop = eventLoop;
    }

    void open(Channel channel) {
        ClientCalls.asyncBidiStreamingCall(
                channel.newCall(LinkProtocol.OPEN, CallOptions.DEFAULT), this);
        sendOneWay(Op.HELLO, out -> out.int64(group));
    }

    @Override
    public void beforeStart(ClientCallStreamObserver<byte[]> started) {
        call = started;
        requests = new OutgoingMessages(started, this::isBroken, eventLoop);
    }

    boolean isTo(Member member) {
        return leader.id().equals(member.id()) && leader.grpcAddress().equals(member.grpcAddress());
    }

    long term() {
        return term;
    }

    Tenure tenure() {
        return new Tenure(term, lease, confirmed);
    }

    /// @param revision a revision that this node has applied
    /// @param isFirst whether this is the stream's first request, so that the lease cannot have
    ///   expired yet
    void renewLease(long revision, boolean isFirst) {
        if (isFirst) {
            confirmed = revision;
        }
        var _ =
                ping(Op.LEASE, out -> out.int64(lease.high()).int64(lease.low()))
                        .thenRun(() -> confirmed = revision);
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
        if (requests != null && !isBroken) {
            requests.add(message.toByteArray());
        }
    }

    /// Sends a request, and waits for the response until the stream breaks.
    Response call(Op op, Consumer<ByteSink> content) {
        return call(op, content, 0);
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
        try {
            return checked(awaited.get());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw StatementErrors.terminated();
        } catch (ExecutionException e) {
            throw new LostException();
        }
    }

    /// Like [#await(CompletableFuture)], but returns null if no response comes in time.
    static @Nullable Response await(CompletableFuture<Response> awaited, long millis) {
        try {
            return checked(awaited.get(millis, TimeUnit.MILLISECONDS));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw StatementErrors.terminated();
        } catch (ExecutionException e) {
            throw new LostException();
        } catch (TimeoutException _) {
            return null;
        }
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

    @Override
    public void onNext(byte[] message) {
        var in = new ByteSource(message);
        var awaited = open.remove(in.varint());
        var code = ResponseCode.of(in.int8());
        if (code == ResponseCode.RECALL) {
            cache.giveBack(Key.wrap(in.raw(in.remaining())));
        } else if (awaited != null) {
            awaited.complete(new Response(code, in));
        }
    }

    @Override
    public void onError(Throwable t) {
        markBroken();
    }

    @Override
    public void onCompleted() {
        markBroken();
    }

    private void markBroken() {
        isBroken = true;
        open.values().forEach(awaited -> awaited.completeExceptionally(new LostException()));
    }

    /// Stops using the stream after a change of leader, and closes it later. The former leader may
    /// not know of the change yet, and would revoke the lease if the stream ended at once; the
    /// locks could then not be reclaimed. Any thread.
    void retire() {
        markBroken();
        CompletableFuture.delayedExecutor(RETIREMENT_SECONDS, TimeUnit.SECONDS)
                .execute(this::close);
    }

    /// Closes the stream at once. Any thread.
    void close() {
        markBroken();
        try {
            eventLoop.execute(() -> {
                if (call != null) {
                    call.cancel("another member leads", null);
                }
            });
        } catch (RejectedExecutionException _) {
            // The node has stopped since the stream was retired, and its channels are closed.
        }
    }
}
