package dev.mainstay.server.sql.remote;

import java.util.ArrayDeque;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/// The send queue of a stream: any thread adds messages, and the event loop sends them. The queue
/// can keep messages until the peer acknowledges them, and repeat them on another call. Messages
/// are numbered from 0. Only [#add] may be called outside the event loop.
final class OutgoingMessages {

    private final ConcurrentLinkedQueue<byte[]> waiting = new ConcurrentLinkedQueue<>();
    private final ArrayDeque<byte[]> unacknowledged = new ArrayDeque<>();
    private final AtomicBoolean isScheduled = new AtomicBoolean();
    private final Executor eventLoop;
    private Consumer<byte[]> call = _ -> {};
    private boolean isKeeping;
    private long sent;

    OutgoingMessages(Executor eventLoop) {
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
            sent++;
            if (isKeeping) {
                unacknowledged.add(next);
            }
            call.accept(next);
        }
    }

    void setKeeping(boolean isKeeping) {
        this.isKeeping = isKeeping;
        if (!isKeeping) {
            unacknowledged.clear();
        }
    }

    /// Returns the number of the first message that [#attach] would send.
    long firstKept() {
        return sent - unacknowledged.size();
    }

    /// Forgets the messages before number `received`.
    void acknowledge(long received) {
        assert received <= sent : "the peer has got " + received + " of " + sent + " messages";
        while (!unacknowledged.isEmpty() && firstKept() < received) {
            unacknowledged.remove();
        }
    }

    /// Sends the kept messages, and all further ones, on this call.
    void attach(Consumer<byte[]> next) {
        call = next;
        unacknowledged.forEach(next);
    }
}
