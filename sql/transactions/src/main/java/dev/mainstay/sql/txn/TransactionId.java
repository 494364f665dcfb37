package dev.mainstay.sql.txn;

import dev.mainstay.sql.txn.store.ReplicatedStore;
import dev.mainstay.statemachine.command.Command.Expect;
import dev.mainstay.statemachine.command.Command.Write;
import dev.mainstay.statemachine.mvcc.Key;
import java.util.List;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// The id of one transaction, assigned when it is first needed. Not thread-safe.
final class TransactionId {
    private final ReplicatedStore store;

    /// Is called with each new id before the id is used.
    private final LongConsumer begun;

    /// Returns an id that the leader of the transaction's locks knows already, or 0.
    private final LongSupplier guarded;

    private long number;

    /// Whether the client or the store may know the id.
    private boolean isPublished;

    /// The key among the [RunningTransactions] that is still to be deleted, if any.
    private @Nullable Key marker;

    TransactionId(ReplicatedStore store, LongConsumer begun, LongSupplier guarded) {
        this.guarded = guarded;
        this.store = store;
        this.begun = begun;
    }

    long get() {
        if (number == 0) {
            // A commit under a published id cannot be repeated, so a switchover must hold it back.
            long known = isPublished ? 0 : guarded.getAsLong();
            number = known == 0 ? store.newId() : known;
            begun.accept(number);
        }
        return number;
    }

    /// Like [#get], but the id can no longer change, because others may ask about it.
    long publish() {
        isPublished = true;
        return get();
    }

    /// Like [#publish], for an id that snapshots must know: see [RunningTransactions].
    ///
    /// @param announcement tells the leader that the transaction runs, and returns a number for it
    long show(LongSupplier announcement) {
        if (number == 0) {
            marker = RunningTransactions.marker(announcement.getAsLong());
            number = RunningTransactions.add(store, marker);
            begun.accept(number);
        }
        return publish();
    }

    /// Makes the commit delete the marker. If the commit fails, the leader deletes it.
    void finish(List<Write> writes, List<Expect> expects) {
        if (marker != null) {
            writes.add(new Write.Delete(marker));
            expects.add(new Expect.Present(marker));
            marker = null;
        }
    }

    void end() {
        if (marker != null) {
            RunningTransactions.remove(store, marker);
            marker = null;
        }
    }

    /// Returns the id, or 0 if none is assigned.
    long known() {
        return number;
    }

    boolean isPublished() {
        return isPublished;
    }

    /// Drops the id so that a retried commit takes a new one. Returns false if the id is published.
    boolean discard() {
        number = isPublished ? number : 0;
        return !isPublished;
    }
}
