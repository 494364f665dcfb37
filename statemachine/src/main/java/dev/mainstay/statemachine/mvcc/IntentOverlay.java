package dev.mainstay.statemachine.mvcc;

import dev.mainstay.statemachine.storage.ByteCursor;
import dev.mainstay.statemachine.storage.ByteReader;
import dev.mainstay.statemachine.storage.ByteReader.Peeked;
import dev.mainstay.statemachine.storage.ByteReader.Span;
import dev.mainstay.statemachine.storage.ColumnFamily;
import java.util.Arrays;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Shows the stored rows as if the intents of all committed transactions were folded. So every
/// reader of versions sees a large transaction whole from its commit on, and needs to know nothing
/// of intents. As thread-safe as the reader below it.
///
/// A key has at most one unfolded committed intent, and no newer version than that intent. For such
/// a key:
///
/// - `current` shows the intent.
/// - `ended` shows the stored record of `current` under the intent's revision, to point reads.
/// - `ended_key` lists the intent's revision, to scans. It does so even if the intent ended no
///   version, which the search for a past version rightly takes for an absent key.
public final class IntentOverlay implements ByteReader {
    private static final byte[] NOTHING = {};

    private final ByteReader stored;
    private final Supplier<List<IntentSet>> committed;

    /// @param committed supplies the committed transactions of the state that `stored` shows
    public IntentOverlay(ByteReader stored, Supplier<List<IntentSet>> committed) {
        this.stored = stored;
        this.committed = committed;
    }

    /// Returns a reader for a snapshot with this metadata; the snapshot itself if all is folded.
    static ByteReader of(ByteReader snapshot, StateMetadata metadata) {
        var committed = metadata.large().committed();
        return committed.isEmpty() ? snapshot : new IntentOverlay(snapshot, () -> committed);
    }

    @Override
    public byte @Nullable [] get(ColumnFamily family, byte[] key) {
        for (var set : committed.get()) {
            if (family == ColumnFamily.CURRENT) {
                var intent = unfolded(set, Key.wrap(key));
                if (intent != null) {
                    return intent.record(set.revision());
                }
            } else if (family == ColumnFamily.ENDED && BigEndian.int64(key, 0) == set.revision()) {
                var ended = Arrays.copyOfRange(key, Long.BYTES, key.length);
                if (unfolded(set, Key.wrap(ended)) != null) {
                    return stored.get(ColumnFamily.CURRENT, ended);
                }
            }
        }
        return stored.get(family, key);
    }

    private @Nullable StoredIntent unfolded(IntentSet set, Key key) {
        var intent = IntentRows.WRITES.find(stored, set, key);
        return intent != null && intent.isUnfolded() ? intent : null;
    }

    @Override
    public ByteCursor scan(
            ColumnFamily family, byte[] from, byte @Nullable [] to, boolean descending) {
        var cursor = stored.scan(family, from, to, descending);
        for (var set : committed.get()) {
            if (family == ColumnFamily.CURRENT) {
                cursor = withRecords(cursor, set, KeyRange.copyOf(from, to), descending);
            } else if (family == ColumnFamily.ENDED_KEY) {
                cursor = withEnds(cursor, set, from, to, descending);
            }
        }
        return cursor;
    }

    private ByteCursor withRecords(
            ByteCursor below, IntentSet set, KeyRange range, boolean descending) {
        if (set.within(range).isEmpty()) {
            return below;
        }
        return new IntentCursor(
                below,
                IntentRows.WRITES.scan(stored, set, range, descending),
                descending,
                (key, intent) -> new IntentCursor.Row(key.bytes(), intent.record(set.revision())));
    }

    /// The bounds are escaped keys, which a revision may follow.
    private ByteCursor withEnds(
            ByteCursor below,
            IntentSet set,
            byte[] from,
            byte @Nullable [] to,
            boolean descending) {
        var keys =
                new KeyRange(
                        VersionRecords.unescape(from),
                        to == null ? null : VersionRecords.unescape(to).successor());
        if (set.within(keys).isEmpty()) {
            return below;
        }
        var bounds = KeyRange.copyOf(from, to);
        return new IntentCursor(
                below,
                IntentRows.WRITES.scan(stored, set, keys, descending),
                descending,
                (key, _) -> {
                    var row = VersionRecords.endedKey(key, set.revision());
                    return new IntentCursor.Row(
                            row, bounds.contains(Key.wrap(row)) ? NOTHING : null);
                });
    }

    @Override
    public ByteCursor scanOnce(ColumnFamily family, byte[] from, byte[] to) {
        return isAffected(family, from, to)
                ? scan(family, from, to, false)
                : stored.scanOnce(family, from, to);
    }

    @Override
    public long count(ColumnFamily family, byte[] from, byte @Nullable [] to) {
        return isAffected(family, from, to)
                ? ByteReader.super.count(family, from, to)
                : stored.count(family, from, to);
    }

    @Override
    public @Nullable Peeked peek(ColumnFamily family, byte[] key) {
        for (var set : committed.get()) {
            if (family == ColumnFamily.CURRENT && set.spans(Key.wrap(key))) {
                return null;
            }
        }
        return stored.peek(family, key);
    }

    @Override
    public @Nullable List<byte[]> peekKeys(ColumnFamily family, Span span, long bytesMax) {
        return isAffected(family, span.from(), span.to())
                ? null
                : stored.peekKeys(family, span, bytesMax);
    }

    private boolean isAffected(ColumnFamily family, byte[] from, byte @Nullable [] to) {
        return family == ColumnFamily.CURRENT
                && committed.get().stream()
                        .anyMatch(set -> !set.within(KeyRange.copyOf(from, to)).isEmpty());
    }
}
