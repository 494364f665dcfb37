package dev.mainstay.sql.spill;

import dev.mainstay.sql.error.Interrupts;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.function.Function;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/// Iterates over the keys of a [SpillMap] in either direction. The map may be written, spilled and
/// rolled back between two steps: each step finds the key that then follows the last key taken. Not
/// thread-safe.
public final class SpillCursor {

    private static final byte[] ABOVE_ALL_KEYS = {(byte) 0xFF};

    private final SpillMap map;
    private final boolean isDescending;
    private final byte @Nullable [] end;

    /// One head for each run, the newest run first.
    private final List<Head> heads = new ArrayList<>(0);

    /// The generation of the map in which the heads were positioned.
    private int generation = -1;

    /// The first key of all heads.
    private byte @Nullable [] spilledKey;

    /// The last key taken, or the bound at which the cursor begins.
    private byte[] place;

    private boolean isPlaceIncluded;

    /// A run's next key, and the position of that key's newest version.
    private static final class Head {

        private final RunPosition position;
        private byte @Nullable [] key;

        private Head(SortedRun run) {
            position = new RunPosition(run, true);
        }
    }

    SpillCursor(SpillMap map, byte[] from, byte @Nullable [] to, boolean isDescending) {
        this.map = map;
        this.isDescending = isDescending;
        // A descending scan begins below its exclusive upper bound.
        place = isDescending ? (to == null ? ABOVE_ALL_KEYS : to) : from;
        isPlaceIncluded = !isDescending;
        end = isDescending ? from : to;
    }

    /// Returns the next key without moving, or null at the end. All versions of the key may have
    /// been rolled back.
    public byte @Nullable [] peek() {
        if (map.isEmpty()) {
            return null;
        }
        if (generation != map.generation) {
            positionHeads();
        }
        var key = first(nextOnHeap(), spilledKey);
        if (key == null || end == null) {
            return key;
        }
        int order = Arrays.compareUnsigned(key, end);
        return (isDescending ? order >= 0 : order < 0) ? key : null;
    }

    /// May return null if `spilledKey` comes first anyway.
    private byte @Nullable [] nextOnHeap() {
        if (isDescending) {
            return map.heap.lowerKey(place);
        }
        if (spilledKey != null && map.isBelowHeap(spilledKey)) {
            return null;
        }
        return isPlaceIncluded ? map.heap.ceilingKey(place) : map.heap.higherKey(place);
    }

    private byte @Nullable [] first(byte @Nullable [] one, byte @Nullable [] other) {
        if (one == null || other == null) {
            return one == null ? other : one;
        }
        return (Arrays.compareUnsigned(one, other) < 0) == isDescending ? other : one;
    }

    /// Moves past the key that [#peek] has just returned. Returns the key's newest version whose
    /// tag passes the test, or null.
    public @Nullable Version take(byte[] key, LongPredicate test) {
        place = key;
        isPlaceIncluded = false;
        var found = map.findOnHeap(key, test);
        if (!Arrays.equals(key, spilledKey)) {
            return found;
        }
        spilledKey = null;
        for (var head : heads) {
            if (Arrays.equals(key, head.key)) {
                if (found == null && head.position.findVersion(key, test)) {
                    found = head.position.version();
                }
                pass(head, key);
            }
            spilledKey = first(spilledKey, head.key);
        }
        return found;
    }

    /// Returns an iterator over what `reader` makes of the remaining keys. The reader must [#take]
    /// its key, and returns null to leave the key out.
    public <T extends @Nullable Object> Iterator<T> iterator(Function<byte[], @Nullable T> reader) {
        return new Iterator<>() {
            private @Nullable T next;

            @Override
            public boolean hasNext() {
                for (byte[] key; next == null && (key = peek()) != null; ) {
                    Interrupts.check();
                    next = reader.apply(key);
                }
                return next != null;
            }

            @Override
            public T next() {
                var found = hasNext() ? next : null;
                if (found == null) {
                    throw new NoSuchElementException();
                }
                next = null;
                return found;
            }
        };
    }

    private void positionHeads() {
        heads.clear();
        spilledKey = null;
        for (var run : map.runs.reversed()) {
            var head = new Head(run);
            head.position.seek(place, !isDescending && !isPlaceIncluded);
            settle(head);
            heads.add(head);
            spilledKey = first(spilledKey, head.key);
        }
        generation = map.generation;
    }

    private void pass(Head head, byte[] key) {
        var position = head.position;
        if (isDescending) {
            position.seek(key, false);
        } else if (position.isAt(key)) {
            position.advance();
            // A key may have millions of versions.
            if (position.isAt(key)) {
                position.seek(key, true);
            }
        }
        settle(head);
    }

    /// Finds a head's next key that was not removed: at its position, or before it when descending.
    private void settle(Head head) {
        var position = head.position;
        while (true) {
            var key = isDescending ? position.previousKey() : position.key();
            var removed = key == null ? null : position.run.removedRange(key);
            if (removed == null) {
                head.key = key;
                if (isDescending && key != null) {
                    position.seek(key, false);
                }
                return;
            }
            position.seek(isDescending ? removed.from() : removed.to(), false);
        }
    }
}
