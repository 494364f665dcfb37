package dev.mainstay.server.kv.watch;

import java.util.concurrent.atomic.AtomicLong;

/// The memory that the outboxes of all streams have together. Each may hold a part of what is left:
/// the more clients do not read, the less is kept for each.
///
/// Any thread.
final class OutboxBudget {

    private static final int PARTS = 8;

    private final long bytesMax;
    private final AtomicLong taken = new AtomicLong();

    OutboxBudget(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    /// @param bytes negative to give back
    void take(long bytes) {
        taken.addAndGet(bytes);
    }

    /// How much one outbox may hold now.
    long share() {
        return Math.max(0, bytesMax - taken.get()) / PARTS;
    }

    long taken() {
        return taken.get();
    }
}
