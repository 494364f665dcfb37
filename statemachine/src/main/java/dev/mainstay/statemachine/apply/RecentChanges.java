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

/// Finds the stored changes, deletions included, that conflict with the ranges a transaction has
/// read. Apply thread only.
///
/// From the first check on, the newest changes are cached, up to [#BYTES_MAX]. An older transaction
/// is checked by one scan of `changes`. Both ways give the same result, so all members decide alike
/// whatever they have cached.
final class RecentChanges {

    static final long BYTES_MAX = 32 << 20;

    /// The memory overhead of one change.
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

    /// A changed key within a range.
    ///
    /// @param range the index of the range in its list
    /// @param revision the revision of the key's newest stored change
    record Hit(int range, Key key, long revision) {}

    /// Returns the lowest key that changed after `revision` in the first range that has such a key,
    /// or null.
    @Nullable Hit firstChanged(List<KeyRange> ranges, long revision) {
        if (completeAfter == NOT_LOADED && !rows.bypassesCaches()) {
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

    /// Merges overlapping ranges, and indexes the result by start key.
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

    /// Adds the changes of a written batch, and evicts the changes at or below revision `bound`.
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
        assert order.isEmpty() || order.getLast().revision <= revision
                : "revision " + revision + " follows " + order.getLast();
        changedAt.put(key, revision);
        order.add(new KeyChange(key, revision));
        bytes += bytes(key);
        while (bytes > bytesMax) {
            forgetOldest();
        }
    }

    /// Counts the key twice, because the map and the queue may hold different copies.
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
