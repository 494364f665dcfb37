package dev.mainstay.server.kv.watch;

import dev.mainstay.client.proto.WatchResponse;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import java.util.ArrayDeque;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Sends one stream's outbox as fast as its client reads. All sending runs on the event loop, and
/// calls from other threads are handed to it.
final class WatchSender {

    private static final Logger LOG = LoggerFactory.getLogger(WatchSender.class);

    private final ServerCallStreamObserver<WatchResponse> wire;
    private final Runnable hangUp;
    private final TransportBudget budget;
    private final Outbox outbox;
    private final WatchResponses builder;
    private final long fragmentBytes;
    private final Executor eventLoop;
    private final Runnable onRelief;
    private final AtomicBoolean isScheduled = new AtomicBoolean();

    /// The remaining fragments of the item being sent. Event loop only.
    private final ArrayDeque<WatchResponse> responses = new ArrayDeque<>();

    /// Event loop.
    private boolean isOver;

    /// @param wire must report ready only when its buffer is empty
    /// @param hangUp closes the client's connection, if it has its own
    /// @param onRelief runs when a full outbox has room again
    WatchSender(
            ServerCallStreamObserver<WatchResponse> wire,
            Runnable hangUp,
            TransportBudget budget,
            Outbox outbox,
            WatchResponses builder,
            WatchSettings settings,
            Executor eventLoop,
            Runnable onRelief) {
        this.wire = wire;
        this.hangUp = hangUp;
        this.budget = budget;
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

    /// Ends the stream, and discards what is queued.
    void end(Status status) {
        onEventLoop(() -> {
            if (!isOver) {
                forget();
                wire.onError(status.asRuntimeException());
            }
        });
    }

    /// Releases everything, because the client has gone.
    void abandon() {
        onEventLoop(() -> {
            forget();
            budget.release(this);
            budget.wakeSoon();
        });
    }

    /// Disconnects a client that does not read while others wait for memory. Event loop only.
    void endStalled() {
        end(Status.RESOURCE_EXHAUSTED.withDescription("etcdserver: the client does not read"));
        // Only closing the connection frees what gRPC has already buffered.
        hangUp.run();
    }

    /// Sends as much as the client and the budget allow. Event loop only.
    void send() {
        // Clear the flag first, so that an item added after the last check schedules another run.
        isScheduled.set(false);
        while (!isOver && wire.isReady() && (hasRest() || takesNext())) {
            write(responses.remove());
        }
        if (outbox.isRelieved()) {
            onRelief.run();
        }
        budget.wake();
    }

    private boolean hasRest() {
        if (responses.isEmpty()) {
            return false;
        }
        budget.renew(this);
        return true;
    }

    private boolean takesNext() {
        budget.release(this);
        switch (outbox.take(bytes -> budget.take(this, bytes))) {
            case null -> {}
            case Outbox.Notice(var response) -> responses.add(response);
            case Outbox.Part part -> responses.addAll(builder.events(part, fragmentBytes));
        }
        return !responses.isEmpty();
    }

    private void write(WatchResponse response) {
        try {
            wire.onNext(response);
        } catch (OutOfMemoryError e) {
            // This is native memory; heap exhaustion exits the process. gRPC has already ended the
            // stream.
            LOG.warn("a watch was ended, as its events could not be sent: {}", e.getMessage());
            forget();
        }
    }

    private void forget() {
        isOver = true;
        responses.clear();
        budget.forget(this);
        outbox.close();
    }

    private void onEventLoop(Runnable work) {
        eventLoop.execute(work);
    }
}
