package dev.mainstay.server.sql.remote;

import dev.mainstay.server.sql.remote.LinkProtocol.Op;
import dev.mainstay.server.sql.remote.LinkProtocol.ResponseCode;
import dev.mainstay.server.sql.remote.RemoteSessionService.Service;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.memory.Containment;
import dev.mainstay.sql.memory.SqlThreads;
import dev.mainstay.sql.txn.lock.LockOwner.LostException;
import dev.mainstay.statemachine.mvcc.ByteSink;
import dev.mainstay.statemachine.mvcc.ByteSource;
import dev.mainstay.statemachine.mvcc.Key;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.EnumSet;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The server side of another node's [LinkStream]. It handles the requests in order, so a released
/// lock is free for the next request. The event loop handles the usual requests itself, unless an
/// earlier one is still with the stream's thread. Requests that may wait run on threads of their
/// own.
final class RemoteNode implements StreamObserver<byte[]> {

    private static final Logger LOG = LoggerFactory.getLogger(RemoteNode.class);
    private static final byte[] END = {};

    /// Stands for a response that is sent later.
    static final byte[] DEFERRED = {};

    /// A node that is silent for this many seconds loses its locks. Seconds are counted one by one,
    /// so that a pause of this process counts as one second at most.
    private static final int LEASE_SECONDS = 5;

    /// The requests that never wait, as long as the lock table is small.
    private static final Set<Op> PROMPT =
            EnumSet.of(
                    Op.READ_INDEX,
                    Op.OPEN,
                    Op.OPEN_WRITER,
                    Op.TAKE_EXACT,
                    Op.TAKE_BATCH,
                    Op.RELEASE_COMMITTED);

    private final long group;
    private final Service service;
    private final ServerCallStreamObserver<byte[]> stream;
    private final OutgoingMessages responses;
    private final Executor eventLoop;
    private final LinkedBlockingQueue<byte[]> messages = new LinkedBlockingQueue<>();

    /// The messages that the stream's thread has not finished.
    private final AtomicInteger unhandled = new AtomicInteger();

    /// Held by the event loop while it handles a request, and for good once the locks are revoked.
    private final Semaphore serving = new Semaphore(1);

    /// Whether the event loop has handled a request since the stream's thread last looked.
    private final AtomicBoolean wasHeard = new AtomicBoolean();

    private final RemoteNodeLocks locks;

    private final RemoteNodeViews views;

    /// Event loop only.
    private boolean isOver;

    RemoteNode(
            long group,
            Service service,
            RemoteNodeViews views,
            ServerCallStreamObserver<byte[]> stream,
            Executor eventLoop) {
        this.group = group;
        this.service = service;
        locks = new RemoteNodeLocks(service, this::recall);
        this.views = views;
        this.stream = stream;
        this.eventLoop = eventLoop;
        this.responses =
                new OutgoingMessages(stream, () -> isOver || stream.isCancelled(), eventLoop);
        Thread.ofVirtual().name("sql-remote-node").start(this::run);
    }

    @Override
    public void onNext(byte[] message) {
        if (unhandled.get() > 0 || !isPrompt(message) || !serving.tryAcquire()) {
            enqueue(message);
            return;
        }
        try {
            wasHeard.set(true);
            read(new ByteSource(message));
        } catch (RuntimeException e) {
            refuse(e);
            enqueue(END);
        } finally {
            serving.release();
        }
    }

    private boolean isPrompt(byte[] message) {
        try {
            var in = new ByteSource(message);
            var _ = in.varint();
            return PROMPT.contains(Op.of(in.int8())) && service.locks().isPrompt();
        } catch (RuntimeException _) {
            // The stream's thread reports it.
            return false;
        }
    }

    private void enqueue(byte[] message) {
        unhandled.incrementAndGet();
        messages.add(message);
    }

    private void refuse(RuntimeException cause) {
        LOG.warn("another node asked for something that is not understood here", cause);
        eventLoop.execute(() -> end(Status.INVALID_ARGUMENT));
    }

    @Override
    public void onError(Throwable t) {
        enqueue(END);
    }

    @Override
    public void onCompleted() {
        enqueue(END);
        end(Status.OK);
    }

    private void end(Status how) {
        if (isOver || stream.isCancelled()) {
            return;
        }
        isOver = true;
        if (how.isOk()) {
            stream.onCompleted();
        } else {
            stream.onError(how.asRuntimeException());
        }
    }

    private void run() {
        try {
            for (var next = next(); next.length > 0; next = next()) {
                read(new ByteSource(next));
                unhandled.decrementAndGet();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (RuntimeException e) {
            refuse(e);
        }
        serving.acquireUninterruptibly();
        views.closeAll();
        locks.revoke();
    }

    private byte[] next() throws InterruptedException {
        for (int silent = 0; silent < LEASE_SECONDS || !locks.hasLease(); silent++) {
            var next = messages.poll(1, TimeUnit.SECONDS);
            if (next != null) {
                return next;
            }
            silent = wasHeard.getAndSet(false) ? -1 : silent;
        }
        LOG.warn(
                "another node has been silent for {} s: its sessions lose their locks",
                LEASE_SECONDS);
        eventLoop.execute(() -> end(Status.DEADLINE_EXCEEDED));
        return END;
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
            case LEASE -> respond(number, () -> locks.renewLease(in));
            case CACHE -> respond(number, () -> locks.grantToCache(in));
            case RETURN -> respond(number, () -> locks.takeBack(in));
            case TAKE_BATCH -> serve(number, locks.readBatch(in));
            case READ_INDEX -> sendReadIndex(number);
            case BLOCKERS -> respond(number, () -> blockers((int) in.int64()));
            case RECOVER -> {
                long term = in.int64();
                later(
                        number,
                        () -> {
                            service.recovery().accept(term);
                            return new byte[] {1};
                        });
            }
            case OPEN,
                    OPEN_WRITER,
                    RELEASE_COMMITTED,
                    TAKE,
                    TAKE_EXACT,
                    TAKE_FOLLOWING,
                    GUARD,
                    COMMIT_UNDER,
                    RECLAIM,
                    REDUCE,
                    HAND_OVER,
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
        Thread.ofVirtual().name("sql-remote-request").start(() -> respond(number, work));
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
