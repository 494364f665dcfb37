package dev.mainstay.sql.txn;

import dev.mainstay.statemachine.command.Command.Expect;
import dev.mainstay.statemachine.command.Command.Write;
import dev.mainstay.statemachine.mvcc.CatalogPrefix;
import dev.mainstay.statemachine.mvcc.Key;
import dev.mainstay.statemachine.mvcc.KeyRange;
import dev.mainstay.statemachine.mvcc.Keyspace;
import dev.mainstay.statemachine.mvcc.ReadView;
import dev.mainstay.statemachine.mvcc.VersionRecords;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/// Ranges of rows that nobody can reach any more: those of a dropped table, and those that a
/// transaction had stored ahead before it failed. Notes in the store name them; the node that leads
/// deletes the rows piece by piece.
///
/// A note's key is the catalog's byte, its kind, and where the range begins. The value of [#LEFT]
/// is where it ends; that of [#FILLING] has the transaction's number before it.
public final class DeadRanges {

    static final byte LEFT = CatalogPrefix.DEAD_RANGE;
    static final byte FILLING = CatalogPrefix.RANGE_BEING_LOADED;

    /// Rows deleted by one command: every other write waits until each member has read them.
    private static final int PIECE = 5_000;

    /// The same for large rows.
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

    /// Where the range begins whose rows a transaction had stored ahead, if this is the key of its
    /// note, which the commit deletes; else null.
    public static byte @Nullable [] filledAhead(Key note) {
        var bytes = note.bytes();
        return bytes.length > 2 && bytes[0] == Keyspace.CATALOG && bytes[1] == FILLING
                ? from(bytes)
                : null;
    }

    /// Turns notes of transactions that are over into those of ranges to delete.
    static void abandon(Transaction transaction, LongPredicate isOver) {
        var kind = key(FILLING, NOTHING);
        try (var notes = transaction.scan(kind, after(kind), false)) {
            while (notes.next()) {
                int length = notes.value().length - notes.valueOffset();
                var value = ByteBuffer.wrap(notes.value(), notes.valueOffset(), length);
                if (isOver.test(value.getLong())) {
                    var to = new byte[value.remaining()];
                    value.get(to);
                    // First: it would not be relied on once it is an own write. The transaction may
                    // have committed since the note was read.
                    transaction.readSet().expectPresent(notes.key());
                    transaction.delete(notes.key());
                    transaction.put(key(LEFT, from(notes.key())), to);
                }
            }
        }
    }

    private static byte[] from(byte[] note) {
        return Arrays.copyOfRange(note, 2, note.length);
    }

    /// Deletes a piece of one range; false if there is none.
    static boolean deletePiece(ReplicatedStore replica) {
        var kind = key(LEFT, NOTHING);
        try (var view = replica.open();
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
                writes.add(new Write.Put(Key.wrap(key(LEFT, end)), to));
            }
            var seen = new Expect.AtRevision(note, VersionRecords.modRevision(notes.value()));
            var piece = new KeyRange(Key.wrap(from), Key.wrap(end.length > 0 ? end : to));
            // If another node was faster, the next note is its.
            var _ =
                    replica.commit(
                            ReplicatedStore.Effects.purging(
                                    piece, replica.newId(), writes, List.of(seen)));
            return true;
        }
    }

    /// The first key behind the piece, or nothing if that has all rows.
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

    /// The end of all keys that begin with `prefix`, whose last byte is not 255.
    private static byte[] after(byte[] prefix) {
        var end = prefix.clone();
        end[end.length - 1]++;
        return end;
    }
}
