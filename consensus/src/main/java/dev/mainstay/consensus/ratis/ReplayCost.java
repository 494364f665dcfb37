package dev.mainstay.consensus.ratis;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/// What a start would have to replay if the process were killed now: the entries since the last
/// flush, in bytes and in the processor time that applying them took. Bytes alone bound no time,
/// since a short command may change many keys. Apply thread only.
final class ReplayCost {

    static final long NANOS_MAX = TimeUnit.SECONDS.toNanos(3);

    private final long bytesMax;
    private final LongSupplier threadNanos;
    private long bytes;
    private long nanos;
    private long lastNanos;

    /// @param threadNanos the processor time of the calling thread
    ReplayCost(long bytesMax, LongSupplier threadNanos) {
        this.bytesMax = bytesMax;
        this.threadNanos = threadNanos;
    }

    /// Counts an entry that the calling thread has just applied.
    void add(int entryBytes) {
        long now = threadNanos.getAsLong();
        bytes += entryBytes;
        // A restarted server has a new apply thread, whose clock begins at 0.
        nanos += Math.max(0, now - lastNanos);
        lastNanos = now;
    }

    long bytes() {
        return bytes;
    }

    boolean isFlushDue() {
        return bytes >= bytesMax || nanos >= NANOS_MAX;
    }

    void reset() {
        bytes = 0;
        nanos = 0;
    }
}
