package dev.mainstay.sql.txn;

import dev.mainstay.sql.error.Interrupts;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.spill.SpillMap;
import dev.mainstay.sql.spill.TempDirectory;
import dev.mainstay.sql.txn.lock.RowPosition;
import dev.mainstay.sql.txn.store.ReplicatedStore;
import dev.mainstay.statemachine.mvcc.CatalogPrefix;
import dev.mainstay.statemachine.mvcc.Key;
import dev.mainstay.statemachine.mvcc.Keyspace;
import dev.mainstay.statemachine.tuning.Thresholds;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// Lets a statement that waited for a row lock follow the row, as PostgreSQL follows `t_ctid`. The
/// key alone can mislead: an UPDATE may have given the row another primary key, or the row was
/// deleted and a new row has taken its key. One instance per transaction; not thread-safe.
///
/// The writer records both cases in marker keys, which are needed only as long as statements run. A
/// marker's key is the catalog's byte, [#MOVED], and the row's key as other transactions knew it.
/// Its value is the new key, or empty if the row was deleted.
public final class RowMoves {

    private static final byte MOVED = CatalogPrefix.MOVED_ROW;
    private static final byte[] NOWHERE = {};

    /// The marker's value for a row that has moved to another partition. No row's key is that
    /// short.
    private static final byte[] OTHER_PARTITION = {0};

    /// The most markers that one command deletes.
    private static final int PIECE = Thresholds.of(5_000, 3);

    private final Transaction transaction;
    private final ReplicatedStore store;
    private final PrivateRanges privateRanges;

    /// For each row that this transaction has moved, by its new key: the key that other
    /// transactions know. The value is null once the row has left the new key.
    private final SpillMap origins;

    /// @param heapLimit the bytes of moves on the heap at which they spill
    RowMoves(
            Transaction transaction,
            ReplicatedStore store,
            PrivateRanges privateRanges,
            TempDirectory temp,
            long heapLimit) {
        origins = new SpillMap(heapLimit, temp);
        this.privateRanges = privateRanges;
        this.transaction = transaction;
        this.store = store;
    }

    /// A row's new key, and the revision since which it has that key.
    ///
    /// @param to null if the row was deleted
    public record Move(byte @Nullable [] to, long revision) {
        /// Throws 40001 if the row has moved to another partition. As in PostgreSQL, no statement
        /// follows it there.
        public void checkSamePartition() {
            if (Arrays.equals(to, OTHER_PARTITION)) {
                throw SqlErrors.serializationFailure(
                        "tuple to be locked was already moved to another partition due to"
                                + " concurrent update");
            }
        }
    }

    /// Returns the new key in a marker's value, or no bytes if the row has left its table.
    public static byte[] destination(byte[] marker) {
        return Arrays.equals(marker, OTHER_PARTITION) ? NOWHERE : marker;
    }

    /// Records that this transaction deletes a row in order to insert it into another partition.
    public void leftPartition(byte[] row) {
        var origin = origin(row);
        if (origin != null) {
            transaction.put(key(origin), OTHER_PARTITION);
        }
    }

    /// Records that this transaction changes a row's key. Call it before writing the new key.
    public void moved(byte[] from, byte[] to) {
        inserted(to);
        var origin = origin(from);
        if (origin != null) {
            transaction.put(key(origin), to);
            origins.put(to, 0, origin);
        }
    }

    /// Records that this transaction deletes a row.
    public void deleted(byte[] row) {
        var origin = takeOrigin(row);
        if (origin != null) {
            transaction.put(key(origin), NOWHERE);
        }
    }

    /// Records that this transaction is about to insert a row. If it has deleted a row with the
    /// same key, the marker tells the two apart.
    public void inserted(byte[] row) {
        if (transaction.hasWritten(row) && !transaction.hasWritten(key(row))) {
            transaction.put(key(row), NOWHERE);
        }
    }

    /// Returns the key by which other transactions know a row, or null if they do not know the row.
    private byte @Nullable [] origin(byte[] row) {
        var origin = takeOrigin(row);
        if (origin != null) {
            return origin;
        }
        return transaction.hasWritten(key(row)) ? null : row;
    }

    /// Removes and returns the origin of a row, or returns null if the row was not moved.
    private byte @Nullable [] takeOrigin(byte[] row) {
        var newest = origins.find(row, SpillMap.NEWEST);
        var origin = newest == null ? null : newest.value();
        if (origin != null) {
            origins.put(row, 0, null);
        }
        return origin;
    }

    long mark() {
        return origins.mark();
    }

    void rollbackTo(long mark) {
        origins.rollbackTo(mark);
    }

    void close() {
        origins.close();
    }

    /// Returns where other transactions have moved the row that had this key in the statement's
    /// snapshot, or at revision `since` if that is later. Returns null if the row is still there.
    ///
    /// Other rows may have had the key in the meantime and left markers of their own. So only the
    /// first marker counts, and only if the row existed until then.
    public @Nullable Move find(byte[] row, long since) {
        return findAfter(row, Math.max(since, snapshotRevision()));
    }

    /// What a statement sees: the commits up to a revision, and its transaction's earlier commands.
    public record Moment(long revision, int command) {}

    public Moment now() {
        return new Moment(snapshotRevision(), transaction.currentCommand());
    }

    /// Returns the key under which the current statement sees a row that had the key `row` at an
    /// earlier moment of this transaction. Returns null if the row has been deleted.
    ///
    /// @param isLocked whether the row was locked when its key was read
    public byte @Nullable [] follow(byte[] row, Moment then, boolean isLocked) {
        var key = row;
        long from = then.revision;
        boolean isSafe = isLocked || transaction.buffer.seenBy(row, then.command) != null;
        while (!isSafe && from < snapshotRevision()) {
            Interrupts.check();
            var move = findAfter(key, from);
            if (move == null || move.revision > snapshotRevision()) {
                break;
            }
            if (move.to == null) {
                return null;
            }
            key = move.to;
            from = move.revision;
        }
        var own = transaction.buffer.seenBy(key(key), transaction.currentCommand());
        // A marker from before that moment is about a former row with this key.
        if (own == null || transaction.buffer.seenBy(key(key), then.command) != null) {
            return key;
        }
        var to = own.value();
        return to == null || to.length == 0 ? null : to;
    }

    /// Returns the newest committed position of a row, or its last one if it has left its table.
    static RowPosition locate(ReplicatedStore store, RowPosition row) {
        var position = row;
        while (true) {
            var move = findAfter(store, position.key().bytes(), position.revision());
            if (move == null || move.to == null || destination(move.to).length == 0) {
                return position;
            }
            position = new RowPosition(Key.wrap(move.to), move.revision);
        }
    }

    private @Nullable Move findAfter(byte[] row, long from) {
        return privateRanges.contains(row) ? null : findAfter(store, row, from);
    }

    private static @Nullable Move findAfter(ReplicatedStore store, byte[] row, long from) {
        var now = store.record(row);
        if (now != null && ReadSet.revision(now) <= from) {
            return null;
        }
        try (var view = store.open()) {
            var note =
                    store.mayHaveMovedRowsSince(from)
                            ? view.history().firstWrittenAfter(Key.wrap(key(row)), from)
                            : null;
            if (note == null) {
                return now != null && store.hasExistedSince(row, from)
                        ? null
                        : new Move(null, from);
            }
            boolean isMoved =
                    note.value().length > 0
                            && (from < view.historyFloor()
                                    || view.history()
                                            .hasExistedBetween(
                                                    Key.wrap(row), from, note.modRevision()));
            return new Move(isMoved ? note.value() : null, note.modRevision());
        }
    }

    /// Whether another transaction has changed the row since the statement's snapshot, and a
    /// trigger or function within the statement wrote it last.
    public boolean endsInCode(byte[] row) {
        return transaction.buffer.newestDepth(row) > transaction.snapshots().depth()
                && !privateRanges.contains(row)
                && ReadSet.revision(store.record(row)) > snapshotRevision();
    }

    private long snapshotRevision() {
        return transaction.snapshots().current().view().position().revision();
    }

    /// Returns the key of the row that a marker is about, or null if the key is no marker.
    public static byte @Nullable [] rowOf(byte[] marker) {
        return marker.length > 2 && marker[0] == Keyspace.CATALOG && marker[1] == MOVED
                ? Arrays.copyOfRange(marker, 2, marker.length)
                : null;
    }

    private static byte[] key(byte[] row) {
        return ByteBuffer.allocate(row.length + 2)
                .put(Keyspace.CATALOG)
                .put(MOVED)
                .put(row)
                .array();
    }

    private static KeyCursor markers(Transaction transaction) {
        byte[] end = {Keyspace.CATALOG, MOVED + 1};
        return transaction.scan(key(new byte[0]), end, false);
    }

    static boolean hasMarkers(Transaction transaction) {
        try (var markers = markers(transaction)) {
            return markers.next();
        }
    }

    /// Deletes a batch of the markers that are no newer than `revision`. Returns whether more may
    /// be left.
    static boolean forget(Transaction transaction, long revision) {
        int count = 0;
        try (var notes = markers(transaction)) {
            while (count < PIECE && notes.next()) {
                if (notes.revision() <= revision) {
                    transaction.delete(notes.key());
                    count++;
                }
            }
        }
        return count == PIECE;
    }
}
