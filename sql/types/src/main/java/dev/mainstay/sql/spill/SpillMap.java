package dev.mainstay.sql.spill;

import dev.mainstay.sql.memory.WorkArea;
import dev.mainstay.statemachine.tuning.Thresholds;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.LongPredicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A sorted map from byte keys to all their versions, of any size. Not thread-safe.
///
/// The newest versions are on the heap. [#spill] moves them into a [SortedRun], and merges
/// [#FAN_IN] runs of one tier into a run of the next. So the number of runs, and with it the map's
/// memory, grows only with the logarithm of the size. A write never reads a run.
///
/// Every version has a sequence number. The runs hold consecutive ranges of these numbers, so a
/// rollback drops whole runs and hides a part of at most one.
public final class SpillMap implements AutoCloseable {

    /// A test that every tag passes, and that therefore finds the newest version.
    public static final LongPredicate NEWEST = _ -> true;

    /// What [#findTag] returns if no version passes the test.
    public static final long NO_TAG = -1;

    private static final int FAN_IN = Thresholds.of(8, 3);

    /// The heap bytes of a version, beside those of its key and value.
    private static final long OVERHEAD = 120;

    /// The newest version of each key that has a version on the heap.
    final TreeMap<byte[], HeapVersion> heap = new TreeMap<>(Arrays::compareUnsigned);

    /// The oldest run first.
    final List<SortedRun> runs = new ArrayList<>(0);

    /// Counts the changes of `runs`, after which cursors must find their positions again.
    int generation;

    /// The versions on the heap in the order of their writes.
    private final ArrayList<HeapVersion> order = new ArrayList<>();

    private final Supplier<TempFile> files;
    private final long heapLimit;
    private WorkArea area;
    private long heapBytes;
    private long addedBytes;
    private long sequence;

    /// No key of the map is greater. A scan in key order thus finds its next row absent at once.
    private byte[] highest = {};

    /// No key on the heap is less. A scan of the runs thus rarely searches the heap.
    private byte[] lowestOnHeap = {};

    /// The last key that no run had. A statement looks up each key several times.
    private byte @Nullable [] absent;

    @SuppressWarnings("ArrayRecordComponent")
    record HeapVersion(byte[] key, long sequence, Version version, @Nullable HeapVersion before) {

        @Nullable Version find(LongPredicate test) {
            for (var one = this; one != null; one = one.before) {
                if (test.test(one.version.tag())) {
                    return one.version;
                }
            }
            return null;
        }
    }

    /// @param heapLimit the bytes on the heap at which the map is full
    public SpillMap(long heapLimit, Supplier<TempFile> files) {
        this.heapLimit = heapLimit;
        this.files = files;
        area = new WorkArea(heapLimit);
    }

    /// Returns an estimate of the heap bytes that a version takes.
    public static long heapBytes(byte[] key, byte @Nullable [] value) {
        return OVERHEAD + key.length + (value == null ? 0 : value.length);
    }

    /// Adds a key's newest version. The map keeps both arrays. The caller spills the map when it is
    /// full.
    public void add(byte[] key, long tag, byte @Nullable [] value) {
        var version = new Version(tag, value);
        lowestOnHeap = heap.isEmpty() || isBelowHeap(key) ? key : lowestOnHeap;
        order.add(
                heap.compute(key, (_, before) -> new HeapVersion(key, sequence, version, before)));
        sequence++;
        highest = isAboveAll(key) ? key : highest;
        heapBytes += heapBytes(key, value);
        addedBytes += heapBytes(key, value);
    }

    /// Like [#add], but first spills the map if it is full.
    public void put(byte[] key, long tag, byte @Nullable [] value) {
        if (isFull()) {
            spill();
        }
        add(key, tag, value);
    }

    /// Tests the tags of a key's versions, newest first, and returns the first version that passes.
    public @Nullable Version find(byte[] key, LongPredicate test) {
        var version = findOnHeap(key, test);
        var position = version == null ? findInRuns(key, test) : null;
        return position == null ? version : position.version();
    }

    /// Like [#find], but returns only the tag, or [#NO_TAG].
    public long findTag(byte[] key, LongPredicate test) {
        var version = findOnHeap(key, test);
        if (version != null) {
            return version.tag();
        }
        var position = findInRuns(key, test);
        return position == null ? NO_TAG : position.tag();
    }

    /// Like [#find], but ignores the versions that were spilled.
    public @Nullable Version findOnHeap(byte[] key, LongPredicate test) {
        var newest = heap.isEmpty() || isAboveAll(key) || isBelowHeap(key) ? null : heap.get(key);
        return newest == null ? null : newest.find(test);
    }

    /// Whether a key precedes all that were added since the last spill.
    boolean isBelowHeap(byte[] key) {
        return Arrays.compareUnsigned(key, lowestOnHeap) < 0;
    }

    private boolean isAboveAll(byte[] key) {
        return Arrays.compareUnsigned(key, highest) > 0;
    }

    private @Nullable RunPosition findInRuns(byte[] key, LongPredicate test) {
        if (runs.isEmpty() || isAboveAll(key) || Arrays.equals(key, absent)) {
            return null;
        }
        long hash = KeyFilter.hash(key);
        for (int i = runs.size() - 1; i >= 0; i--) {
            var position = runs.get(i).find(key, hash, test);
            if (position != null) {
                return position;
            }
        }
        absent = NEWEST.equals(test) ? key.clone() : absent;
        return null;
    }

    /// Returns a cursor over the keys `from <= key < to`.
    ///
    /// @param to null for no upper bound
    public SpillCursor cursor(byte[] from, byte @Nullable [] to, boolean isDescending) {
        return new SpillCursor(this, from, to, isDescending);
    }

    /// Visits, in ascending order, the keys whose only version is on the heap.
    public void forEachSoleVersionOnHeap(BiConsumer<byte[], Version> action) {
        heap.forEach((key, newest) -> {
            if (newest.before == null && findInRuns(key, NEWEST) == null) {
                action.accept(key, newest.version);
            }
        });
    }

    /// Whether the map has no version. May be false for a map whose runs are wholly hidden.
    public boolean isEmpty() {
        return heap.isEmpty() && runs.isEmpty();
    }

    public boolean hasSpilled() {
        return !runs.isEmpty();
    }

    /// Whether the versions on the heap exceed their limit, or the node is short of memory.
    public boolean isFull() {
        return area.isExceededBy(heapBytes) && heapBytes >= Thresholds.leastBatchBytes(addedBytes);
    }

    /// Like [#isFull], but ignores the node's memory.
    public boolean isAboveLimit() {
        return heapBytes > Math.max(heapLimit, Thresholds.leastBatchBytes(addedBytes));
    }

    public long heapBytes() {
        return heapBytes;
    }

    /// Returns the argument for [#rollbackTo].
    public long mark() {
        return sequence;
    }

    /// Removes the versions that were added since a mark.
    public void rollbackTo(long mark) {
        while (!order.isEmpty() && order.getLast().sequence >= mark) {
            var last = order.removeLast();
            heapBytes -= heapBytes(last.key, last.version.value());
            if (last.before == null) {
                heap.remove(last.key);
            } else {
                heap.put(last.key, last.before);
            }
        }
        while (!runs.isEmpty() && runs.getLast().firstSequence >= mark) {
            runs.removeLast().close();
            generation++;
        }
        if (!runs.isEmpty()) {
            runs.getLast().rollbackTo(mark);
        }
    }

    /// Removes all versions of the keys `from <= key < to`. A rollback does not restore them.
    public void remove(byte[] from, byte[] to) {
        runs.forEach(run -> run.remove(from, to));
        generation++;
        removeFromHeap(List.copyOf(heap.subMap(from, to).keySet()));
    }

    /// Removes the versions that these keys have on the heap. A rollback does not restore them.
    public void removeFromHeap(Collection<byte[]> keys) {
        var removed = new HashSet<Long>();
        for (var key : keys) {
            for (var one = heap.remove(key); one != null; one = one.before) {
                heapBytes -= heapBytes(key, one.version.value());
                removed.add(one.sequence);
            }
        }
        if (!removed.isEmpty()) {
            order.removeIf(one -> removed.contains(one.sequence));
        }
    }

    /// Moves the versions on the heap into a run, and merges the runs that are due. A failure loses
    /// no version.
    public void spill() {
        flush();
        for (var compaction = dueMerge(); compaction != null; compaction = dueMerge()) {
            compaction.write();
            finish(compaction);
        }
    }

    /// Like [#spill], for a caller that merges by [#dueMerge] and [#finish].
    public void flush() {
        if (order.isEmpty()) {
            return;
        }
        try (var writer = new RunWriter(files.get(), order.size())) {
            for (var newest : heap.values()) {
                for (var one = newest; one != null; one = one.before) {
                    writer.add(one.key, one.sequence, one.version.tag(), one.version.value());
                }
            }
            runs.add(writer.finish(order.getFirst().sequence, 0));
        }
        clearHeap();
    }

    /// Writes versions without values straight into a new run, for a caller that merges by
    /// [#dueMerge] and [#finish]. A failure adds none of them.
    ///
    /// @param tags in strictly ascending order of their keys
    public void addRun(List<Map.Entry<byte[], Integer>> tags) {
        flush();
        try (var writer = new RunWriter(files.get(), tags.size())) {
            long next = sequence;
            for (var entry : tags) {
                writer.add(entry.getKey(), next++, entry.getValue(), null);
            }
            runs.add(writer.finish(sequence, 0));
        }
        sequence += tags.size();
        highest = isAboveAll(tags.getLast().getKey()) ? tags.getLast().getKey() : highest;
        clearHeap();
    }

    private void clearHeap() {
        heap.clear();
        order.clear();
        heapBytes = 0;
        area = new WorkArea(heapLimit);
        absent = null;
        generation++;
    }

    /// Returns the next merge, or null if none is due.
    public @Nullable RunCompaction dueMerge() {
        for (int first = 0; first + FAN_IN <= runs.size(); first++) {
            if (runs.get(first).tier == runs.get(first + FAN_IN - 1).tier) {
                return new RunCompaction(runs.subList(first, first + FAN_IN), files.get());
            }
        }
        return null;
    }

    /// Replaces the inputs of a merge by the run that it has written.
    public void finish(RunCompaction compaction) {
        var output = Objects.requireNonNull(compaction.output);
        int first = runs.indexOf(compaction.inputs.getFirst());
        if (first < 0) {
            // The map was closed during the merge.
            output.close();
            return;
        }
        runs.subList(first, first + compaction.inputs.size()).clear();
        runs.add(first, output);
        generation++;
        compaction.inputs.forEach(SortedRun::close);
    }

    /// Removes all versions and deletes the files. The map can then be used again.
    @Override
    public void close() {
        runs.forEach(SortedRun::close);
        runs.clear();
        clearHeap();
    }
}
