package dev.mainstay.sql.txn;

import dev.mainstay.sql.txn.store.SharedView;
import dev.mainstay.statemachine.mvcc.Key;
import dev.mainstay.statemachine.mvcc.ReadView;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The snapshots of one transaction: the active one, which the transaction's reads use, and those
/// that open queries and large objects have retained. A view stays open for as long as one of these
/// snapshots refers to it. Not thread-safe.
public final class TransactionSnapshots {

    /// A view, and the number of snapshots that refer to it: 0 once the view is closed.
    static final class CountedView {
        ReadView view;
        private final long openedNanos = System.nanoTime();
        private int references = 1;

        private CountedView(ReadView view) {
            this.view = view;
        }
    }

    /// The open views, the oldest first.
    private final List<CountedView> open = new ArrayList<>();

    private final LargeObjectDescriptors largeObjects = new LargeObjectDescriptors(this);

    private @Nullable StatementSnapshot current;

    /// The number of statements that are calling a function or trigger.
    private int entered;

    private boolean isProvisional;

    /// The assumption of the last statement with an unproven snapshot; null if there was none.
    LeaderSnapshots.@Nullable Leadership assumed;

    /// Whether the client's current statement is the one that has made this assumption.
    boolean isAssuming;

    /// See [LeaderSnapshots#dependOn].
    final Map<Integer, BooleanSupplier> assumedSequences = new HashMap<>(0);

    /// When the oldest view was opened, by [System#nanoTime]; 0 if there is none. Volatile: written
    /// by the session's thread and read by the watchdog.
    private volatile long sinceNanos;

    /// Whether the snapshot that REPEATABLE READ and SERIALIZABLE keep has been taken.
    boolean hasBegun() {
        return current != null && !isProvisional;
    }

    /// Whether the snapshot was taken away, so that [#current] fails.
    boolean isExpired() {
        return current != null && current.counted.references == 0;
    }

    /// Lets the next statement replace the current view, at any isolation level.
    void makeProvisional() {
        isProvisional = true;
    }

    /// Returns the age of the oldest open view, or 0 if there is none. Any thread.
    public long ageNanos() {
        long since = sinceNanos;
        return since == 0 ? 0 : System.nanoTime() - since;
    }

    /// Closes all views. Whoever reads one of their snapshots afterwards gets 72000.
    ///
    /// @param next the view for the rest of the transaction; null if its isolation level allows no
    ///   other
    void expire(@Nullable ReadView next) {
        closeViews();
        if (next != null) {
            begin(next, current == null ? 0 : current.command());
        }
    }

    /// Returns the version of a key that a revision of the current snapshot has overwritten, or
    /// null if the snapshot's history does not have it.
    public @Nullable StoredValue overwritten(Key key, long revision) {
        var view = current().view();
        var version = view.hasHistory() ? view.history().ended(key, revision) : null;
        return version == null ? null : new StoredValue(version.value(), 0, version.modRevision());
    }

    /// Returns the committed state that the current statement sees. The caller must not close it.
    public ReadView view() {
        return current().view();
    }

    /// Returns the oldest open view, which is the fixed snapshot if there is one.
    public ReadView oldestView() {
        return open.isEmpty() ? view() : open.getFirst().view;
    }

    List<ReadView> openViews() {
        return open.stream().map(counted -> counted.view).toList();
    }

    /// Returns the LSN up to which the current statement sees commits.
    public long lsn() {
        return current().view().position().lsn();
    }

    /// Returns the active snapshot. Throws 72000 if it has expired.
    public StatementSnapshot current() {
        if (current == null) {
            throw new IllegalStateException("no statement has begun");
        }
        if (isExpired()) {
            throw SnapshotTooOld.error();
        }
        return current;
    }

    /// Advances to another command, with the same view.
    void setCommand(int command) {
        current = new StatementSnapshot(this, current().counted, command);
    }

    /// Replaces the active snapshot, and takes ownership of the view.
    void begin(ReadView view, int command) {
        var before = current;
        var counted = new CountedView(view);
        open.add(counted);
        current = new StatementSnapshot(this, counted, command);
        isProvisional = false;
        if (before != null) {
            release(before.counted);
        }
        sinceNanos = open.getFirst().openedNanos;
    }

    public LargeObjectDescriptors largeObjects() {
        return largeObjects;
    }

    /// Returns the active snapshot, which stays readable until [StatementSnapshot#release] or the
    /// end of the transaction.
    public StatementSnapshot retain() {
        var snapshot = current();
        snapshot.counted.references++;
        return snapshot;
    }

    void release(CountedView counted) {
        if (counted.references > 0 && --counted.references == 0) {
            open.remove(open.lastIndexOf(counted));
            sinceNanos = open.isEmpty() ? 0 : open.getFirst().openedNanos;
            counted.view.close();
        }
    }

    /// See [StatementSnapshot#call].
    <T extends @Nullable Object> T call(StatementSnapshot snapshot, Supplier<T> work) {
        var outer = current;
        if (snapshot.counted.references > 0) {
            snapshot.counted.references++;
        }
        current = snapshot;
        try {
            return work.get();
        } finally {
            if (current != null) {
                release(current.counted);
            }
            current = outer;
        }
    }

    /// Runs a function or trigger. Its statements leave the snapshot of its caller alone.
    public <T extends @Nullable Object> T callNested(Supplier<T> work) {
        entered++;
        try {
            return call(current(), work);
        } finally {
            entered--;
        }
    }

    /// Makes the current view available to other transactions, and keeps it until this transaction
    /// ends.
    SharedView share() {
        var counted = retain().counted;
        var shared = new SharedView(counted.view);
        counted.view = shared.owner();
        return shared;
    }

    /// Returns the nesting depth of function and trigger calls.
    int depth() {
        return entered;
    }

    /// Whether a snapshot other than the active one may be read later.
    boolean hasOthers() {
        return open.size() > 1 || (!open.isEmpty() && open.getFirst().references > 1);
    }

    private void closeViews() {
        for (var counted : open) {
            counted.references = 0;
            counted.view.close();
        }
        open.clear();
        sinceNanos = 0;
    }

    void close() {
        closeViews();
        current = null;
    }
}
