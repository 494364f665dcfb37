package dev.mainstay.server.kv.watch;

import dev.mainstay.support.Deadline;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Limits the bytes that gRPC buffers for all watch streams together. gRPC copies each response
/// into native memory, and keeps it until the client reads it.
///
/// A stream that finds no room waits for its turn. A client that reads nothing for long while
/// others wait is disconnected, and can resume from its last revision. Small responses have their
/// own budget, so that they do not wait behind large ones.
///
/// Event loop only.
final class TransportBudget {

    private static final Logger LOG = LoggerFactory.getLogger(TransportBudget.class);

    /// The lowest read rate expected of a client, in bytes per second.
    private static final long SLOWEST = 128 << 10;

    private static final long SMALL_BYTES_MAX = 64 << 10;

    /// The least memory that gRPC allocates for a response.
    private static final long BYTES_MIN = 4 << 10;

    private final Lane small;
    private final Lane large;
    private final Duration patience;
    private final Executor eventLoop;
    private boolean isWakeDue;

    /// @param patience how long a client may read nothing while others wait
    TransportBudget(long bytesMax, Duration patience, Executor eventLoop) {
        this.patience = patience;
        this.eventLoop = eventLoop;
        small = new Lane(bytesMax / 4);
        large = new Lane(bytesMax - bytesMax / 4);
    }

    /// Reserves bytes for `sender`. Returns false if there is no room; `sender` is then called when
    /// it is its turn.
    boolean take(WatchSender sender, long bytes) {
        var lane = bytes > SMALL_BYTES_MAX ? large : small;
        return lane.take(sender, Math.max(bytes, BYTES_MIN));
    }

    /// Extends the deadline of `sender`, whose client has read part of its data.
    void renew(WatchSender sender) {
        small.renew(sender);
        large.renew(sender);
    }

    /// Releases the reservation of `sender`, whose data was sent or discarded.
    void release(WatchSender sender) {
        small.release(sender);
        large.release(sender);
    }

    /// Removes `sender` from the queue.
    void forget(WatchSender sender) {
        small.waiting.remove(sender);
        large.waiting.remove(sender);
    }

    /// Lets waiting senders send, as far as there is room. A nested call does nothing.
    void wake() {
        small.wake();
        large.wake();
    }

    /// Wakes the senders shortly after a client has gone. gRPC frees a connection's buffers only
    /// after it has notified all its streams.
    void wakeSoon() {
        if (!isWakeDue) {
            isWakeDue = true;
            CompletableFuture.delayedExecutor(10, TimeUnit.MILLISECONDS, eventLoop)
                    .execute(() -> {
                        isWakeDue = false;
                        wake();
                    });
        }
    }

    /// A reservation.
    ///
    /// @param until the deadline for the client to read it
    private record Held(long bytes, Deadline until) {}

    private Held held(long bytes) {
        return new Held(bytes, Deadline.in(patience.plusNanos(bytes * 1_000_000_000 / SLOWEST)));
    }

    private final class Lane {

        private final long bytesMax;

        private final Map<WatchSender, Held> holders = new HashMap<>();
        private final LinkedHashSet<WatchSender> waiting = new LinkedHashSet<>();
        private long taken;
        private @Nullable WatchSender next;
        private boolean isWaking;
        private boolean isWatched;

        Lane(long bytesMax) {
            this.bytesMax = bytesMax;
        }

        /// Reserves bytes. The last reservation may exceed the limit, so that a response of any
        /// size gets its turn.
        boolean take(WatchSender sender, long bytes) {
            boolean isItsTurn = waiting.isEmpty() || sender.equals(next);
            if (!isItsTurn || taken >= bytesMax) {
                waiting.add(sender);
                watch();
                return false;
            }
            next = null;
            taken += bytes;
            var before = holders.put(sender, held(bytes));
            assert before == null : "a stream holds room twice";
            return true;
        }

        void renew(WatchSender sender) {
            holders.computeIfPresent(sender, (_, held) -> held(held.bytes()));
        }

        void release(WatchSender sender) {
            var held = holders.remove(sender);
            if (held != null) {
                taken -= held.bytes();
            }
        }

        void wake() {
            if (isWaking) {
                return;
            }
            isWaking = true;
            try {
                while (taken < bytesMax && !waiting.isEmpty()) {
                    var sender = waiting.removeFirst();
                    next = sender;
                    sender.send();
                }
            } finally {
                next = null;
                isWaking = false;
            }
        }

        private void watch() {
            if (!isWatched) {
                isWatched = true;
                CompletableFuture.delayedExecutor(
                                patience.toMillis() / 4, TimeUnit.MILLISECONDS, eventLoop)
                        .execute(this::endStalled);
            }
        }

        private void endStalled() {
            isWatched = false;
            if (waiting.isEmpty()) {
                return;
            }
            var stalled = new ArrayList<WatchSender>();
            holders.forEach((sender, held) -> {
                if (held.until().hasPassed()) {
                    stalled.add(sender);
                }
            });
            for (var sender : stalled) {
                release(sender);
                sender.endStalled();
            }
            if (!stalled.isEmpty()) {
                LOG.info(
                        "{} watches were cut off: their clients do not read, and others wait",
                        stalled.size());
            }
            wakeSoon();
            watch();
        }
    }
}
