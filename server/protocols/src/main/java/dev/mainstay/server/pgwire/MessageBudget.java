package dev.mainstay.server.pgwire;

import dev.mainstay.sql.memory.NodeHeap;
import java.util.function.BooleanSupplier;

/// Limits the heap that the large messages of all connections may use. Any thread.
public final class MessageBudget {

    private static final int ATTEMPTS = 100;
    private static final int PAUSE_MILLIS = 10;

    private final long totalMax;
    private final BooleanSupplier eviction;

    /// Guarded by `this`.
    private long total;

    /// @param eviction closes a stalled connection that holds a reservation; returns false if there
    ///   is none
    MessageBudget(long totalMax, BooleanSupplier eviction) {

        this.totalMax = totalMax;
        this.eviction = eviction;
    }

    /// Reserves memory for a part of a message, or fails with 53200.
    public void require(long bytes, long messageBytes) {
        if (!reserve(bytes)) {
            throw NodeHeap.outOfMemory(
                    "A message of %d bytes is more than there is room for."
                            .formatted(messageBytes));
        }
    }

    /// Reserves memory; returns false if there is not enough, even after an eviction.
    boolean reserve(long bytes) {
        if (bytes > totalMax) {
            return false;
        }
        for (int i = 0; i < ATTEMPTS; i++) {
            if (take(bytes)) {
                return true;
            }
            // An evicted connection releases its memory a moment later.
            if (i == 0 && !eviction.getAsBoolean()) {
                return false;
            }
            try {
                Thread.sleep(PAUSE_MILLIS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return false;
            }
        }
        return false;
    }

    private synchronized boolean take(long bytes) {
        boolean isFree = total + bytes <= totalMax;
        total += isFree ? bytes : 0;
        return isFree;
    }

    public synchronized void release(long bytes) {
        total -= bytes;
    }
}
