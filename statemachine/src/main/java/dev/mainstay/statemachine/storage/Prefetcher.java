package dev.mainstay.statemachine.storage;

import dev.mainstay.statemachine.storage.ReadPlan.Row;
import dev.mainstay.support.Deadline;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The store as its writer reads it, without waiting for one disk read after another. Belongs to
/// the writer's thread.
///
/// The writer names a [ReadPlan] before each piece of work. While reads are fast, they are only
/// timed, and the plan is never built. Once they wait for the disk, a read that misses the cache
/// fetches the plan's next rows with it, in parallel. Fetching a whole plan at once would fail for
/// a large entry, whose last blocks would evict its first ones.
///
/// Fetching only fills the cache. Every result comes from the writer's own read.
public final class Prefetcher implements ByteReader, AutoCloseable {

    /// The most rows of one fetch. Each may put a block of 16 KB into the cache.
    private static final int FETCHED_ROWS_MAX = 256;

    private static final long FETCHED_BYTES_MAX = 16 << 20;

    /// How far a fetch searches the plan for rows that are not cached.
    private static final int SEARCHED_ROWS_MAX = 8 * FETCHED_ROWS_MAX;

    /// What all scans of the current plan read together.
    private static final long SCANNED_BYTES_MAX = 4 << 20;

    /// A scan of later work reads this much, and fetches the first rows that it finds.
    private static final long LATER_SCAN_BYTES = 1 << 10;

    private static final int LATER_SCAN_ROWS = 4;

    /// Such a read has waited even if the kernel counts no disk read, as on some network file
    /// systems. Mistaking a wait for a processor costs little, since cached rows are not fetched.
    static final long SLOW_NANOS = 300_000;

    /// So many cache hits weigh as much as one fast miss. Prefetching itself causes hits.
    private static final int HITS_PER_SAMPLE = 64;

    /// After a slow preload, the writer reads for itself for so many times as long. It then notices
    /// a slow disk, and few acknowledgements of entries wait for a read.
    private static final int PRELOAD_PAUSE_FACTOR = 8;

    private final ByteReader stored;
    private final ParallelReads threads = new ParallelReads();

    /// Counts only the writer's reads, which the cached reads of sessions would outnumber.
    private final DiskWaits waits = new DiskWaits(DiskWaits::fetchedBytes);

    private int hits;

    /// Volatile: written by the threads that preload.
    private volatile Deadline nextPreload = Deadline.now();

    /// The plan of the current work, until it is built.
    private @Nullable Supplier<ReadPlan> unbuilt;

    private List<Row> planned = List.of();
    private Map<Row, Integer> positions = Map.of();

    /// The part of [#planned] that the last fetch has covered.
    private int fetchedFrom;

    private int fetchedTo;

    public Prefetcher(ByteReader stored) {
        this.stored = stored;
    }

    /// Runs work that will make the reads of `plan`.
    public <T> T during(Supplier<ReadPlan> plan, Supplier<T> work) {
        unbuilt = plan;
        try {
            return work.get();
        } finally {
            unbuilt = null;
            planned = List.of();
            positions = Map.of();
            fetchedTo = 0;
        }
    }

    /// Returns whether the writer's recent reads have often waited for the disk.
    public boolean isWaitingForDisk() {
        return waits.areFrequent();
    }

    /// Reads a row of [ColumnFamily#CURRENT] ahead of the writer, on any thread. Returns false and
    /// reads nothing while reads wait for the disk, since only parallel reads keep up then.
    public boolean preload(byte[] key) {
        long begun = System.nanoTime();
        if (isWaitingForDisk() || bypassesCaches() || !nextPreload.hasPassedAt(begun)) {
            return false;
        }
        var _ = stored.get(ColumnFamily.CURRENT, key);
        long nanos = System.nanoTime() - begun;
        if (nanos >= SLOW_NANOS) {
            nextPreload = Deadline.in(Duration.ofNanos(PRELOAD_PAUSE_FACTOR * nanos));
        }
        return true;
    }

    /// Starts the first reads of later work, and returns about how many rows they cover.
    public int start(ReadPlan later) {
        var rows = later.rows().stream().distinct().limit(FETCHED_ROWS_MAX).toList();
        var reads = reads(rows.stream().filter(this::isOnDisk).toList());
        var scans = later.scans().stream().limit(FETCHED_ROWS_MAX / LATER_SCAN_ROWS).toList();
        for (var scan : scans) {
            reads.add(() ->
                    scan.run(stored, LATER_SCAN_BYTES).stream()
                            .limit(LATER_SCAN_ROWS)
                            .forEach(this::load));
        }
        threads.start(reads);
        return rows.size() + scans.size() * LATER_SCAN_ROWS;
    }

    @Override
    public boolean bypassesCaches() {
        return stored.bypassesCaches();
    }

    @Override
    public byte @Nullable [] get(ColumnFamily family, byte[] key) {
        if (isWaitingForDisk()) {
            var row = new Row(family, key);
            if (!isOnDisk(row)) {
                countHit();
                return stored.get(family, key);
            }
            fetchFrom(row);
        }
        long begun = System.nanoTime();
        var value = stored.get(family, key);
        countRead(System.nanoTime() - begun);
        return value;
    }

    private boolean isOnDisk(Row row) {
        return stored.peek(row.family(), row.key()) == null;
    }

    private void fetchFrom(Row missed) {
        buildPlan();
        var position = positions.get(missed);
        if (position == null || (position >= fetchedFrom && position < fetchedTo)) {
            return;
        }
        var rows = new ArrayList<>(List.of(missed));
        int end = Math.min(planned.size(), position + SEARCHED_ROWS_MAX);
        fetchedFrom = position;
        fetchedTo = position + 1;
        while (fetchedTo < end && rows.size() < FETCHED_ROWS_MAX) {
            var row = planned.get(fetchedTo++);
            if (isOnDisk(row)) {
                rows.add(row);
            }
        }
        if (rows.size() > 1) {
            threads.run(reads(rows));
        }
    }

    /// Lists the rows of the current plan, for which it runs the plan's scans in parallel.
    private void buildPlan() {
        if (unbuilt == null) {
            return;
        }
        var plan = unbuilt.get();
        unbuilt = null;
        var parts = Collections.synchronizedList(new ArrayList<>(List.of(plan.rows())));
        var reader = new PlanReader(stored);
        var scans = new ArrayList<Runnable>();
        for (var scan : plan.scans()) {
            int part = parts.size();
            parts.add(List.of());
            scans.add(() -> parts.set(part, scan.run(reader, SCANNED_BYTES_MAX / scans.size())));
        }
        threads.run(scans);
        planned = new ArrayList<>();
        positions = new HashMap<>();
        for (var part : List.copyOf(parts)) {
            for (var row : part) {
                if (positions.putIfAbsent(row, planned.size()) == null) {
                    planned.add(row);
                }
            }
        }
    }

    private List<Runnable> reads(List<Row> rows) {
        var bytes = new AtomicLong();
        var reads = new ArrayList<Runnable>();
        for (var row : rows) {
            reads.add(() -> {
                if (bytes.get() < FETCHED_BYTES_MAX) {
                    bytes.addAndGet(load(row));
                }
            });
        }
        return reads;
    }

    /// Runs on a thread of the pool.
    private int load(Row row) {
        long sleeps = ThreadSleeps.count();
        long begun = System.nanoTime();
        int bytes = stored.load(row.family(), row.key());
        long nanos = System.nanoTime() - begun;
        // So many threads often wait for a processor, which would keep prefetching on for ever.
        countRead(sleeps != ThreadSleeps.UNKNOWN && sleeps == ThreadSleeps.count() ? 0 : nanos);
        return bytes;
    }

    private void countHit() {
        if (++hits % HITS_PER_SAMPLE == 0) {
            waits.count(false);
        }
    }

    /// Counts a read that has just ended, and returns whether it has waited. Any thread.
    private boolean countRead(long nanos) {
        boolean hasWaited = nanos >= SLOW_NANOS || waits.isWait(nanos);
        waits.count(hasWaited);
        return hasWaited;
    }

    @Override
    public ByteCursor scan(
            ColumnFamily family, byte[] from, byte @Nullable [] to, boolean descending) {
        return new ReadaheadCursor(stored, family, new Span(from, to), descending, this::countSeek);
    }

    /// Runs the plan's other scans if a seek has waited for the disk.
    private void countSeek(long nanos) {
        if (countRead(nanos) && isWaitingForDisk()) {
            buildPlan();
        }
    }

    @Override
    public ByteCursor scanOnce(ColumnFamily family, byte[] from, byte[] to) {
        return stored.scanOnce(family, from, to);
    }

    @Override
    public ByteCursor scanNearby(byte[] from) {
        return stored.scanNearby(from);
    }

    /// Waits for the running reads, which would keep the store open.
    @Override
    public void close() {
        threads.close();
    }

    /// The store as the scans of a plan read it, on any thread.
    private record PlanReader(ByteReader stored) implements ByteReader {
        @Override
        public byte @Nullable [] get(ColumnFamily family, byte[] key) {
            return stored.get(family, key);
        }

        @Override
        public ByteCursor scan(
                ColumnFamily family, byte[] from, byte @Nullable [] to, boolean descending) {
            return new ReadaheadCursor(stored, family, new Span(from, to), descending, _ -> {});
        }
    }
}
