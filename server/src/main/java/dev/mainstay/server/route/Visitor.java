package dev.mainstay.server.route;

import dev.mainstay.server.route.LeaderDesk.Service;
import dev.mainstay.server.route.Wire.Fate;
import dev.mainstay.server.route.Wire.Op;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.txn.Holder.LostException;
import dev.mainstay.sql.txn.LockRequest;
import dev.mainstay.statemachine.command.TxnId;
import dev.mainstay.statemachine.mvcc.ByteSink;
import dev.mainstay.statemachine.mvcc.ByteSource;
import dev.mainstay.statemachine.mvcc.Key;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Another node, whose sessions hold locks here. Its messages are read in their order by a thread
/// of its own: what was given back is free for the next question. What may take long runs beside
/// it.
final class Visitor implements StreamObserver<byte[]> {

    private static final Logger LOG = LoggerFactory.getLogger(Visitor.class);
    private static final byte[] END = {};

    private final long group;
    private final Service service;
    private final ServerCallStreamObserver<byte[]> stream;
    private final Outgoing answers;
    private final Executor eventLoop;
    private final LinkedBlockingQueue<byte[]> messages = new LinkedBlockingQueue<>();

    /// By the numbers that the other node gives.
    private final Map<Long, VisitorPlace> places = new ConcurrentHashMap<>();

    private final VisitorViews views;

    /// Event loop.
    private boolean isOver;

    Visitor(
            long group,
            Service service,
            ServerCallStreamObserver<byte[]> stream,
            Executor eventLoop) {
        this.group = group;
        this.service = service;
        views = new VisitorViews(service.states(), service.exported());
        this.stream = stream;
        this.eventLoop = eventLoop;
        this.answers = new Outgoing(stream, () -> isOver || stream.isCancelled(), eventLoop);
        Thread.ofVirtual().name("sql-visitor").start(this::run);
    }

    @Override
    public void onNext(byte[] message) {
        messages.add(message);
    }

    @Override
    public void onError(Throwable t) {
        messages.add(END);
    }

    @Override
    public void onCompleted() {
        messages.add(END);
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
            for (var next = messages.take(); next.length > 0; next = messages.take()) {
                read(new ByteSource(next));
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (RuntimeException e) {
            LOG.warn("another node asked for something that is not understood here", e);
            eventLoop.execute(() -> end(Status.INVALID_ARGUMENT));
        }
        places.values().forEach(place -> Thread.startVirtualThread(place::abandon));
        views.abandon();
    }

    private interface Work {
        byte[] run();
    }

    private void read(ByteSource in) {
        long number = in.varint();
        var op = Op.of(in.int8());
        switch (op) {
            case HELLO -> {
                if (in.int64() != group) {
                    throw new IllegalArgumentException("a node of another cluster");
                }
            }
            case COUNT -> {
                service.commitAwaited().run();
                var question = in.raw(in.remaining());
                later(number, () -> service.counting().apply(question));
            }
            case REACH -> {
                long flushed = in.int64();
                long applied = in.int64();
                later(number, () -> service.progress().await(flushed, applied).encode());
            }
            case STATE -> later(number, () -> views.answer(in));
            case SESSIONS -> {
                var question = in.raw(in.remaining());
                later(number, () -> service.sessions().apply(question));
            }
            case TAKE, GUARD, COMMIT_UNDER, HAND_OVER, CANCEL, RESUME, RELEASE ->
                    lock(number, op, in);
        }
    }

    private void lock(long number, Op op, ByteSource in) {
        long name = in.varint();
        var place = places.computeIfAbsent(name, _ -> new VisitorPlace(service.locks()));
        switch (op) {
            case TAKE -> take(number, place, in);
            case GUARD -> {
                long id = in.int64();
                var descriptor = in.raw(in.remaining());
                later(
                        number,
                        () -> new ByteSink(8).int64(place.guard(id, descriptor)).toByteArray());
            }
            case COMMIT_UNDER -> {
                var id = new TxnId(in.int64(), in.int64());
                answer(
                        number,
                        () -> {
                            place.commitUnder(id);
                            return new byte[] {1};
                        });
            }
            case HAND_OVER -> {
                long heir = in.varint();
                place.handOver(
                        Key.wrap(in.raw(in.remaining())),
                        places.computeIfAbsent(heir, _ -> new VisitorPlace(service.locks())));
            }
            case CANCEL -> place.cancel();
            case RESUME -> place.resume();
            case RELEASE -> {
                places.remove(name);
                place.release();
            }
            case HELLO, COUNT, REACH, SESSIONS, STATE ->
                    throw new IllegalArgumentException("no lock: " + op);
        }
    }

    /// At once if it is free, so that this thread decides the order.
    private void take(long number, VisitorPlace place, ByteSource in) {
        service.commitAwaited().run();
        int mode = in.int8();
        boolean isTable = in.flag();
        boolean isWaiting = in.flag();
        long timeoutNanos = in.int64();
        var request = LockRequest.asked(Key.wrap(in.raw(in.remaining())), isTable, mode);
        answer(
                number,
                () -> {
                    if (!place.isHeldBack() && place.takeNow(request)) {
                        return taken(true);
                    }
                    later(number, () -> taken(place.take(request, isWaiting, timeoutNanos)));
                    return END;
                });
    }

    /// With the revision that contains what the last holder wrote.
    private byte[] taken(boolean isTaken) {
        return new ByteSink(9)
                .int8(isTaken ? 1 : 0)
                .int64(service.revision().getAsLong())
                .toByteArray();
    }

    private void later(long number, Work work) {
        Thread.ofVirtual().name("sql-visit").start(() -> answer(number, work));
    }

    /// An empty answer comes later.
    private void answer(long number, Work work) {
        try {
            var result = work.run();
            if (result.length > 0) {
                answers.add(head(number, Fate.DONE).raw(result).toByteArray());
            }
        } catch (LostException _) {
            answers.add(head(number, Fate.LOST).toByteArray());
        } catch (SqlException e) {
            answers.add(
                    head(number, Fate.FAILED)
                            .text(e.state().name())
                            .text(String.valueOf(e.getMessage()))
                            .text(Objects.requireNonNullElse(e.fields().detail(), ""))
                            .text(Objects.requireNonNullElse(e.fields().hint(), ""))
                            .toByteArray());
        }
    }

    private static ByteSink head(long number, Fate fate) {
        return new ByteSink(32).varint(number).int8(fate.letter);
    }
}
