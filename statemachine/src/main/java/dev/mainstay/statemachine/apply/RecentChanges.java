package dev.mainstay.statemachine.apply;

import dev.mainstay.statemachine.feed.Change;
import dev.mainstay.statemachine.feed.RevisionChanges;
import dev.mainstay.statemachine.mvcc.ChangeRows;
import dev.mainstay.statemachine.mvcc.Key;
import dev.mainstay.statemachine.mvcc.KeyRange;
import dev.mainstay.statemachine.storage.ByteReader;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The stored changes, deletions included, against which the ranges that a transaction relied on
/// are checked. Apply thread.
///
/// The newest changes are kept in memory, from the first check on, up to [#BYTES_MAX]. A
/// transaction that read before them is checked by one pass over `changes`. Both ways give the same
/// answer, so members decide alike whatever each has in memory.
final class RecentChanges {

    static final long BYTES_MAX = 32 << 20;

    /// What a change takes in memory beside its key's bytes.
    private static final int CHANGE_BYTES = 130;

    private static final long NOT_LOADED = Long.MAX_VALUE;

    private final ByteReader rows;
    private final long bytesMax;
    private final TreeMap<Key, Long> changedAt = new TreeMap<>();
    private final ArrayDeque<KeyChange> order = new ArrayDeque<>();
    private long bytes;

    /// All changes with a higher revision are in memory.
    private long completeAfter = NOT_LOADED;

    RecentChanges(ByteReader rows, long bytesMax) {
        this.rows = rows;
        this.bytesMax = bytesMax;
    }

    private record KeyChange(Key key, long revision) {}

    /// @param range the place of the range in its list
    /// @param revision of the key's newest stored change
    record Hit(int range, Key key, long revision) {}

    /// The lowest key that changed after `revision`, in the first range that has one; else null.
    @Nullable Hit firstChanged(List<KeyRange> ranges, long revision) {
        if (completeAfter == NOT_LOADED) {
            load(revision);
        }
        if (revision < completeAfter) {
            return scan(ranges, revision);
        }
        for (int i = 0; i < ranges.size(); i++) {
            var range = ranges.get(i);
            if (range.isEmpty()) {
                continue;
            }
            var to = range.to();
            var within =
                    to == null
                            ? changedAt.tailMap(range.from(), true)
                            : changedAt.subMap(range.from(), true, to, false);
            for (var entry : within.entrySet()) {
                if (entry.getValue() > revision) {
                    return new Hit(i, entry.getKey(), entry.getValue());
                }
            }
        }
        return null;
    }

    private @Nullable Hit scan(List<KeyRange> ranges, long revision) {
        Hit hit = null;
        var earlier = union(ranges);
        try (var walk = ChangeRows.walk(rows, revision + 1)) {
            for (var part = walk.nextPart(); part != null; part = walk.nextPart()) {
                for (var touched : part.touched()) {
                    var key = touched.key();
                    var around = earlier.floorEntry(key);
                    if (around != null && around.getValue().contains(key)) {
                        int first = 0;
                        while (!ranges.get(first).contains(key)) {
                            first++;
                        }
                        hit = new Hit(first, key, part.revision());
                        earlier = union(ranges.subList(0, first));
                    } else if (hit != null
                            && key.compareTo(hit.key) <= 0
                            && ranges.get(hit.range).contains(key)) {
                        hit = new Hit(hit.range, key, part.revision());
                    }
                }
            }
        }
        return hit;
    }

    /// The same keys as ranges that do not overlap, by their first key.
    private static NavigableMap<Key, KeyRange> union(List<KeyRange> ranges) {
        var union = new TreeMap<Key, KeyRange>();
        for (var range : ranges.stream().sorted(Comparator.comparing(KeyRange::from)).toList()) {
            var last = union.isEmpty() ? null : union.lastEntry().getValue();
            var to = range.to();
            if (range.isEmpty()) {
                continue;
            }
            if (last == null || !last.contains(range.from())) {
                union.put(range.from(), range);
            } else if (to == null || !last.contains(to)) {
                union.put(last.from(), new KeyRange(last.from(), to));
            }
        }
        return union;
    }

    /// The batch with these changes was written.
    void add(List<RevisionChanges> revised, long bound) {
        if (completeAfter != NOT_LOADED) {
            for (var one : revised) {
                for (Change change : one.changes()) {
                    add(change.key(), one.revision());
                }
            }
            while (!order.isEmpty() && order.getFirst().revision <= bound) {
                forgetOldest();
            }
        }
    }

    int size() {
        return changedAt.size();
    }

    private void load(long after) {
        completeAfter = after;
        try (var walk = ChangeRows.walk(rows, after + 1)) {
            for (var part = walk.nextPart(); part != null; part = walk.nextPart()) {
                for (var touched : part.touched()) {
                    add(touched.key(), part.revision());
                }
            }
        }
    }

    private void add(Key key, long revision) {
        if (revision <= completeAfter) {
            return;
        }
        changedAt.put(key, revision);
        order.add(new KeyChange(key, revision));
        bytes += bytes(key);
        while (bytes > bytesMax) {
            forgetOldest();
        }
    }

    /// The map may hold an earlier copy of the key than the queue does.
    private static long bytes(Key key) {
        return CHANGE_BYTES + 2L * key.length();
    }

    private void forgetOldest() {
        var oldest = order.remove();
        changedAt.remove(oldest.key, oldest.revision);
        bytes -= bytes(oldest.key);
        completeAfter = Math.max(completeAfter, oldest.revision);
    }
}
