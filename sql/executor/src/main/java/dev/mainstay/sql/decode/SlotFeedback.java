package dev.mainstay.sql.decode;

import dev.mainstay.sql.change.SlotStore;
import dev.mainstay.sql.change.StoredSlot;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.txn.TransactionManager;
import java.util.concurrent.TimeUnit;

/// Stores the positions that the client of a stream confirms. Each store is a commit, so they are
/// throttled. Not thread-safe.
///
/// The log also grows by the leader's upkeep, which every commit causes some time later. So while
/// nothing but slots is written, the pause between two stores doubles, and an idle cluster comes to
/// rest.
final class SlotFeedback {

    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(200);
    private static final long IDLE_PAUSE_NANOS_MAX = TimeUnit.HOURS.toNanos(1);

    private final TransactionManager transactions;
    private final String slot;
    private long confirmed;
    private long stored;
    private long storedNanos = System.nanoTime() - PAUSE_NANOS;
    private long idlePauseNanos = PAUSE_NANOS;

    SlotFeedback(TransactionManager transactions, StoredSlot slot) {
        this.transactions = transactions;
        this.slot = slot.name();
        stored = slot.lsn();
    }

    void confirm(long lsn) {
        confirmed = Math.max(confirmed, lsn);
    }

    /// Stores the confirmed position if that is due.
    ///
    /// @param lastWriteLsn see [LogicalDecoder#lastWriteLsn]
    void storeIfDue(long lastWriteLsn) {
        boolean isIdle = lastWriteLsn <= stored;
        if (confirmed <= stored
                || System.nanoTime() - storedNanos < (isIdle ? idlePauseNanos : PAUSE_NANOS)) {
            return;
        }
        try (var view = transactions.store().open()) {
            stored = Math.max(stored, StoredSlot.find(view, slot).settled(view).lsn());
        }
        if (confirmed > stored) {
            store();
            idlePauseNanos =
                    isIdle ? Math.min(IDLE_PAUSE_NANOS_MAX, 2 * idlePauseNanos) : PAUSE_NANOS;
        }
    }

    /// Ends the stream.
    ///
    /// @param firstSent the LSN of the first message that the client was sent; 0 if there was none
    void end(long firstSent) {
        store();
        if (firstSent > stored) {
            new SlotStore(transactions).noteFailure(slot, "");
        }
    }

    /// Stores the confirmed position, and that the slot was in use until now.
    private void store() {
        try {
            new SlotStore(transactions).confirm(slot, confirmed, true);
            stored = Math.max(stored, confirmed);
        } catch (SqlException _) {
            // Without a leader, or on a full disk, the slot stays behind until the next attempt.
        }
        storedNanos = System.nanoTime();
    }
}
