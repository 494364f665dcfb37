package dev.mainstay.sql.txn;

import java.util.ArrayDeque;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// How much a change of leader may take of what was committed early on this node: what was
/// committed within the time that PostgreSQL's default settings allow to a crash, three times
/// `wal_writer_delay`. Any thread.
final class AsyncCommitWindow {

    static final long NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(600);

    private static final int COUNT_MAX = 20_000;
    private static final long BYTES_MAX = 16 << 20;

    /// Guarded by `this`, as the next: in the order of their beginning.
    private final ArrayDeque<Place> open = new ArrayDeque<>();

    private long bytes;

    /// One commit that is under way.
    static final class Place {

        private final long since;
        private final long size;

        /// Volatile: set by whoever hears what became of it.
        private volatile boolean isOver;

        private Place(long since, long size) {
            this.since = since;
            this.size = size;
        }

        void leave() {
            isOver = true;
        }
    }

    /// Null if a commit has to wait for the majority now.
    ///
    /// @param now as [System#nanoTime]
    synchronized @Nullable Place enter(long size, long now) {
        for (var first = open.peek(); first != null && first.isOver; first = open.peek()) {
            bytes -= open.remove().size;
        }
        var oldest = open.peek();
        if (oldest != null
                && (now - oldest.since > NANOS_MAX
                        || open.size() >= COUNT_MAX
                        || bytes + size > BYTES_MAX)) {
            return null;
        }
        var place = new Place(now, size);
        open.add(place);
        bytes += size;
        return place;
    }
}
