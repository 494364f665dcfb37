package dev.mainstay.statemachine.storage;

import dev.mainstay.statemachine.tuning.Thresholds;
import dev.mainstay.support.Deadline;
import java.lang.ref.SoftReference;
import java.lang.ref.WeakReference;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.concurrent.locks.Lock;
import org.jspecify.annotations.Nullable;

/// Keeps rows of [ColumnFamily#CURRENT] that are read repeatedly on the heap, where reading them
/// takes no native call. Thread-safe.
///
/// The cache consists of *pages*, which are disjoint key ranges. [PageLoader] adds a page from a
/// snapshot, if nothing in its range was written since. Before a batch becomes visible, the writer
/// either removes the pages of its keys, or adds the writes to their [PageChanges].
///
/// So a page serves all snapshots from its sequence number `since` on. A reader whose state
/// includes the batch of a change takes the key's value from that change. An older reader asks
/// RocksDB for the key.
///
/// Removing a page is always safe. A full cache removes only pages that nobody has read lately, so
/// that reads of more rows than fit do not replace pages all the time.
public final class RowCache {
    /// A page's bounds, its objects and its entry in the map.
    private static final int PAGE_OVERHEAD = 400;

    private static final int HINT_BITS = Thresholds.of(10, 2);
    private static final int NEARBY_BITS = Thresholds.of(16, 2);

    /// Keys are neighbours if only these bits of their last bytes differ. A page has more rows.
    private static final int NEIGHBOUR_MASK = 0x1F;

    private static final int HINTED_KEY_BYTES_MAX = 128;

    private static final long IDLE_NANOS = TimeUnit.SECONDS.toNanos(20);
    private static final Duration SWEEP = Duration.ofSeconds(1);

    /// All caches of a process together take a sixth of its heap at most.
    private static final long BYTES_MAX =
            Thresholds.of(Runtime.getRuntime().maxMemory() / 6, 128 << 10);

    private static final AtomicLong BYTES = new AtomicLong();
    private static final Set<RowCache> IN_USE = ConcurrentHashMap.newKeySet();

    /// Until this time no page is loaded. Written by any thread that finds memory short.
    private static volatile Deadline pausedUntil = Deadline.now();

    /// Until this time no page is loaded. Written by any thread that finds the cache full.
    private static volatile Deadline fullUntil = Deadline.now();

    private final ConcurrentSkipListMap<byte[], Page> pages =
            new ConcurrentSkipListMap<>(Arrays::compareUnsigned);

    /// The page of a key, or null if it had none, after so many [#additions].
    private record Hint(byte[] key, @Nullable Page page, long additions) {}

    /// For keys that were read lately, by their hashes. A search of [#pages] waits for memory at
    /// each step, and the writer would make two for each row.
    private final AtomicReferenceArray<@Nullable Hint> hints =
            new AtomicReferenceArray<>(1 << HINT_BITS);

    /// The page in which a key or a neighbour of it was last found, by a hash that they share.
    private final AtomicReferenceArray<@Nullable WeakReference<Page>> nearby =
            new AtomicReferenceArray<>(1 << NEARBY_BITS);

    /// Counts the pages that were added. It rises under the writer's lock, after each addition.
    private final AtomicLong additions = new AtomicLong();

    private final RecentWrites recent = new RecentWrites();
    private final Lock writeLock;

    /// The keys `from <= key < to`.
    static final class Page {
        /// The writer copies the changes for each write, so a page with more of them is removed.
        private static final int CHANGES_MAX = Thresholds.of(256, 3);

        private static final int CHANGED_BYTES_MAX = 2 * PackedRows.BYTES_MAX;

        final byte[] from;
        final byte[] to;
        final long since;
        private final int weight;
        private final WeakReference<Page> weak = new WeakReference<>(this);

        /// Soft, because the largest log entry needs nearly the whole heap. Null once the page is
        /// being removed. Volatile: written by the thread that removes it.
        private volatile @Nullable SoftReference<PackedRows> rows;

        /// Written by each reader of the page.
        private volatile long usedAt = System.nanoTime();

        /// Written by the writer.
        volatile PageChanges changes = PageChanges.NONE;

        /// The page's share of [RowCache#BYTES]; negative once the page is removed.
        private final AtomicInteger counted;

        private Page(byte[] from, byte[] to, long since, PackedRows rows, int weight) {
            this.rows = new SoftReference<>(rows);
            this.from = from;
            this.to = to;
            this.since = since;
            this.weight = weight;
            counted = new AtomicInteger(weight);
        }

        @Nullable PackedRows rows() {
            var held = rows;
            return held == null ? null : held.get();
        }

        /// Like [#rows], and notes that the page is in use.
        @Nullable PackedRows rowsToRead() {
            var found = rows();
            if (found != null) {
                usedAt = System.nanoTime();
            }
            return found;
        }

        /// Adds a change. Returns false if the page is not worth keeping, or has no room to grow.
        private boolean add(PageChanges.Change change) {
            var next = changes.with(change);
            int growth = next.bytes() - changes.bytes();
            if (next.size() > CHANGES_MAX
                    || next.bytes() > CHANGED_BYTES_MAX
                    || (growth > 0 && BYTES.get() + growth > BYTES_MAX)) {
                return false;
            }
            changes = next;
            if (counted.getAndAdd(growth) > 0) {
                BYTES.addAndGet(growth);
            }
            return true;
        }
    }

    /// @param writeLock held by the writer from before [#invalidate] until its batch is visible
    RowCache(Lock writeLock) {
        this.writeLock = writeLock;
    }

    /// Empties all caches of the process, and keeps them empty for a while. Returns whether they
    /// held anything.
    public static boolean releaseAll() {
        pausedUntil = Deadline.in(Duration.ofNanos(IDLE_NANOS));
        boolean wasUsed = BYTES.get() > 0;
        IN_USE.forEach(RowCache::clear);
        return wasUsed;
    }

    /// Returns the size of all pages.
    long bytes() {
        return pages.values().stream().mapToLong(page -> page.weight + page.changes.bytes()).sum();
    }

    /// Returns the page that covers the key, or null.
    @Nullable Page pageOf(byte[] key) {
        var entry = pages.isEmpty() ? null : pages.floorEntry(key);
        return entry != null && isBefore(key, entry.getValue().to) ? entry.getValue() : null;
    }

    /// Like [#pageOf], and leaves a hint, because the reader may go on to change the row.
    @Nullable Page pageOfAndHint(byte[] key) {
        if (key.length == 0 || key.length > HINTED_KEY_BYTES_MAX || pages.isEmpty()) {
            return pageOf(key);
        }
        long before = additions.get();
        var page = nearbyPageOf(key);
        hints.setRelease(PointCache.hash(key, HINT_BITS), new Hint(key.clone(), page, before));
        return page;
    }

    /// Like [#pageOf], and faster if a neighbour of the key was read lately.
    private @Nullable Page nearbyPageOf(byte[] key) {
        var lastNeighbour = key.clone();
        lastNeighbour[key.length - 1] |= NEIGHBOUR_MASK;
        int slot = PointCache.hash(lastNeighbour, NEARBY_BITS);
        var known = nearby.get(slot);
        var page = known == null ? null : known.get();
        if (page != null
                && page.rows != null
                && !isBefore(key, page.from)
                && isBefore(key, page.to)) {
            return page;
        }
        page = pageOf(key);
        if (page != null) {
            nearby.setRelease(slot, page.weak);
        }
        return page;
    }

    /// Like [#pageOf], and faster if the key was read lately.
    @Nullable Page hintedPageOf(byte[] key) {
        var hint = pages.isEmpty() ? null : hints.get(PointCache.hash(key, HINT_BITS));
        if (hint != null
                && Arrays.equals(hint.key, key)
                && (hint.page == null
                        ? hint.additions == additions.get()
                        : hint.page.rows != null)) {
            return hint.page;
        }
        return pageOfAndHint(key);
    }

    /// Returns where the last page before `key` ends, or `limit` if that is nearer.
    byte[] previousEndOr(byte[] key, byte[] limit) {
        var before = pages.floorEntry(key);
        var end = before == null ? limit : before.getValue().to;
        // Another thread may have added a page that covers the key.
        return isBefore(end, limit) ? limit : isBefore(key, end) ? key : end;
    }

    /// Returns where the first page after `key` begins, or `limit` if that comes first.
    byte[] nextPageOr(byte[] key, byte[] limit) {
        var next = pages.higherKey(key);
        return next != null && isBefore(next, limit) ? next : limit;
    }

    static boolean isBefore(byte[] one, byte[] other) {
        return Arrays.compareUnsigned(one, other) < 0;
    }

    /// Returns whether a snapshot should load a page around a key, and makes way for that page.
    ///
    /// @param batches how many batches the snapshot includes at least
    boolean prepareLoad(byte[] key, long batches) {
        long now = System.nanoTime();
        if (!pausedUntil.hasPassedAt(now)
                || !fullUntil.hasPassedAt(now)
                || !recent.reaches(batches)) {
            return false;
        }
        var present = pageOf(key);
        if (present != null) {
            if (present.rows() != null) {
                return false;
            }
            remove(present);
        }
        if (!makeRoom(now)) {
            fullUntil = Deadline.in(SWEEP);
            return false;
        }
        return true;
    }

    /// Adds all rows that a snapshot has in a range, unless the range has changed since.
    void addLoaded(
            byte[] from, byte[] to, long sequence, long batches, PackedRows rows, long bytes) {
        var page =
                new Page(
                        from,
                        to,
                        sequence,
                        rows,
                        (int) bytes + PAGE_OVERHEAD + from.length + to.length);
        if (writeLock.tryLock()) {
            try {
                if (recent.isUnchanged(from, to, batches)) {
                    addIfFree(page);
                }
            } finally {
                writeLock.unlock();
            }
        }
    }

    private void addIfFree(Page page) {
        var before = pages.lowerEntry(page.to);
        if (before == null || !isBefore(page.from, before.getValue().to)) {
            IN_USE.add(this);
            BYTES.addAndGet(page.weight);
            pages.put(page.from, page);
            additions.incrementAndGet();
        }
    }

    private static boolean makeRoom(long now) {
        if (BYTES.get() + PackedRows.BYTES_MAX > BYTES_MAX) {
            IN_USE.forEach(cache ->
                    cache.pages.values().stream()
                            .filter(page -> now - page.usedAt > IDLE_NANOS)
                            .forEach(cache::remove));
        }
        return BYTES.get() + PackedRows.BYTES_MAX <= BYTES_MAX;
    }

    /// Announces a write of one key. The caller holds the writer's lock, and gives the key away.
    ///
    /// @param value null for a deletion
    /// @param batch see [PointCache#batches]
    void write(byte[] key, @Nullable ByteBuffer value, long batch) {
        recent.add(key, batch);
        var page = hintedPageOf(key);
        if (page != null
                && (page.rows() == null
                        || (value != null && value.remaining() > PackedRows.BYTES_MAX)
                        || !page.add(new PageChanges.Change(key, copy(value), batch)))) {
            remove(page);
        }
    }

    private static byte @Nullable [] copy(@Nullable ByteBuffer value) {
        if (value == null) {
            return null;
        }
        var bytes = new byte[value.remaining()];
        value.get(value.position(), bytes);
        return bytes;
    }

    /// Announces a write of the keys from `first` to `last`. The caller holds the writer's lock.
    void invalidate(byte[] first, byte[] last, long batch) {
        recent.addUnknown(batch);
        for (var entry = pages.floorEntry(last);
                entry != null && isBefore(first, entry.getValue().to);
                entry = pages.floorEntry(last)) {
            remove(entry.getValue());
        }
    }

    private void remove(Page page) {
        // This comes first, so that no hint leads to a page that the writer no longer finds.
        page.rows = null;
        if (pages.remove(page.from, page)) {
            BYTES.addAndGet(-page.counted.getAndSet(Integer.MIN_VALUE / 2));
        }
    }

    private void clear() {
        pages.values().forEach(this::remove);
    }

    /// Gives the cache's memory back, after its last reader has ended.
    void close() {
        clear();
        IN_USE.remove(this);
    }
}
