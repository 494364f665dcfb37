package dev.mainstay.server.sql.remote;

import io.grpc.stub.CallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;

/// The send queue of a stream: any thread adds messages, and the event loop sends them.
final class OutgoingMessages {

    private final ConcurrentLinkedQueue<byte[]> waiting = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean isScheduled = new AtomicBoolean();
    private final StreamObserver<byte[]> stream;
    private final BooleanSupplier isOver;
    private final Executor eventLoop;

    /// @param isOver whether the stream has ended; called on the event loop
    OutgoingMessages(
            CallStreamObserver<byte[]> stream, BooleanSupplier isOver, Executor eventLoop) {
        this.stream = stream;
        this.isOver = isOver;
        this.eventLoop = eventLoop;
    }

    void add(byte[] message) {
        waiting.add(message);
        if (isScheduled.compareAndSet(false, true)) {
            eventLoop.execute(this::send);
        }
    }

    private void send() {
        isScheduled.set(false);
        for (var next = waiting.poll(); next != null; next = waiting.poll()) {
            if (!isOver.getAsBoolean()) {
                stream.onNext(next);
            }
        }
    }
}
