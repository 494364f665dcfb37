package dev.mainstay.sql.txn;

import java.util.ArrayDeque;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Bounds how many asynchronous commits of this node a change of leader can lose: by count, by
/// bytes, and by the time that PostgreSQL's defaults allow a crash to lose (three times
/// `wal_writer_delay`). Thread-safe.
final class AsyncCommitWindow {

    static final long NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(600);

    private static final int COUNT_MAX = 20_000;
    private static final long BYTES_MAX = 16 << 20;

    /// The commits in flight, oldest first. Guarded by `this`, like `bytes`.
    private final ArrayDeque<Slot> open = new ArrayDeque<>();

    private long bytes;

    /// One commit in flight.
    static final class Slot {

        private final long since;
        private final long size;

        /// Volatile: set by the thread that learns the commit's outcome.
        private volatile boolean isOver;

        private Slot(long since, long size) {
            this.since = since;
            this.size = size;
        }

        void leave() {
            isOver = true;
        }
    }

    /// Admits a commit. Returns null if the window is full, so that the commit must wait for the
    /// majority.
    ///
    /// @param now from [System#nanoTime]
    synchronized @Nullable Slot enter(long size, long now) {
        for (var first = open.peek(); first != null && first.isOver; first = open.peek()) {
            bytes -= open.remove().size;
        }
        var oldest = open.peek();
        assert oldest != null || bytes == 0 : "no commit is in flight, but " + bytes + " bytes are";
        if (oldest != null
                && (now - oldest.since > NANOS_MAX
                        || open.size() >= COUNT_MAX
                        || bytes + size > BYTES_MAX)) {
            return null;
        }
        var slot = new Slot(now, size);
        open.add(slot);
        bytes += size;
        return slot;
    }
}
