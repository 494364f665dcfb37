package dev.mainstay.server.sql.remote;

import dev.mainstay.server.sql.remote.LinkProtocol.Op;
import dev.mainstay.server.sql.remote.LinkProtocol.ResponseCode;
import dev.mainstay.server.sql.remote.RemoteSessionService.Service;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.memory.Containment;
import dev.mainstay.sql.memory.SqlThreads;
import dev.mainstay.sql.txn.lock.LockOwner.LostException;
import dev.mainstay.statemachine.command.TxnId;
import dev.mainstay.statemachine.mvcc.ByteSink;
import dev.mainstay.statemachine.mvcc.ByteSource;
import dev.mainstay.statemachine.mvcc.Key;
import dev.mainstay.support.Deadline;
import dev.mainstay.support.ThreadOwner;
import dev.mainstay.support.Threads;
import io.grpc.Status;
import java.util.EnumSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The server side of another node's [LinkStream]. It handles the requests in order, so a released
/// lock is free for the next request. The event loop handles the usual requests itself, unless an
/// earlier one is still with the stream's thread. Requests that may wait run on threads of their
/// own.
final class RemoteNode {

    private static final Logger LOG = LoggerFactory.getLogger(RemoteNode.class);
    private static final byte[] END = {};

    /// Stands for a response that is sent later.
    static final byte[] DEFERRED = {};

    /// The requests that never wait, as long as the lock table is small.
    private static final Set<Op> PROMPT =
            EnumSet.of(
                    Op.READ_INDEX,
                    Op.OPEN,
                    Op.OPEN_WRITER,
                    Op.TAKE,
                    Op.TAKE_EARLY,
                    Op.OFFER,
                    Op.TAKE_BATCH,
                    Op.RELEASE_COMMITTED);

    private static final Set<Op> RELEASES = EnumSet.of(Op.RELEASE, Op.REDUCE, Op.RETURN);

    private static final CompletableFuture<?> READY = CompletableFuture.completedFuture(true);

    /// @param ready completes when the message may release a writer's locks
    private record Message(byte[] bytes, CompletableFuture<?> ready) {}

    private final long group;
    private final Service service;
    private final OutgoingMessages responses;
    private final Executor eventLoop;

    private final LinkedBlockingQueue<Message> messages = new LinkedBlockingQueue<>();

    /// The messages that the stream's thread has not finished.
    private final AtomicInteger unhandled = new AtomicInteger();

    /// Held by the event loop while it handles a request, and for good once the locks are revoked.
    private final Semaphore serving = new Semaphore(1);

    private final RemoteNodeLocks locks;

    private final RemoteNodeViews views;

    /// The streams that a new call may continue.
    private final Map<TxnId, RemoteNode> byLease;

    /// Null until the other node asks for a lease. Volatile: written by the event loop.
    private volatile @Nullable GrantedLease lease;

    /// Event loop only, like the next two.
    private IncomingCall call;

    private long attempt;
    private long received;

    RemoteNode(
            long group,
            Service service,
            RemoteNodeViews views,
            IncomingCall call,
            Map<TxnId, RemoteNode> byLease,
            Executor eventLoop) {
        this.group = group;
        this.service = service;
        locks = new RemoteNodeLocks(service, this::recall);
        this.views = views;
        this.call = call;
        this.byLease = byLease;
        this.eventLoop = eventLoop;

        responses = new OutgoingMessages(eventLoop);
        responses.attach(call::send);
        Threads.virtual("sql-remote-node").start(this::run);
    }

    /// Handles the stream's message with this number, unless an earlier call has delivered it.
    void receive(long number, byte[] message) {
        assert number <= received : "message " + number + " arrives before " + received;
        if (number < received) {
            return;
        }
        received++;
        var op = operation(message);
        // The next holder must see what the owner has committed. The wait begins now, so that
        // queued releases wait together, and not each for the entries of the last wait.
        var ready = RELEASES.contains(op) ? service.log().whenCaughtUp() : READY;
        if (!isPrompt(op) || !serving.tryAcquire()) {
            enqueue(new Message(message, ready));
            return;
        }
        try {
            read(new ByteSource(message));
        } catch (RuntimeException e) {
            refuse(e);
        } finally {
            serving.release();
        }
    }

    /// Returns null for a malformed message, which the stream's thread reports.
    private static @Nullable Op operation(byte[] message) {
        try {
            var in = new ByteSource(message);
            var _ = in.varint();
            return Op.of(in.int8());
        } catch (RuntimeException _) {
            return null;
        }
    }

    /// A renewal overtakes other requests, so that a slow request costs nobody a lease.
    private boolean isPrompt(@Nullable Op op) {
        return op == Op.LEASE
                || (unhandled.get() == 0 && PROMPT.contains(op) && service.locks().isPrompt());
    }

    private void enqueue(Message message) {
        unhandled.incrementAndGet();
        messages.add(message);
    }

    private void refuse(RuntimeException cause) {
        LOG.warn("another node asked for something that is not understood here", cause);
        end(Status.INVALID_ARGUMENT);
    }

    /// Continues the stream on another call. Returns false if it is too late for that call.
    boolean reconnect(IncomingCall next, Reconnect where) {
        var granted = lease;
        if (granted == null || granted.isOver() || where.attempt() <= attempt) {
            return false;
        }
        responses.acknowledge(where.firstResponse());
        if (where.firstRequest() > received || where.firstResponse() != responses.firstKept()) {
            return false;
        }
        call.end(Status.ABORTED);
        call = next;
        attempt = where.attempt();
        granted.setConnected(true);
        responses.attach(next::send);
        return true;
    }

    void disconnect(IncomingCall failed) {
        var granted = lease;
        if (granted == null || granted.isOver()) {
            end(Status.CANCELLED);
        } else if (failed.equals(call)) {
            granted.setConnected(false);
        }
    }

    /// Ends the stream of a node that has given up its locks.
    void complete() {
        var granted = lease;
        if (granted != null) {
            granted.takeBack();
        }
        end(Status.OK);
    }

    /// Ends the stream, and has its locks revoked. Any thread.
    void end(Status how) {
        enqueue(new Message(END, READY));
        eventLoop.execute(() -> call.end(how));
    }

    private void run() {
        try {
            for (var next = messages.take(); next.bytes.length > 0; next = messages.take()) {
                if (!next.ready.isDone() && isOfWriter(next.bytes)) {
                    var _ = ThreadOwner.await(next.ready);
                }
                read(new ByteSource(next.bytes));
                unhandled.decrementAndGet();
            }
        } catch (InterruptedException | ThreadOwner.Stopped _) {
            // This node stops, and must still close the views.
        } catch (RuntimeException e) {
            refuse(e);
        }
        serving.acquireUninterruptibly();
        views.closeAll();
        var granted = lease;
        if (granted == null) {
            locks.revoke(null, Deadline.now());
        } else {
            byLease.remove(granted.id);
            locks.revoke(granted.id, granted.end());
        }
    }

    /// An earlier message may make the owner a writer, so this is asked only when it is a release's
    /// turn.
    private boolean isOfWriter(byte[] release) {
        var in = new ByteSource(release);
        var _ = in.varint();
        return Op.of(in.int8()) == Op.RETURN || locks.isWriter(in.varint());
    }

    private byte[] renewLease(long number, ByteSource in) {
        var request = LeaseRenewal.read(in);
        var granted = Objects.requireNonNullElseGet(lease, () -> beginLease(request));
        granted.renew();
        responses.setKeeping(true);
        responses.acknowledge(request.received());
        long got = received;
        var replied =
                service.locks()
                        .confirmTerm(request.term())
                        .thenApply(leads -> new LeaseRenewal.Reply(leads, false, got))
                        .thenAccept(reply -> respond(number, reply::encode));
        granted.noteReply(replied);
        return DEFERRED;
    }

    private GrantedLease beginLease(LeaseRenewal first) {
        var granted = new GrantedLease(first.lease(), first.member(), service.log(), locks);
        lease = granted;
        var other = byLease.put(granted.id, this);
        assert other == null : "two streams have the lease " + granted.id;
        Threads.virtual("sql-lock-lease")
                .start(() ->
                        end(granted.awaitEnd() ? LinkProtocol.TOO_SLOW : Status.DEADLINE_EXCEEDED));
        return granted;
    }

    private void read(ByteSource in) {
        handle(in.varint(), Op.of(in.int8()), in);
    }

    private void handle(long number, Op op, ByteSource in) {
        switch (op) {
            case HELLO -> {
                if (in.int64() != group) {
                    throw new IllegalArgumentException("a node of another cluster");
                }
            }
            case SEQUENCE -> {
                service.commitAwaited().run();
                var question = in.raw(in.remaining());
                contained(number, () -> service.sequences().apply(question));
            }
            case PROGRESS -> {
                long flushed = in.int64();
                long applied = in.int64();
                later(number, () -> service.progress().await(flushed, applied).encode());
            }
            case VIEW -> later(number, () -> views.serve(in));
            case SESSIONS -> {
                var question = in.raw(in.remaining());
                contained(number, () -> service.sessions().apply(question));
            }
            case LEASE -> respond(number, () -> renewLease(number, in));
            case CACHE -> respond(number, () -> locks.grantToCache(in));
            case RETURN -> respond(number, () -> locks.takeBack(in));
            case TAKE_BATCH -> serve(number, locks.readBatch(in));
            case READ_INDEX -> sendReadIndex(number);
            case BLOCKERS -> respond(number, () -> blockers((int) in.int64()));
            case RECOVER -> later(number, () -> new byte[] {RecoveryRequests.answer(in, service)});
            case RECONNECT -> throw new IllegalArgumentException("the stream has begun already");
            case OPEN,
                    OPEN_WRITER,
                    RELEASE_COMMITTED,
                    TAKE,
                    TAKE_EARLY,
                    OFFER,
                    TAKE_FOLLOWING,
                    GUARD,
                    COMMIT_UNDER,
                    RECLAIM,
                    REDUCE,
                    DEADLOCK_TIMEOUT,
                    DETACH,
                    CANCEL,
                    RESUME,
                    RELEASE ->
                    respond(
                            number,
                            () ->
                                    locks.serve(
                                            op,
                                            in,
                                            work -> later(number, work),
                                            work -> respond(number, work)));
        }
    }

    private void serve(long number, RemoteLockBatch batch) {
        Supplier<byte[]> work =
                () -> {
                    batch.serve(reply -> respond(number, () -> reply));
                    return DEFERRED;
                };
        if (batch.mayBlock()) {
            contained(number, work);
        } else {
            respond(number, work);
        }
    }

    private void sendReadIndex(long number) {
        var log = service.log();
        service.commitAwaited().run();
        log.whenProven(
                false,
                isProven ->
                        respond(
                                number,
                                () ->
                                        new ByteSink(8)
                                                .int64(isProven ? log.index() : -1)
                                                .toByteArray()));
    }

    private void recall(Key table) {
        responses.add(head(0, ResponseCode.RECALL).raw(table.bytes()).toByteArray());
    }

    private byte[] blockers(int session) {
        var found = service.locks().blockers(session);
        var out = new ByteSink(16).varint(found.size());
        found.forEach(out::int64);
        return out.toByteArray();
    }

    private void later(long number, Supplier<byte[]> work) {
        Threads.virtual("sql-remote-request").start(() -> respond(number, work));
    }

    /// Like [#later], for a request that touches users' values or definitions.
    private void contained(long number, Supplier<byte[]> work) {
        Runnable request = () -> Containment.run(() -> respond(number, work));
        orFail(
                number,
                () -> SqlThreads.execute("sql-remote-request", () -> orFail(number, request)));
    }

    private void orFail(long number, Runnable step) {
        try {
            step.run();
        } catch (SqlException e) {
            fail(number, e);
        }
    }

    /// Runs a request and sends its response, unless the result is [#DEFERRED].
    private void respond(long number, Supplier<byte[]> work) {
        try {
            var result = work.get();
            if (result.length > 0 && number != 0) {
                responses.add(head(number, ResponseCode.DONE).raw(result).toByteArray());
            }
        } catch (LostException _) {
            responses.add(head(number, ResponseCode.LOST).toByteArray());
        } catch (SqlException e) {
            fail(number, e);
        }
    }

    private void fail(long number, SqlException error) {
        if (error.getCause() != null) {
            LOG.error("another node's request failed in a way that it should not", error);
        }
        responses.add(
                head(number, ResponseCode.FAILED)
                        .text(error.state().name())
                        .text(String.valueOf(error.getMessage()))
                        .text(Objects.requireNonNullElse(error.fields().detail(), ""))
                        .text(Objects.requireNonNullElse(error.fields().hint(), ""))
                        .toByteArray());
    }

    private static ByteSink head(long number, ResponseCode code) {
        return new ByteSink(32).varint(number).int8(code.letter);
    }
}
