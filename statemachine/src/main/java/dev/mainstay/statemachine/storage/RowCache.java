package dev.mainstay.statemachine.storage;

import java.lang.ref.SoftReference;
import java.util.Arrays;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.Lock;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Keeps rows of [ColumnFamily#CURRENT] that are scanned repeatedly on the heap, where reading them
/// takes no native call. Thread-safe.
///
/// The cache consists of *pages*, which are disjoint key ranges. While a page is in the cache, no
/// key of its range was written after the page's sequence number `since`:
///
/// - A long scan *reserves* an empty page for each stretch that it has read. It holds the writer's
///   lock meanwhile, and takes the newest sequence number as `since`.
/// - The writer removes the pages of all keys in a batch before the batch becomes visible.
///
/// So all snapshots from `since` on that were opened before a page is found have the same rows
/// there. The next scan of such a snapshot *fills* the page, and later readers use its rows. Rows
/// that are scanned only once, or that are written between two scans, are never copied.
///
/// Removing a page is always safe. A full cache removes only pages that no scan has used lately, so
/// a table that is too large keeps its first part cached.
public final class RowCache {
    /// The size at which a scan ends a page.
    static final int PAGE_BYTES = 32 << 10;

    /// A page's bounds, its objects and its entry in the map.
    private static final int PAGE_OVERHEAD = 256;

    private static final long IDLE_NANOS = TimeUnit.SECONDS.toNanos(20);
    private static final long SWEEP_NANOS = TimeUnit.SECONDS.toNanos(1);

    /// All caches of a process together take a sixth of its heap at most.
    private static final long BYTES_MAX = Runtime.getRuntime().maxMemory() / 6;

    private static final AtomicLong BYTES = new AtomicLong();
    private static final Set<RowCache> IN_USE = ConcurrentHashMap.newKeySet();

    /// Until this time no page is reserved. Written by any thread that finds memory short.
    private static volatile long pausedUntil = System.nanoTime();

    private final ConcurrentSkipListMap<byte[], Page> pages =
            new ConcurrentSkipListMap<>(Arrays::compareUnsigned);
    private final Lock writeLock;
    private final LongSupplier newestSequence;

    /// The keys `from <= key < to`.
    static final class Page {
        final byte[] from;
        final byte[] to;
        final long since;
        private final int weight;

        /// Soft, because the largest log entry needs nearly the whole heap. Written by the scans
        /// that fill the page.
        private volatile @Nullable SoftReference<PackedRows> rows;

        /// Written by each scan of the page.
        private volatile long usedAt = System.nanoTime();

        private Page(byte[] from, byte[] to, long since, int weight) {
            this.from = from;
            this.to = to;
            this.since = since;
            this.weight = weight;
        }

        @Nullable PackedRows rows() {
            var reference = rows;
            return reference == null ? null : reference.get();
        }

        void touch() {
            usedAt = System.nanoTime();
        }
    }

    /// @param writeLock held by the writer from before [#remove] until its batch is visible
    RowCache(Lock writeLock, LongSupplier newestSequence) {
        this.writeLock = writeLock;
        this.newestSequence = newestSequence;
    }

    /// Empties all caches of the process, and keeps them empty for a while. Returns whether they
    /// held anything.
    public static boolean releaseAll() {
        pausedUntil = System.nanoTime() + IDLE_NANOS;
        boolean wasUsed = BYTES.get() > 0;
        IN_USE.forEach(RowCache::clear);
        return wasUsed;
    }

    boolean isEmpty() {
        return pages.isEmpty();
    }

    /// Returns the size of all pages, the empty ones included.
    long bytes() {
        return pages.values().stream().mapToLong(page -> page.weight).sum();
    }

    /// Returns the page that covers the key, or null.
    @Nullable Page pageOf(byte[] key) {
        var entry = pages.isEmpty() ? null : pages.floorEntry(key);
        return entry != null && isBefore(key, entry.getValue().to) ? entry.getValue() : null;
    }

    /// Returns where the first page after `key` begins, or `limit` if that comes first.
    byte[] nextPageOr(byte[] key, byte[] limit) {
        var next = pages.higherKey(key);
        return next != null && isBefore(next, limit) ? next : limit;
    }

    static boolean isBefore(byte[] one, byte[] other) {
        return Arrays.compareUnsigned(one, other) < 0;
    }

    /// Reserves a page, unless the cache is full, the writer is busy, or another page is in the
    /// way.
    ///
    /// @param bytes the weight of the rows that the caller has seen in the range
    void reserve(byte[] from, byte[] to, long bytes) {
        long weight = bytes + PAGE_OVERHEAD + from.length + to.length;
        if (weight > PackedRows.BYTES_MAX || !hasRoom(weight) || !writeLock.tryLock()) {
            return;
        }
        try {
            var before = pages.lowerEntry(to);
            if (before == null || !isBefore(from, before.getValue().to)) {
                IN_USE.add(this);
                BYTES.addAndGet(weight);
                pages.put(from, new Page(from, to, newestSequence.getAsLong(), (int) weight));
            }
        } finally {
            writeLock.unlock();
        }
    }

    private static boolean hasRoom(long weight) {
        long now = System.nanoTime();
        if (now - pausedUntil < 0) {
            return false;
        }
        if (BYTES.get() + weight > BYTES_MAX) {
            IN_USE.forEach(cache -> cache.removeIdle(now));
            if (BYTES.get() + weight > BYTES_MAX) {
                pausedUntil = now + SWEEP_NANOS;
                return false;
            }
        }
        return true;
    }

    private void removeIdle(long now) {
        for (var page : pages.values()) {
            if (now - page.usedAt > IDLE_NANOS) {
                remove(page);
            }
        }
    }

    /// Fills a page, or removes it if its rows have outgrown what was reserved.
    ///
    /// @param bytes the weight of the rows
    void fill(Page page, PackedRows.@Nullable Builder rows, long bytes) {
        if (rows == null || bytes > page.weight) {
            remove(page);
        } else {
            page.rows = new SoftReference<>(rows.build());
        }
    }

    /// Removes the pages that cover a key from `first` to `last`. The caller holds the writer's
    /// lock.
    void remove(byte[] first, byte[] last) {
        for (var entry = pages.floorEntry(last);
                entry != null && isBefore(first, entry.getValue().to);
                entry = pages.floorEntry(last)) {
            remove(entry.getValue());
        }
    }

    private void remove(Page page) {
        if (pages.remove(page.from, page)) {
            BYTES.addAndGet(-page.weight);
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
