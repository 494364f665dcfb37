package dev.mainstay.server.kv.watch;

import java.util.concurrent.atomic.AtomicLong;

/// The memory shared by the outboxes of all streams. Each outbox may hold a fraction of what is
/// left, so the more clients stall, the less each of them gets. Thread-safe.
final class OutboxBudget {

    private static final int PARTS = 8;

    private final long bytesMax;
    private final AtomicLong taken = new AtomicLong();

    OutboxBudget(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    /// @param bytes negative to release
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
