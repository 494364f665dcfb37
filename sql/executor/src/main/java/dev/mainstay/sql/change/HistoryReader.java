package dev.mainstay.sql.change;

import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.txn.LostPositions;
import dev.mainstay.statemachine.mvcc.ChangeRows.ChangeSet;
import dev.mainstay.statemachine.mvcc.ChangeRows.KeyChange;
import dev.mainstay.statemachine.mvcc.Forks;
import dev.mainstay.statemachine.mvcc.HistoryHorizon;
import dev.mainstay.statemachine.mvcc.Key;
import dev.mainstay.statemachine.mvcc.ReadView;
import dev.mainstay.statemachine.tuning.Thresholds;
import dev.mainstay.support.LsnText;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Walks the changed keys of committed transactions in commit order, in batches of bounded size.
/// Each batch may use another view, and may end within a transaction. Not thread-safe.
public final class HistoryReader {

    /// The size of one batch.
    static final long BATCH_BYTES = Thresholds.of(1 << 20, 200);

    /// What each key counts against a batch, even if it yields nothing.
    private static final long KEY_BYTES = 20;

    /// All transactions up to this LSN have been visited.
    private long lsn;

    /// The revision that is visible at `lsn`; 0 until a transaction has been visited.
    private long revision;

    /// The number of keys already visited in the next transaction.
    private long seen;

    /// The key from which the intents of the next transaction are still to be visited.
    private Key nextIntent = Key.copyOf();

    /// The bytes that are left of the current batch.
    private long room;

    private @Nullable Visitor open;

    /// Receives the keys of one transaction. A method that returns false has used up its bytes, and
    /// is called again in the next batch.
    public interface Visitor {

        boolean take(ReadView view, ChangeSet part, KeyChange touched, long bytesMax);

        /// Returns whether the visitor needs any of a large transaction's intents from a key on.
        default boolean wantsIntentsFrom(Key key) {
            return true;
        }

        /// Ends the transaction, after its last key.
        default boolean finish(ReadView view, long bytesMax) {
            return true;
        }

        /// Returns roughly how many bytes the visitor has produced since the last call.
        long takeBytes();
    }

    /// @param after the LSN after which to begin
    public HistoryReader(long after) {
        // LSNs are unsigned in SQL, and no real LSN reaches the sign bit.
        lsn = after < 0 ? Long.MAX_VALUE : after;
    }

    /// Returns the value that a transaction has written, or throws 72000.
    public static byte[] written(ReadView view, Key key, ChangeSet transaction) {
        var version = view.history().written(key, transaction.revision());
        if (version == null) {
            throw new SqlException(
                    SqlState.SNAPSHOT_TOO_OLD,
                    "changes at " + LsnText.of(transaction.lsn()) + " are no longer kept");
        }
        return version.value();
    }

    /// Returns the LSN up to which all transactions have been visited.
    public long lsn() {
        return lsn;
    }

    public boolean isWithinTransaction() {
        return open != null;
    }

    /// Throws 72000 if the view lacks some of the history that is still to be read, or if the
    /// position is of a lost history.
    private void checkKept(ReadView view) {
        LostPositions.checkLsn(Forks.of(view), lsn);
        checkNotBefore(view.history().begin());
    }

    /// Like [#checkKept], for a reader that must also stay above a database's [HistoryHorizon].
    void checkReadable(ReadView view, int database) {
        long horizon = HistoryHorizon.of(view, database);
        if (revision < horizon) {
            checkNotBefore(view.history().lsnOf(horizon));
        }
    }

    private void checkNotBefore(long begin) {
        if (lsn < begin) {
            throw new SqlException(
                            SqlState.SNAPSHOT_TOO_OLD,
                            "changes after " + LsnText.of(lsn) + " are no longer kept")
                    .withDetail("What was committed after " + LsnText.of(begin) + " still is.")
                    .withHint(
                            "To begin with the rows that the tables have now, give NULL as the"
                                    + " position.");
        }
    }

    /// Reads one batch. Returns whether the view has nothing more.
    ///
    /// @param visitors gets the first part of each transaction, and returns null to end the batch
    ///   before that transaction
    public boolean read(ReadView view, Function<ChangeSet, @Nullable Visitor> visitors) {
        boolean isKnownKept = revision > 0 && revision >= view.historyFloor();
        if (!isKnownKept) {
            checkKept(view);
        }
        var timed = view.history().timestamps();
        room = BATCH_BYTES;
        try (var changes =
                isKnownKept ? view.history().from(revision + 1) : view.history().after(lsn)) {
            var part = changes.nextPart();
            while (part != null) {
                var visitor =
                        open != null ? open : room > 0 ? visitors.apply(timed.apply(part)) : null;
                open = visitor;
                if (visitor == null) {
                    return false;
                }
                var first = part;
                for (long passed = 0;
                        part != null && part.revision() == first.revision();
                        part = changes.nextPart()) {
                    if (!takePart(visitor, view, timed.apply(part), passed)) {
                        return false;
                    }
                    passed += part.touched().size();
                }
                if (!finish(visitor, view, first)) {
                    return false;
                }
            }
        }
        lsn = Math.max(lsn, view.position().lsn());
        return true;
    }

    /// @param passed the number of keys in the transaction's earlier parts
    private boolean takePart(Visitor visitor, ReadView view, ChangeSet part, long passed) {
        for (; seen - passed < part.touched().size(); seen++) {
            if (!take(visitor, view, part, part.touched().get((int) (seen - passed)))) {
                return false;
            }
        }
        return !part.hasIntents() || takeIntents(visitor, view, part);
    }

    private boolean take(Visitor visitor, ReadView view, ChangeSet part, KeyChange touched) {
        boolean isWhole = room > 0 && visitor.take(view, part, touched, room);
        room -= visitor.takeBytes() + KEY_BYTES;
        return isWhole;
    }

    private boolean takeIntents(Visitor visitor, ReadView view, ChangeSet part) {
        var history = view.history();
        while (visitor.wantsIntentsFrom(nextIntent)) {
            var some = history.intentChanges(part.revision(), nextIntent);
            if (some.isEmpty()) {
                break;
            }
            for (var touched : some) {
                boolean isChange = touched.isPut() || touched.previous() > 0;
                if (isChange && !take(visitor, view, part, touched)) {
                    return false;
                }
                nextIntent = touched.key().successor();
            }
        }
        return true;
    }

    private boolean finish(Visitor visitor, ReadView view, ChangeSet transaction) {
        boolean isWhole = visitor.finish(view, room);
        room -= visitor.takeBytes();
        if (isWhole) {
            nextIntent = Key.copyOf();
            lsn = transaction.lsn();
            revision = transaction.revision();
            open = null;
            seen = 0;
        }
        return isWhole;
    }
}
