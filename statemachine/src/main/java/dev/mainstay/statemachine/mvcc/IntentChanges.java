package dev.mainstay.statemachine.mvcc;

import dev.mainstay.statemachine.mvcc.ChangeRows.KeyChange;
import dev.mainstay.statemachine.storage.ByteBatch;
import dev.mainstay.statemachine.storage.ByteReader;
import dev.mainstay.statemachine.storage.ColumnFamily;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Lists the keys that the intents of a committed transaction wrote, in key order and from any key
/// on. The list is the same however far folding has come. It includes deletions of absent keys,
/// whose `previous` is 0.
///
/// Folding stores the changes in rows of [IntentRows#CHANGES], each under the revision and its last
/// key. The changes after the last such row follow from the remaining intents.
public final class IntentChanges {
    /// The most changes in one row, and so in one step of garbage collection.
    public static final int ROW_KEYS_MAX = 500;

    private static final long READ_BYTES_MAX = 1 << 20;
    private static final Key FIRST = Key.copyOf();

    private final ByteReader stored;
    private final LargeTransactions large;

    /// @param stored the rows as they are stored, without an [IntentOverlay]
    public IntentChanges(ByteReader stored, LargeTransactions large) {
        this.stored = stored;
        this.large = large;
    }

    /// Records folded changes, which follow those recorded before.
    public static void put(long revision, List<KeyChange> changes, ByteBatch batch) {
        for (int from = 0; from < changes.size(); from += ROW_KEYS_MAX) {
            var some = changes.subList(from, Math.min(changes.size(), from + ROW_KEYS_MAX));
            var row = new ByteSink(32 * some.size());
            some.forEach(change -> change.encode(row));
            var key = IntentRows.CHANGES.row(revision, some.getLast().key());
            batch.put(ColumnFamily.STAGE, key, row.toByteArray());
        }
    }

    static List<KeyChange> decode(byte[] row) {
        var source = new ByteSource(row);
        var changes = new ArrayList<KeyChange>();
        while (source.remaining() > 0) {
            changes.add(KeyChange.decode(source));
        }
        return changes;
    }

    /// Returns the next few changes whose keys are at least `from`, or none at the end.
    List<KeyChange> changes(long revision, Key from) {
        var changes = folded(revision, from);
        var set = unfoldedSet(revision);
        if (set == null || !changes.isEmpty()) {
            return changes;
        }
        long bytes = 0;
        try (var intents = IntentRows.WRITES.scan(stored, set, new KeyRange(from, null), false)) {
            while (changes.size() < ROW_KEYS_MAX && bytes < READ_BYTES_MAX && intents.next()) {
                var key = IntentRows.key(intents.key());
                var intent = StoredIntent.decode(intents.value());
                changes.add(new KeyChange(key, intent.isPut(), previous(key, intent)));
                bytes += intent.payload().length;
            }
        }
        return changes;
    }

    private long previous(Key key, StoredIntent intent) {
        if (!intent.isUnfolded()) {
            return intent.previous();
        }
        var old = stored.get(ColumnFamily.CURRENT, key.bytes());
        return old == null ? 0 : VersionRecords.modRevision(old);
    }

    /// Returns the lowest key in any of the ranges that `revision` wrote, or null.
    ///
    /// @param ranges sorted by their first keys
    public @Nullable Key firstWithin(long revision, List<KeyRange> ranges) {
        var keys = new ArrayDeque<Key>();
        for (var range : ranges) {
            while (!keys.isEmpty() && keys.getFirst().compareTo(range.from()) < 0) {
                keys.removeFirst();
            }
            if (keys.isEmpty() && !keys.addAll(keys(revision, range.from()))) {
                return null;
            }
            if (range.contains(keys.getFirst())) {
                return keys.getFirst();
            }
        }
        return null;
    }

    private List<Key> keys(long revision, Key from) {
        var folded = folded(revision, from);
        var set = unfoldedSet(revision);
        if (set == null || !folded.isEmpty()) {
            return folded.stream().map(KeyChange::key).toList();
        }
        try (var intents = IntentRows.WRITES.scan(stored, set, new KeyRange(from, null), false)) {
            return intents.next() ? List.of(IntentRows.key(intents.key())) : List.of();
        }
    }

    private List<KeyChange> folded(long revision, Key from) {
        var start = IntentRows.CHANGES.row(revision, from);
        var end = IntentRows.CHANGES.row(revision + 1, FIRST);
        try (var rows = stored.scan(ColumnFamily.STAGE, start, end, false)) {
            var changes = rows.next() ? decode(rows.value()) : new ArrayList<KeyChange>();
            changes.removeIf(change -> change.key().compareTo(from) < 0);
            return changes;
        }
    }

    private @Nullable IntentSet unfoldedSet(long revision) {
        return large.sets().stream()
                .filter(set -> set.revision() == revision)
                .findAny()
                .orElse(null);
    }
}
