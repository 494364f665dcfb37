package dev.mainstay.server.kv.watch;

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

/// What gRPC may hold for all streams together. It copies a response into native memory when it is
/// given, and keeps it until the client takes it, however long that is.
///
/// A stream that finds no room waits for its turn. A client that takes nothing for long while
/// others wait loses its connection, and may go on where it was. What is small has room of its own,
/// so that a few bytes do not wait behind megabytes.
///
/// Event loop only.
final class TransportBudget {

    private static final Logger LOG = LoggerFactory.getLogger(TransportBudget.class);

    /// Bytes a second: no client that reads is slower.
    private static final long SLOWEST = 128 << 10;

    private static final long SMALL_BYTES_MAX = 64 << 10;

    /// The least that gRPC takes for a response.
    private static final long BYTES_MIN = 4 << 10;

    private final Lane small;
    private final Lane large;
    private final Duration patience;
    private final Executor eventLoop;
    private boolean isWakeDue;

    /// @param patience with a client that takes nothing while others wait
    TransportBudget(long bytesMax, Duration patience, Executor eventLoop) {
        this.patience = patience;
        this.eventLoop = eventLoop;
        small = new Lane(bytesMax / 4);
        large = new Lane(bytesMax - bytesMax / 4);
    }

    /// False if there is none; then `sender` is told to send when it is its turn.
    boolean take(WatchSender sender, long bytes) {
        var lane = bytes > SMALL_BYTES_MAX ? large : small;
        return lane.take(sender, Math.max(bytes, BYTES_MIN));
    }

    /// `sender`'s client has taken a part of what it was given.
    void renew(WatchSender sender) {
        small.renew(sender);
        large.renew(sender);
    }

    /// What `sender` took has left, or never will.
    void giveBack(WatchSender sender) {
        small.giveBack(sender);
        large.giveBack(sender);
    }

    /// `sender` does not wait any more.
    void forget(WatchSender sender) {
        small.waiting.remove(sender);
        large.waiting.remove(sender);
    }

    /// Lets those that wait send, as far as there is room. Not from within a sender's work.
    void wake() {
        small.wake();
        large.wake();
    }

    /// After a client has gone: gRPC lets go of what it holds for a connection when it has told all
    /// streams of its end.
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

    /// @param until its client has so long to take it (`System.nanoTime`)
    private record Held(long bytes, long until) {}

    private Held held(long bytes) {
        long nanos = patience.toNanos() + bytes * 1_000_000_000 / SLOWEST;
        return new Held(bytes, System.nanoTime() + nanos);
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

        /// The last one may take more than is left: a response of any size gets its turn.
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

        void giveBack(WatchSender sender) {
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
            long now = System.nanoTime();
            var stalled = new ArrayList<WatchSender>();
            holders.forEach((sender, held) -> {
                if (now - held.until() >= 0) {
                    stalled.add(sender);
                }
            });
            for (var sender : stalled) {
                giveBack(sender);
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
