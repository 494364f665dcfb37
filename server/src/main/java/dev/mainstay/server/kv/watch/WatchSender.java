package dev.mainstay.server.kv.watch;

import dev.mainstay.client.proto.WatchResponse;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import java.util.ArrayDeque;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Sends one stream's outbox as fast as its client reads, and no faster. All sending runs on the
/// event loop; what is asked for by other threads is passed on to it.
final class WatchSender {

    private static final Logger LOG = LoggerFactory.getLogger(WatchSender.class);

    private final ServerCallStreamObserver<WatchResponse> wire;
    private final Runnable hangUp;
    private final TransportBudget room;
    private final Outbox outbox;
    private final WatchResponses builder;
    private final long fragmentBytes;
    private final Executor eventLoop;
    private final Runnable onRelief;
    private final AtomicBoolean isScheduled = new AtomicBoolean();

    /// What is left of the part that is being sent. Event loop.
    private final ArrayDeque<WatchResponse> responses = new ArrayDeque<>();

    /// Event loop.
    private boolean isOver;

    /// @param wire ready only when it has sent all that it was given
    /// @param hangUp ends the client's connection, if it has one of its own
    /// @param onRelief runs when an outbox that was too full has room again
    WatchSender(
            ServerCallStreamObserver<WatchResponse> wire,
            Runnable hangUp,
            TransportBudget room,
            Outbox outbox,
            WatchResponses builder,
            WatchSettings settings,
            Executor eventLoop,
            Runnable onRelief) {
        this.wire = wire;
        this.hangUp = hangUp;
        this.room = room;
        this.outbox = outbox;
        this.builder = builder;
        this.eventLoop = eventLoop;
        this.onRelief = onRelief;
        fragmentBytes = settings.fragmentBytes();
    }

    void wake() {
        if (!isScheduled.getAndSet(true)) {
            onEventLoop(this::send);
        }
    }

    /// Lets the client send one more request.
    void requestOne() {
        onEventLoop(() -> wire.request(1));
    }

    /// Ends the stream; what waits is not sent any more.
    void end(Status status) {
        onEventLoop(() -> {
            if (!isOver) {
                forget();
                wire.onError(status.asRuntimeException());
            }
        });
    }

    /// The client went away.
    void abandon() {
        onEventLoop(() -> {
            forget();
            room.giveBack(this);
            room.wakeSoon();
        });
    }

    /// Others wait for the room of what this client does not take. On the event loop.
    void endStalled() {
        end(Status.RESOURCE_EXHAUSTED.withDescription("etcdserver: the client does not read"));
        // What was given to gRPC before goes with the connection only.
        hangUp.run();
    }

    /// On the event loop.
    void send() {
        // Before looking: what is put after the look asks for another run.
        isScheduled.set(false);
        while (!isOver && wire.isReady() && (hasRest() || takesNext())) {
            give(responses.remove());
        }
        if (outbox.isRelieved()) {
            onRelief.run();
        }
        room.wake();
    }

    private boolean hasRest() {
        if (responses.isEmpty()) {
            return false;
        }
        room.renew(this);
        return true;
    }

    private boolean takesNext() {
        room.giveBack(this);
        switch (outbox.take(bytes -> room.take(this, bytes))) {
            case null -> {}
            case Outbox.Notice(var response) -> responses.add(response);
            case Outbox.Part part -> responses.addAll(builder.events(part, fragmentBytes));
        }
        return !responses.isEmpty();
    }

    private void give(WatchResponse response) {
        try {
            wire.onNext(response);
        } catch (OutOfMemoryError e) {
            // Native memory: that of the heap is not seen here, the process ends by it. gRPC has
            // ended the stream.
            LOG.warn("a watch was ended, as its events could not be sent: {}", e.getMessage());
            forget();
        }
    }

    private void forget() {
        isOver = true;
        responses.clear();
        room.forget(this);
        outbox.close();
    }

    private void onEventLoop(Runnable work) {
        try {
            eventLoop.execute(work);
        } catch (RejectedExecutionException _) {
            // The event loop has stopped: so has the server, and with it all its streams.
            isScheduled.set(true);
        }
    }
}
