package dev.mainstay.sql.txn;

import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.StatementErrors;
import dev.mainstay.sql.txn.store.Recency;
import dev.mainstay.sql.txn.store.ReplicatedStore;
import dev.mainstay.sql.txn.store.ReplicatedStore.Effects;
import dev.mainstay.statemachine.mvcc.Keyspace;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/// Saves a plain INSERT, and an UPDATE or DELETE of one row, the round trip to a majority that a
/// strict read costs. Thread-safe.
///
/// A leader that has applied everything it knows to be committed has all acknowledged writes,
/// unless another node was elected without its knowledge. So the statement assumes that its node
/// still leads, and the assumption is checked before it can have any effect. A commit that is
/// applied in the same term proves it. In a later term it is enough that the catalog has not
/// changed, and that no sequence of the statement has been set. An error reaches the client only
/// after a strict read.
public final class LeaderSnapshots {

    /// The claim that this node led in `term` at the time `nanos`, with a state at `revision`.
    record Leadership(long term, long nanos, long revision) {}

    private final ReplicatedStore store;

    /// The latest claim that a majority has confirmed. Volatile: written by [#prove].
    private volatile Leadership proven = new Leadership(0, 0, 0);

    LeaderSnapshots(ReplicatedStore store) {
        this.store = store;
    }

    /// Begins a statement with an unproven snapshot. Returns false and does nothing if this node
    /// does not lead.
    public boolean beginStatement(Transaction transaction) {
        long term = store.term();
        if (term == 0) {
            return false;
        }
        var views = transaction.snapshots();
        if (views.assumed != null && views.assumed.term != term) {
            checkHarmless(views, views.assumed);
        }
        long nanos = System.nanoTime();
        store.awaitCaughtUp();
        transaction.beginStatement(false);
        views.assumed = new Leadership(term, nanos, views.current().view().position().revision());
        views.isAssuming = true;
        return true;
    }

    /// Notes that the current statement has drawn from the sequence with this storage number.
    ///
    /// @param watch returns a test of whether the sequence has been set since
    public void dependOn(Transaction transaction, int storage, Supplier<BooleanSupplier> watch) {
        var views = transaction.snapshots();
        // A read lease proves that no other node has led yet.
        if (views.isAssuming && !(store.holdsReadLease() && store.term() != 0)) {
            views.assumedSequences.computeIfAbsent(storage, _ -> watch.get());
        }
    }

    /// Has a majority confirm that this node leads, which proves all assumptions made so far.
    /// Called before a switchover, so that open transactions do not fail because of later DDL.
    public void prove() {
        var now = new Leadership(store.term(), System.nanoTime(), 0);
        store.open(Recency.STRICT).close();
        if (now.term != 0 && store.term() == now.term) {
            proven = now;
        }
    }

    /// Checks a failed statement that began with [#beginStatement]. Throws 40001 if a stale
    /// snapshot may have caused the failure, and 57P03 if that cannot be determined.
    public void checkError(Transaction transaction) {
        if (!wasFresh(transaction)) {
            throw stale();
        }
    }

    /// Returns whether the current statement's snapshot had all acknowledged commits, and false if
    /// this node has lost its leadership since. Throws 57P03 if no majority answers.
    public boolean wasFresh(Transaction transaction) {
        var views = transaction.snapshots();
        var assumed = views.assumed;
        if (assumed == null || !views.isAssuming || isProven(assumed)) {
            return true;
        }
        boolean isLeased = transaction.recency().mode() == Recency.Mode.LEASED;
        store.open(isLeased ? Recency.LEASED : Recency.STRICT).close();
        return store.term() == assumed.term;
    }

    /// Returns effects that can commit only if the assumption was true or harmless. Throws 40001 if
    /// it is known to be neither.
    Effects guard(TransactionSnapshots views, Effects effects) {
        var assumed = views.assumed;
        if (assumed == null || effects.lockTerm() == assumed.term || isProven(assumed)) {
            return effects;
        }
        if (effects.lockTerm() == 0 && store.term() == assumed.term) {
            return effects.under(effects.id(), assumed.term);
        }
        checkHarmless(views, assumed);
        return effects;
    }

    private boolean isProven(Leadership assumed) {
        var known = proven;
        return known.term == assumed.term && known.nanos - assumed.nanos > 0;
    }

    private void checkHarmless(TransactionSnapshots views, Leadership assumed) {
        if (!isProven(assumed)) {
            store.open(Recency.STRICT).close();
            var epoch = store.record(Keyspace.CATALOG_EPOCH.bytes());
            if (ReadSet.revision(epoch) > assumed.revision
                    || views.assumedSequences.values().stream()
                            .anyMatch(BooleanSupplier::getAsBoolean)) {
                throw stale();
            }
        }
    }

    private static SqlException stale() {
        return StatementErrors.leaderChanged()
                .withDetail("A statement may have missed what the new leader had committed.")
                .withHint("The transaction might succeed if retried.");
    }
}
