package dev.mainstay.statemachine.feed;

import dev.mainstay.statemachine.mvcc.Forks;
import dev.mainstay.statemachine.mvcc.Version;
import dev.mainstay.statemachine.tuning.Thresholds;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;

/// The [Feed] of this member: a ring buffer of the newest revisions, backed by a [ChangeSource] for
/// older ones. The apply thread attaches stores and publishes; each cursor belongs to its reader's
/// thread.
///
/// - The ring is empty, or holds consecutive revisions that end at [#newest].
/// - A reader takes references under the lock, and copies no data.
public final class ChangeFeed implements Feed {

    private static final int OVERHEAD_BYTES = 160;

    /// How many bytes stay in the ring after all cursors have read them, in case a new cursor
    /// starts there. The amount is small because objects that survive a young collection cost the
    /// JVM's garbage collector most.
    private static final long READ_BYTES_MAX = Thresholds.of(256 << 10, 256);

    private final long bytesMax;
    private final CopyOnWriteArrayList<Listener> listeners = new CopyOnWriteArrayList<>();

    /// Guards all fields below.
    private final Object lock = new Object();

    private final RevisionRing ring = new RevisionRing();
    private final List<Cursor> cursors = new ArrayList<>();
    private long newest = 1;
    private long kvFloor;
    private @Nullable ChangeSource source;

    /// Keeps about `bytesMax` bytes of changes in memory for cursors that have not read them.
    public ChangeFeed(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    /// Switches the feed to a newly opened store. Open cursors continue from that store's changes.
    public void attach(ChangeSource store, long newestRevision, long newKvFloor) {
        synchronized (lock) {
            if (newestRevision != newest) {
                ring.clear();
            }
            source = store;
            newest = newestRevision;
            kvFloor = newKvFloor;
        }
        notifyListeners(newestRevision);
    }

    /// Publishes revisions that the store has written, which follow [#newest], and the current KV
    /// floor.
    public void publish(List<RevisionChanges> revised, long newKvFloor) {
        long last;
        synchronized (lock) {
            for (var one : revised) {
                assert one.revision() == newest + 1
                                || one.changes().getFirst().key().equals(Forks.MARK)
                        : "revision " + one.revision() + " after " + newest;
                if (one.revision() != newest + 1) {
                    ring.clear();
                }
                newest = one.revision();
                ring.add(one, bytes(one));
            }
            trim();
            kvFloor = newKvFloor;
            last = newest;
        }
        notifyListeners(last);
    }

    private void trim() {
        while (ring.bytes() > bytesMax) {
            ring.remove();
        }
        // Trim only at twice the limit, since there may be many cursors to check.
        if (ring.bytes() > 2 * READ_BYTES_MAX) {
            long unread = Long.MAX_VALUE;
            for (var cursor : cursors) {
                unread = Math.min(unread, cursor.at);
            }
            while (ring.bytes() > READ_BYTES_MAX && ring.first() < unread) {
                ring.remove();
            }
        }
    }

    @Override
    public void subscribe(Listener listener) {
        listeners.add(listener);
    }

    @Override
    public void unsubscribe(Listener listener) {
        listeners.remove(listener);
    }

    @Override
    public long newest() {
        synchronized (lock) {
            return newest;
        }
    }

    @Override
    public FeedCursor open(long from) {
        synchronized (lock) {
            var cursor = new Cursor(from, from >= kvFloor);
            cursors.add(cursor);
            return cursor;
        }
    }

    /// Bytes held in memory.
    public long memoryBytes() {
        synchronized (lock) {
            return ring.bytes();
        }
    }

    @SuppressWarnings("ReferenceEquality") // the same store, not one like it
    private boolean isAttached(ChangeSource older) {
        synchronized (lock) {
            return source == older;
        }
    }

    private void notifyListeners(long newestRevision) {
        for (var listener : listeners) {
            listener.published(newestRevision);
        }
    }

    private static int bytes(RevisionChanges revised) {
        long bytes = OVERHEAD_BYTES;
        for (var change : revised.changes()) {
            bytes += OVERHEAD_BYTES + change.key().length();
            bytes += bytes(change.now()) + bytes(change.before());
        }
        return (int) Math.min(bytes, Integer.MAX_VALUE);
    }

    private static long bytes(@Nullable Version version) {
        return version == null ? 0 : version.value().length;
    }

    private final class Cursor implements FeedCursor {

        /// Whether the cursor was opened at or above the KV floor. If so, it may keep reading from
        /// memory after the floor has passed it, since it gets the same changes as a moment
        /// earlier.
        private final boolean wasAbove;

        /// Written by the cursor's reader, and read by other threads too.
        private volatile long at;

        private Cursor(long from, boolean wasAbove) {
            this.at = from;
            this.wasAbove = wasAbove;
        }

        @Override
        public List<RevisionChanges> next(long batchBytesMax) throws CompactedException {
            while (true) {
                ChangeSource older;
                long upTo;
                synchronized (lock) {
                    if (!wasAbove && at < kvFloor) {
                        throw new CompactedException(kvFloor);
                    }
                    older = source;
                    upTo = newest;
                    if (at > upTo || older == null) {
                        return List.of();
                    }
                    if (ring.has(at)) {
                        return moved(ring.from(at, batchBytesMax));
                    }
                }
                try {
                    return moved(older.read(at, upTo, batchBytesMax));
                } catch (IllegalStateException e) {
                    // A store that a checkpoint has replaced is closed: retry with the new store.
                    if (isAttached(older)) {
                        throw e;
                    }
                }
            }
        }

        @Override
        public boolean isInMemory() {
            synchronized (lock) {
                return at > newest || ring.has(at);
            }
        }

        @Override
        public long nextRevision() {
            return at;
        }

        @Override
        public void close() {
            synchronized (lock) {
                cursors.remove(this);
            }
        }

        private List<RevisionChanges> moved(List<RevisionChanges> batch) {
            if (!batch.isEmpty()) {
                at = batch.getLast().revision() + 1;
            }
            return batch;
        }
    }
}
