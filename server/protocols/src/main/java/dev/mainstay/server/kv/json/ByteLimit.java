package dev.mainstay.server.kv.json;

import java.util.concurrent.atomic.AtomicLong;

/// Limits the bytes that all HTTP clients together make this node hold, in request bodies or in
/// large unread responses. Thread-safe.
final class ByteLimit {

    private final long max;
    private final AtomicLong bytes = new AtomicLong();

    ByteLimit(long max) {
        this.max = max;
    }

    /// Reserves `count` bytes, or returns false if they do not fit.
    boolean tryReserve(long count) {
        boolean fits = bytes.addAndGet(count) <= max;
        if (!fits) {
            release(count);
        }
        return fits;
    }

    void release(long count) {
        bytes.addAndGet(-count);
    }

    long taken() {
        return bytes.get();
    }
}
