package dev.mainstay.sql.txn;

import dev.mainstay.sql.error.Interrupts;
import dev.mainstay.sql.spill.TempDirectory;
import dev.mainstay.sql.spill.TempFile;
import dev.mainstay.statemachine.mvcc.ByteSink;
import dev.mainstay.statemachine.mvcc.ByteSource;
import dev.mainstay.statemachine.mvcc.Key;
import dev.mainstay.statemachine.mvcc.KeyRange;
import dev.mainstay.statemachine.mvcc.Keyspace;
import dev.mainstay.statemachine.mvcc.Position;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableSet;
import org.jspecify.annotations.Nullable;

/// The ranges of a read set. Not thread-safe.
///
/// Ranges that are too many for the heap and for one command move to a temporary file, and a few
/// coarse ranges cover them from then on. [RangeValidation] checks the exact ranges, so the coarse
/// ones can conflict only with what is committed while the commit is on its way.
final class ReadRanges {

    /// The length of the prefix that the keys of one table or index share.
    private static final int STORAGE_PREFIX = 1 + Integer.BYTES;

    /// The longest bound of a coarse range, if longer bounds take too much room.
    private static final int BOUND_BYTES_MAX = 256;

    /// The heap bytes of a range, beside its bounds.
    private static final int OVERHEAD = 100;

    private final TempDirectory temp;
    private final long heapLimit;

    /// The exact ranges that are not in the file.
    private List<KeyRange> exact = new ArrayList<>();

    /// Ranges that cover those in the file.
    private List<KeyRange> coarse = List.of();

    private @Nullable TempFile file;

    /// The lengths of the file's blocks.
    private final List<Integer> blocks = new ArrayList<>(0);

    /// How many more bytes of ranges may be added before the next [#shrink].
    private long room;

    /// The position since which no range may have changed.
    private Position since = Position.EMPTY;

    /// A savepoint.
    record State(int count, Position since) {}

    /// @param heapLimit the bytes of ranges on the heap, and so in the commit, at which they spill
    ReadRanges(TempDirectory temp, long heapLimit) {
        this.temp = temp;
        this.heapLimit = heapLimit;
        room = heapLimit;
    }

    /// Adds a range that was read at a position, and that [#rollbackTo] may remove.
    void add(KeyRange range, Position position) {
        since = isEmpty() || position.revision() < since.revision() ? position : since;
        exact.add(range);
    }

    /// Adds a range that stays until the transaction ends.
    void addScanned(KeyRange range, Position position) {
        add(range, position);
        room -= bytes(range);
        if (room < 0) {
            shrink();
        }
    }

    private void shrink() {
        exact = union(exact);
        if (bytes(exact) + bytes(coarse) > heapLimit * 3 / 4) {
            spill();
            coarse = coarsen(forCommit());
            exact = new ArrayList<>();
        }
        long used = bytes(exact) + bytes(coarse);
        // The ranges of different tables are never joined, and may exceed the limit.
        room = Math.max(heapLimit - used, used / 3);
    }

    private void spill() {
        var block = new ByteSink(1 << 10);
        for (var range : exact) {
            var to = range.to();
            block.blob(range.from().bytes()).blob(to == null ? new byte[0] : to.bytes());
        }
        file = file == null ? temp.get() : file;
        file.append(block.toByteArray(), block.size());
        blocks.add(block.size());
    }

    boolean isEmpty() {
        return exact.isEmpty() && coarse.isEmpty();
    }

    /// Returns whether [#forCommit] may cover keys that were not read.
    boolean isCoarse() {
        return !coarse.isEmpty();
    }

    /// Returns a new list of ranges that cover all that were read.
    List<KeyRange> forCommit() {
        var all = new ArrayList<>(exact);
        all.addAll(coarse);
        return all;
    }

    Position since() {
        return since;
    }

    /// Returns whether one of the keys lies in a range that was read.
    boolean containsAny(NavigableSet<Key> keys) {
        if (containsAny(exact, keys)) {
            return true;
        }
        if (file == null || !containsAny(coarse, keys)) {
            return false;
        }
        long offset = 0;
        for (int length : blocks) {
            Interrupts.check();
            var block = new byte[length];
            file.read(offset, block, length);
            offset += length;
            if (containsAny(decode(new ByteSource(block)), keys)) {
                return true;
            }
        }
        return false;
    }

    private static boolean containsAny(List<KeyRange> ranges, NavigableSet<Key> keys) {
        return ranges.stream().anyMatch(range -> range.containsAny(keys));
    }

    private static List<KeyRange> decode(ByteSource block) {
        var ranges = new ArrayList<KeyRange>();
        while (block.remaining() > 0) {
            var from = Key.wrap(block.blob());
            var to = block.blob();
            ranges.add(new KeyRange(from, to.length == 0 ? null : Key.wrap(to)));
        }
        return ranges;
    }

    State mark() {
        return new State(exact.size(), since);
    }

    /// Removes the ranges that were added since a savepoint. Not after [#addScanned].
    void rollbackTo(State state) {
        exact.subList(state.count, exact.size()).clear();
        since = state.since;
    }

    void close() {
        if (file != null) {
            file.close();
        }
    }

    private static long bytes(List<KeyRange> ranges) {
        return ranges.stream().mapToLong(ReadRanges::bytes).sum();
    }

    private static long bytes(KeyRange range) {
        var to = range.to();
        return (long) OVERHEAD + range.from().length() + (to == null ? 0 : to.length());
    }

    /// Returns a range with short bounds that covers the given one.
    private static KeyRange shorten(KeyRange range) {
        var from = range.from();
        var to = range.to();
        return new KeyRange(
                from.length() > BOUND_BYTES_MAX
                        ? Key.wrap(Arrays.copyOf(from.bytes(), BOUND_BYTES_MAX))
                        : from,
                to != null && to.length() > BOUND_BYTES_MAX ? shortKeyAbove(to) : to);
    }

    /// The key's first byte names its keyspace, and is never 255.
    private static Key shortKeyAbove(Key key) {
        int length = BOUND_BYTES_MAX;
        while (key.bytes()[length - 1] == (byte) 0xFF) {
            length--;
        }
        var above = Arrays.copyOf(key.bytes(), length);
        above[length - 1]++;
        return Key.wrap(above);
    }

    /// Returns ranges that cover the given ones in half of the heap limit, if they can. Neighbours
    /// within one table or index are joined in pairs, and only then are long bounds cut.
    private List<KeyRange> coarsen(List<KeyRange> ranges) {
        var joined = union(ranges);
        while (bytes(joined) > heapLimit / 2) {
            var fewer = join(joined, true);
            if (fewer.size() == joined.size()) {
                return union(joined.stream().map(ReadRanges::shorten).toList());
            }
            joined = fewer;
        }
        return joined;
    }

    /// Returns the same keys as ranges that are sorted, not empty, and do not overlap.
    static List<KeyRange> union(List<KeyRange> ranges) {
        var sorted =
                ranges.stream()
                        .filter(range -> !range.isEmpty())
                        .sorted(Comparator.comparing(KeyRange::from))
                        .toList();
        return join(sorted, false);
    }

    private static List<KeyRange> join(List<KeyRange> sorted, boolean joinsPairs) {
        var joined = new ArrayList<KeyRange>();
        for (int i = 0; i < sorted.size(); i++) {
            var next = sorted.get(i);
            var last = joined.isEmpty() ? null : joined.getLast();
            boolean isPair = joinsPairs && i % 2 == 1;
            if (last != null
                    && (last.contains(next.from())
                            || (isPair && haveSameStorage(last.from(), next.from())))) {
                joined.set(joined.size() - 1, span(last, next));
            } else {
                joined.add(next);
            }
        }
        return joined;
    }

    private static KeyRange span(KeyRange first, KeyRange second) {
        var end = first.to();
        var other = second.to();
        boolean isLonger = end != null && (other == null || other.compareTo(end) > 0);
        return isLonger ? new KeyRange(first.from(), other) : first;
    }

    private static boolean haveSameStorage(Key one, Key other) {
        int common = Arrays.mismatch(one.bytes(), other.bytes());
        return common >= STORAGE_PREFIX && one.bytes()[0] == Keyspace.TABLE;
    }
}
