package dev.mainstay.sql.txn;

import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.txn.store.ReplicatedStore;
import dev.mainstay.statemachine.command.Command.Expect;
import dev.mainstay.statemachine.command.Command.Write;
import dev.mainstay.statemachine.mvcc.CatalogPrefix;
import dev.mainstay.statemachine.mvcc.Key;
import dev.mainstay.statemachine.mvcc.KeyRange;
import dev.mainstay.statemachine.mvcc.Keyspace;
import dev.mainstay.statemachine.mvcc.ReadView;
import dev.mainstay.statemachine.mvcc.VersionRecords;
import dev.mainstay.statemachine.tuning.Thresholds;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/// Key ranges whose rows have become unreachable: those of a dropped table, and those that a failed
/// transaction had stored ahead of its commit. A marker key in the store names each range, and the
/// leader deletes the rows in batches. A range that others have seen is one of the [RetainedRanges]
/// first.
///
/// A marker's key is the catalog's byte, the marker's kind, and the start of the range. The value
/// of a [#DEAD] or [#RETAINED] marker is the end of the range. The value of a [#LOADING] marker is
/// the id of the load, followed by the end of the range.
public final class DeadRanges {

    static final byte DEAD = CatalogPrefix.DEAD_RANGE;
    static final byte RETAINED = CatalogPrefix.RETAINED_RANGE;
    static final byte LOADING = CatalogPrefix.RANGE_BEING_LOADED;

    /// The most rows that one command deletes. All other writes wait while each member reads them.
    private static final int PIECE = Thresholds.of(5_000, 50);

    /// The most bytes that one command deletes.
    private static final long PIECE_BYTES = 2 << 20;

    private static final byte[] NOTHING = {};

    private DeadRanges() {}

    static byte[] key(byte kind, byte[] from) {
        return ByteBuffer.allocate(from.length + 2)
                .put(Keyspace.CATALOG)
                .put(kind)
                .put(from)
                .array();
    }

    static byte[] filling(byte[] to, long id) {
        return ByteBuffer.allocate(to.length + 8).putLong(id).put(to).array();
    }

    /// Returns the start of the range if the key is a [#LOADING] marker, else null. The loading
    /// transaction's commit deletes that marker.
    public static byte @Nullable [] loadedRangeStart(Key note) {
        var bytes = note.bytes();
        return bytes.length > 2 && bytes[0] == Keyspace.CATALOG && bytes[1] == LOADING
                ? from(bytes)
                : null;
    }

    /// Returns whether the deletion of a range has begun, so that its rows and their history are
    /// incomplete. The first batch deletes the range's marker, whose own history shows that.
    ///
    /// @param from the start of the range: the prefix of a storage, or of its large values
    /// @param revision a revision at which the range was in use; at least the history floor
    public static boolean isPurged(ReadView view, byte[] from, long revision) {
        var marker = key(DEAD, from);
        return view.record(marker) == null
                && view.history().deletionOf(Key.wrap(marker)) > revision;
    }

    /// Returns the error for a reader that needs rows of a range that [#isPurged].
    public static SqlException purged(String table) {
        return new SqlException(
                        SqlState.SNAPSHOT_TOO_OLD,
                        "the old rows of \"" + table + "\" are no longer kept")
                .withDetail(
                        "The table was dropped, truncated or rewritten, and its rows have been"
                                + " deleted since.")
                .withHint(
                        "Such rows are kept for ha.history_retention, unless they exceed"
                                + " ha.history_retention_bytes or the disk is short.");
    }

    /// Marks the ranges of loads for deletion if their transactions have ended without a commit.
    static void abandon(Transaction transaction, LongPredicate isOver) {
        var kind = key(LOADING, NOTHING);
        try (var notes = transaction.scan(kind, after(kind), false)) {
            while (notes.next()) {
                int length = notes.value().length - notes.valueOffset();
                var value = ByteBuffer.wrap(notes.value(), notes.valueOffset(), length);
                // A load that has committed since the snapshot is over too. Its marker is gone, and
                // would fail the whole collection with a conflict.
                if (isOver.test(value.getLong()) && transaction.getNewest(notes.key()) != null) {
                    var to = new byte[value.remaining()];
                    value.get(to);
                    // A commit with an unknown outcome may still arrive. This must precede the
                    // delete, since own writes are not added to the read set.
                    transaction.readSet().expectPresent(notes.key());
                    transaction.delete(notes.key());
                    transaction.put(key(DEAD, from(notes.key())), to);
                }
            }
        }
    }

    static byte[] from(byte[] note) {
        return Arrays.copyOfRange(note, 2, note.length);
    }

    /// Deletes one batch of rows of a dead range. Returns false if there is nothing to delete now.
    static boolean deleteBatch(ReplicatedStore store) {
        var kind = key(DEAD, NOTHING);
        try (var view = store.open();
                var notes = view.records(kind, after(kind), false)) {
            if (!notes.next()) {
                return false;
            }
            var note = Key.wrap(notes.key());
            var from = from(note.bytes());
            var to =
                    Arrays.copyOfRange(
                            notes.value(), VersionRecords.SQL_HEADER, notes.value().length);
            var end = endOfPiece(view, from, to);
            var writes = new ArrayList<Write>();
            writes.add(new Write.Delete(note));
            if (end.length > 0) {
                writes.add(new Write.Put(Key.wrap(key(DEAD, end)), to));
            }
            var seen = new Expect.AtRevision(note, VersionRecords.modRevision(notes.value()));
            var piece = new KeyRange(Key.wrap(from), Key.wrap(end.length > 0 ? end : to));
            // A conflict means that another node has deleted this batch, or that a large
            // transaction is still being folded into the range.
            var purge =
                    ReplicatedStore.Effects.purging(piece, store.newId(), writes, List.of(seen));
            return store.commit(purge) == ReplicatedStore.CommitResult.COMMITTED;
        }
    }

    /// Returns the first key after the batch, or an empty key if the batch covers the whole range.
    private static byte[] endOfPiece(ReadView view, byte[] from, byte[] to) {
        int count = 0;
        long bytes = 0;
        try (var rows = view.records(from, to, false)) {
            while (rows.next()) {
                if (count == PIECE || bytes >= PIECE_BYTES) {
                    return rows.key();
                }
                count++;
                bytes += rows.value().length;
            }
            return NOTHING;
        }
    }

    /// Returns the exclusive end of the keys that begin with `prefix`, whose last byte must not be
    /// 255.
    static byte[] after(byte[] prefix) {
        var end = prefix.clone();
        end[end.length - 1]++;
        return end;
    }
}
