package dev.mainstay.sql.txn;

import dev.mainstay.sql.error.Interrupts;
import dev.mainstay.sql.spill.TempDirectory;
import dev.mainstay.sql.txn.store.Recency;
import dev.mainstay.sql.txn.store.ReplicatedStore;
import dev.mainstay.statemachine.mvcc.History;
import dev.mainstay.statemachine.mvcc.HistoryHorizon;
import dev.mainstay.statemachine.mvcc.Key;
import dev.mainstay.statemachine.mvcc.KeyRange;
import dev.mainstay.statemachine.mvcc.Keyspace;
import dev.mainstay.statemachine.mvcc.ReadView;
import org.jspecify.annotations.Nullable;

/// The committed rows as of a past revision, read from the history in one view of this node's
/// store. The view keeps that history whatever the floor does meanwhile. Reads see no write of the
/// running transaction, take no lock, and add nothing to its read set. Belongs to one thread.
public final class PastState implements AutoCloseable {

    private final ReadView view;
    private final boolean ownsView;
    private final History history;
    private final long revision;

    private PastState(ReadView view, boolean ownsView, long revision) {
        this.view = view;
        this.ownsView = ownsView;
        this.revision = revision;
        history = view.history();
    }

    /// Returns the revision that was the newest at a point, which is the same on every node. Waits
    /// until this node has every commit up to the point.
    public static long revisionAt(PointInTime point, ReplicatedStore store, int database) {
        try (var view = store.open()) {
            if (point.isReachedBy(view)) {
                return point.revision(view, store, database);
            }
        }
        try (var view = store.open(Recency.STRICT)) {
            return point.revision(view, store, database);
        }
    }

    /// Opens the state at a revision from [#revisionAt], for the transaction's current statement.
    /// It prefers that statement's snapshot, so that REPEATABLE READ keeps the past for a whole
    /// dump.
    public static PastState open(Transaction transaction, long revision) {
        checkNotErased(transaction, revision);
        int database = transaction.databaseOid();
        var snapshot = transaction.snapshots().view();
        if (snapshot.hasHistory() && snapshot.position().revision() >= revision) {
            return checked(snapshot, false, revision, database);
        }
        var view = transaction.store().open();
        try {
            return checked(view, true, revision, database);
        } catch (RuntimeException e) {
            view.close();
            throw e;
        }
    }

    /// Throws 72000 if a revision has been erased, also since the transaction took its snapshot.
    public static void checkNotErased(Transaction transaction, long revision) {
        int database = transaction.databaseOid();
        var store = transaction.store();
        if (revision
                < HistoryHorizon.erased(store.record(HistoryHorizon.erasedKey(database).bytes()))) {
            try (var view = store.open()) {
                throw PointInTime.tooOld("revision " + revision, view, database);
            }
        }
    }

    /// Returns the state of a running statement's snapshot, which no horizon limits. The view must
    /// have reached the revision, and the caller keeps it open.
    public static PastState of(ReadView view, long revision) {
        if (revision < view.historyFloor()) {
            throw PointInTime.tooOld("revision " + revision, view, 0);
        }
        return new PastState(view, false, revision);
    }

    private static PastState checked(ReadView view, boolean ownsView, long revision, int database) {
        if (revision < HistoryHorizon.of(view, database)) {
            throw PointInTime.tooOld("revision " + revision, view, database);
        }
        return new PastState(view, ownsView, revision);
    }

    /// Returns the view that holds the history. It shows the present.
    public ReadView view() {
        return view;
    }

    public long revision() {
        return revision;
    }

    /// Returns whether the rows that begin with this prefix are lost; see [DeadRanges#isPurged].
    /// Such rows must not be read.
    public boolean isPurged(byte[] prefix) {
        return prefix[0] == Keyspace.KV
                ? revision < view.kvFloor()
                : DeadRanges.isPurged(view, prefix, revision);
    }

    public @Nullable StoredValue get(byte[] key) {
        return StoredValue.of(isNewest() ? view.record(key) : history.record(key, revision));
    }

    /// Returns whether the view itself shows this state, so that no history has to be read.
    private boolean isNewest() {
        return revision == view.position().revision();
    }

    /// Scans the rows with `from <= key < to`.
    public KeyCursor scan(byte[] from, byte @Nullable [] to, boolean isDescending) {
        var range = new KeyRange(Key.copyOf(from), to == null ? null : Key.copyOf(to));
        if (isNewest() && !range.isEmpty()) {
            return new CommittedCursor(view.records(from, to, isDescending));
        }
        var stored = history.records(range, revision, isDescending, Interrupts::check);
        return new MergedCursor(
                stored, new WriteBuffer(TempDirectory.SYSTEM, 0), 0, from, to, isDescending, false);
    }

    @Override
    public void close() {
        if (ownsView) {
            view.close();
        }
    }
}
