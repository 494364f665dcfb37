package dev.mainstay.sql.table.scan;

import dev.mainstay.sql.error.Interrupts;
import dev.mainstay.sql.spill.SpillMap;
import dev.mainstay.sql.txn.Transaction;
import dev.mainstay.statemachine.mvcc.ChangeRows;
import dev.mainstay.statemachine.mvcc.History;
import dev.mainstay.statemachine.mvcc.KeyRange;
import dev.mainstay.statemachine.mvcc.Position;
import dev.mainstay.statemachine.mvcc.ReadView;
import dev.mainstay.statemachine.storage.ByteCursor;
import dev.mainstay.statemachine.tuning.Thresholds;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The keys in some ranges that were written or deleted between two states of the store, found in
/// its history. Reading only these keys replaces a comparison of whole ranges. Belongs to one
/// thread.
///
/// The history lacks the rows of a private range, so the ranges must not have been loaded between
/// the states.
public final class RangeChanges implements AutoCloseable {
    /// Reading a row by its key takes about as long as scanning this many.
    private static final int ROWS_PER_LOOKUP = 20;

    /// Walking this many bytes of LSN takes about as long as scanning one row.
    private static final long LSN_BYTES_PER_ROW = 200;

    /// Smaller tables count as having this many rows, since either way is fast for them.
    private static final long ROWS_MIN = Thresholds.of(20_000, 100);

    private static final byte[] NOTHING = {};

    private final SpillMap keys;

    /// How many more changes may be noted before a scan is cheaper.
    private long room;

    private long count;

    /// A range whose changes are wanted, apart from those of one revision.
    ///
    /// @param ignored 0 for none
    public record Wanted(KeyRange range, long ignored) {}

    private RangeChanges(Transaction transaction, long room) {
        keys = new SpillMap(transaction.collectionLimit(), transaction.tempDirectory());
        this.room = room;
    }

    /// Returns null if the history is gone, or if scanning the ranges is cheaper.
    ///
    /// @param transaction only lends its directory: the result may outlive it
    /// @param rows about how many keys each range has
    public static @Nullable RangeChanges find(
            Position since, ReadView now, List<Wanted> wanted, long rows, Transaction transaction) {
        long scanned = Math.max(rows, ROWS_MIN) * wanted.size();
        if (!now.hasHistory()
                || now.historyFloor() > since.revision()
                || now.position().lsn() - since.lsn() > scanned * LSN_BYTES_PER_ROW) {
            return null;
        }
        var found = new RangeChanges(transaction, scanned / ROWS_PER_LOOKUP);
        boolean isComplete = false;
        try {
            isComplete = found.walk(now.history(), since.revision(), wanted);
            return isComplete ? found : null;
        } finally {
            if (!isComplete) {
                found.close();
            }
        }
    }

    private boolean walk(History history, long since, List<Wanted> wanted) {
        try (var changes = history.from(since + 1)) {
            for (var part = changes.nextPart();
                    part != null && room >= 0;
                    part = changes.nextPart()) {
                Interrupts.check();
                for (var one : wanted) {
                    if (part.revision() != one.ignored) {
                        part.touched().stream()
                                .filter(change -> one.range.contains(change.key()))
                                .forEach(this::note);
                        if (part.hasIntents()) {
                            visitIntents(history, part.revision(), one.range, this::note);
                        }
                    }
                }
            }
        }
        return room >= 0;
    }

    /// Passes on the changes that a large transaction's intents made in a range, until `goesOn`
    /// returns false.
    static void visitIntents(
            History history,
            long revision,
            KeyRange range,
            Predicate<ChangeRows.KeyChange> goesOn) {
        for (var from = range.from(); range.contains(from); ) {
            Interrupts.check();
            var changes = history.intentChanges(revision, from);
            for (var change : changes) {
                if (range.contains(change.key()) && !goesOn.test(change)) {
                    return;
                }
            }
            if (changes.isEmpty()) {
                return;
            }
            from = changes.getLast().key().successor();
        }
    }

    /// Returns whether there is room for more changes.
    private boolean note(ChangeRows.KeyChange change) {
        keys.put(change.key().bytes(), 0, NOTHING);
        count++;
        return --room >= 0;
    }

    /// Returns the number of changes, which is at least that of the keys.
    public long count() {
        return count;
    }

    /// Returns the records that a state has under the changed keys of a range, in key order.
    public ByteCursor records(ReadView view, byte[] from, byte[] to) {
        var changed = keys.cursor(from, to, false);
        return new ByteCursor() {
            private byte[] key = NOTHING;
            private byte[] value = NOTHING;

            @Override
            public boolean next() {
                for (var next = changed.peek(); next != null; next = changed.peek()) {
                    Interrupts.check();
                    var _ = changed.take(next, SpillMap.NEWEST);
                    var record = view.record(next);
                    if (record != null) {
                        key = next;
                        value = record;
                        return true;
                    }
                }
                return false;
            }

            @Override
            public byte[] key() {
                return key;
            }

            @Override
            public byte[] value() {
                return value;
            }

            @Override
            public void close() {}
        };
    }

    @Override
    public void close() {
        keys.close();
    }
}
