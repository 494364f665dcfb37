package dev.mainstay.sql.txn;

import dev.mainstay.statemachine.mvcc.CatalogPrefix;
import dev.mainstay.statemachine.mvcc.Key;
import dev.mainstay.statemachine.mvcc.Keyspace;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// What one transaction says of rows whose keys alone would mislead whoever has waited for them:
/// those that got another primary key go on there, and those that were deleted are gone, though
/// another row may have their key. One thread.
///
/// It stands in notes in the store, which are needed no longer than statements run. A note's key is
/// the catalog's byte, [#MOVED] and the row's key as others knew it; its value is the new one, or
/// empty.
public final class RowMoves {

    private static final byte MOVED = CatalogPrefix.MOVED_ROW;
    private static final byte[] NOWHERE = {};

    /// Notes deleted by one command.
    private static final int PIECE = 5_000;

    private final Transaction transaction;
    private final ReplicatedStore replica;
    private final PrivateRanges fresh;

    /// By which keys others know the rows that this transaction has moved.
    private final Map<Key, Key> origins = new HashMap<>();

    /// What `origins` said before each change of it.
    private final List<Change> changes = new ArrayList<>();

    private record Change(Key key, @Nullable Key before) {}

    RowMoves(Transaction transaction, ReplicatedStore replica, PrivateRanges fresh) {
        this.fresh = fresh;
        this.transaction = transaction;
        this.replica = replica;
    }

    /// Where a row went, and the revision since when it is there.
    ///
    /// @param to null if it was deleted
    public record Move(byte @Nullable [] to, long revision) {}

    /// This transaction gives a row another key, and is about to write it there.
    public void moved(byte[] from, byte[] to) {
        inserted(to);
        var origin = origin(from);
        if (origin != null) {
            transaction.put(key(origin.bytes()), to);
            set(Key.wrap(to), origin);
        }
    }

    /// This transaction deletes a row.
    public void deleted(byte[] row) {
        if (!origins.isEmpty() && origins.containsKey(Key.wrap(row))) {
            var origin = origin(row);
            if (origin != null) {
                transaction.put(key(origin.bytes()), NOWHERE);
            }
        }
    }

    /// This transaction is about to write a new row. What had its key before was deleted.
    public void inserted(byte[] row) {
        if (transaction.hasWritten(row) && !transaction.hasWritten(key(row))) {
            transaction.put(key(row), NOWHERE);
        }
    }

    /// Null if nobody else knows the row.
    private @Nullable Key origin(byte[] row) {
        var now = Key.wrap(row);
        var origin = origins.get(now);
        if (origin != null) {
            set(now, null);
            return origin;
        }
        return transaction.hasWritten(key(row)) ? null : now;
    }

    private void set(Key now, @Nullable Key origin) {
        var before = origin == null ? origins.remove(now) : origins.put(now, origin);
        changes.add(new Change(now, before));
    }

    int mark() {
        return changes.size();
    }

    void rollbackTo(int mark) {
        while (changes.size() > mark) {
            var change = changes.removeLast();
            if (change.before == null) {
                origins.remove(change.key);
            } else {
                origins.put(change.key, change.before);
            }
        }
    }

    /// What other transactions have done with the row that had this key in the statement's
    /// snapshot, or at revision `since` if that is later; null if the row is still there.
    ///
    /// Other rows may have had the key meanwhile and left notes of their own. So only the first
    /// note counts, and only if the row lasted until then.
    public @Nullable Move find(byte[] row, long since) {
        long from = Math.max(since, snapshotRevision());
        var now = replica.record(row);
        if (fresh.contains(row) || (now != null && ReadSet.revision(now) <= from)) {
            return null;
        }
        try (var view = replica.open()) {
            var note = view.history().firstWrittenAfter(Key.wrap(key(row)), from);
            if (note == null) {
                return now != null && replica.hasLasted(row, from) ? null : new Move(null, from);
            }
            boolean isMoved =
                    note.value().length > 0
                            && (from < view.historyFloor()
                                    || view.history()
                                            .hasLasted(Key.wrap(row), from, note.modRevision()));
            return new Move(isMoved ? note.value() : null, note.modRevision());
        }
    }

    /// Whether another transaction has changed the row since the statement's snapshot, and code
    /// within the statement wrote the row last.
    public boolean endsInCode(byte[] row) {
        var own = transaction.buffer.get(row);
        return own != null
                && own.depth() > transaction.views().depth()
                && !fresh.contains(row)
                && ReadSet.revision(replica.record(row)) > snapshotRevision();
    }

    private long snapshotRevision() {
        return transaction.views().seen().view().position().revision();
    }

    private static byte[] key(byte[] row) {
        return ByteBuffer.allocate(row.length + 2)
                .put(Keyspace.CATALOG)
                .put(MOVED)
                .put(row)
                .array();
    }

    /// Deletes notes that are no newer than `revision`.
    static void forget(Transaction transaction, long revision) {
        int count = 0;
        byte[] end = {Keyspace.CATALOG, MOVED + 1};
        try (var notes = transaction.scan(key(new byte[0]), end, false)) {
            while (count < PIECE && notes.next()) {
                if (notes.revision() <= revision) {
                    transaction.delete(notes.key());
                    count++;
                }
            }
        }
    }
}
