package dev.mainstay.sql.txn;

import dev.mainstay.statemachine.mvcc.Key;
import dev.mainstay.statemachine.mvcc.ReadView;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/// The snapshots of one transaction: that of the current statement, and those of suspended portals,
/// of open large objects, and of statements that are calling a function. Not thread-safe.
public final class TransactionSnapshots {

    /// The saved state of a statement that is calling a function or trigger.
    public record Outer(StatementSnapshot seen, boolean isKept) {}

    private final List<StatementSnapshot> kept = new ArrayList<>();

    /// Those of the kept snapshots that only a loop over a query needs; see [#lend].
    private final List<StatementSnapshot> lent = new ArrayList<>(0);

    /// How often each view is pinned, and the pinned views that nothing else needs any more.
    private final Map<ReadView, Integer> pins = new HashMap<>();

    private final List<ReadView> onlyPinned = new ArrayList<>(0);

    private final LargeObjectDescriptors largeObjects = new LargeObjectDescriptors(this);

    private @Nullable StatementSnapshot current;

    /// Whether the current view must outlive the current statement.
    private boolean isKept;

    /// The number of statements that are calling a function or trigger.
    private int entered;

    private boolean isExpired;
    private boolean isProvisional;

    /// The assumption of the last statement with an unproven snapshot; null if there was none.
    LeaderSnapshots.@Nullable Leadership assumed;

    /// Whether the client's current statement is the one that has made this assumption.
    boolean isAssuming;

    /// When the oldest view was opened, by [System#nanoTime]; 0 if there is none. Volatile: written
    /// by the session's thread and read by the watchdog.
    private volatile long sinceNanos;

    /// Whether the snapshot that REPEATABLE READ and SERIALIZABLE keep has been taken.
    boolean hasBegun() {
        return (current != null && !isProvisional) || isExpired;
    }

    /// Whether the snapshot was taken away, so that [#current] fails.
    boolean isExpired() {
        return isExpired;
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

    /// Closes all views. Kept snapshots must not be resumed afterwards.
    ///
    /// @param next the view for the rest of the transaction; null if its isolation level allows no
    ///   other
    void expire(@Nullable ReadView next) {
        int command = current == null ? 0 : current.command();
        close();
        isKept = false;
        isExpired = next == null;
        if (next != null) {
            begin(next, command);
        }
    }

    /// Returns the version of a key that a revision of the current snapshot has overwritten, or
    /// null if the snapshot's history does not have it.
    public @Nullable StoredRow overwritten(Key key, long revision) {
        var view = current().view();
        var version = view.hasHistory() ? view.history().ended(key, revision) : null;
        return version == null ? null : new StoredRow(version.value(), 0, version.modRevision());
    }

    /// Returns the committed state that the current statement sees. The caller must not close it.
    public ReadView view() {
        return current().view();
    }

    /// Returns the LSN up to which the current statement sees commits.
    public long lsn() {
        return current().view().position().lsn();
    }

    public StatementSnapshot current() {
        if (isExpired) {
            throw SnapshotTooOld.error();
        }
        if (current == null) {
            throw new IllegalStateException("no statement has begun");
        }
        return current;
    }

    /// Advances to another command, with the same view.
    void setCommand(int command) {
        current = new StatementSnapshot(current().view(), command);
    }

    void begin(ReadView view, int command) {
        closeCurrent();
        if (kept.isEmpty() && pins.isEmpty() && entered == 0) {
            sinceNanos = System.nanoTime();
        }
        current = new StatementSnapshot(view, command);
        isKept = false;
        isProvisional = false;
    }

    private void closeCurrent() {
        if (current != null && !isKept) {
            release(current.view());
        }
    }

    private void release(ReadView view) {
        if (pins.containsKey(view)) {
            onlyPinned.add(view);
        } else {
            view.close();
        }
    }

    public LargeObjectDescriptors largeObjects() {
        return largeObjects;
    }

    /// Returns the current snapshot, whose view stays open at least until [#unpin]. Unlike loans,
    /// pins may end in any order.
    StatementSnapshot pin() {
        pins.merge(current().view(), 1, Integer::sum);
        return current();
    }

    void unpin(StatementSnapshot snapshot) {
        var view = snapshot.view();
        var left = pins.computeIfPresent(view, (_, count) -> count == 1 ? null : count - 1);
        if (left == null && onlyPinned.remove(view)) {
            view.close();
        }
    }

    /// Runs `work` with a pinned snapshot as the current one. Throws 72000 if it has expired.
    public <T> T withPinned(StatementSnapshot snapshot, Supplier<T> work) {
        if (!pins.containsKey(snapshot.view())) {
            throw SnapshotTooOld.error();
        }
        var present = current;
        current = snapshot;
        try {
            return work.get();
        } finally {
            current = present;
        }
    }

    /// Makes the current view available to other transactions, and keeps it until this transaction
    /// ends.
    @SuppressWarnings("ReferenceEquality") // a view is what it is
    SharedView share() {
        keep();
        var raw = current().view();
        var shared = new SharedView(raw);
        kept.replaceAll(one ->
                one.view() == raw ? new StatementSnapshot(shared.owner(), one.command()) : one);
        current = new StatementSnapshot(shared.owner(), current().command());
        return shared;
    }

    /// Returns the current snapshot and keeps it until the transaction ends, for a portal that
    /// continues later with [#resume].
    public StatementSnapshot keep() {
        var snapshot = lend();
        lent.removeIf(one -> one.view().equals(snapshot.view()));
        return snapshot;
    }

    /// Like [#keep], but only until [#giveBack]. The caller must give the snapshot back before the
    /// function that it runs in returns.
    public StatementSnapshot lend() {
        if (!isKept) {
            kept.add(current());
            lent.add(current());
            isKept = true;
            return current();
        }
        // A copy, because [#giveBack] must not take it for the loan of an enclosing loop.
        return new StatementSnapshot(current().view(), current().command());
    }

    /// Ends a [#lend]. The view closes unless a portal or the current statement needs it.
    @SuppressWarnings("ReferenceEquality") // an equal snapshot may be that of an enclosing loop
    public void giveBack(StatementSnapshot snapshot) {
        if (lent.removeIf(one -> one == snapshot)) {
            kept.remove(kept.lastIndexOf(snapshot));
            if (current != null && current.view() == snapshot.view()) {
                isKept = false;
            } else {
                release(snapshot.view());
            }
        }
    }

    public void resume(StatementSnapshot snapshot) {
        if (current != null && !isKept) {
            kept.add(current);
        }
        current = snapshot;
        isKept = true;
    }

    /// Returns the nesting depth of function and trigger calls.
    int depth() {
        return entered;
    }

    /// Whether a statement other than the current one may continue later.
    boolean hasOthers() {
        return entered > 0 || !kept.isEmpty() || !pins.isEmpty();
    }

    /// Interrupts the current statement for a function or trigger. Other statements may begin and
    /// end until [#leave] returns to the interrupted one.
    public Outer enter() {
        var outer = new Outer(current(), isKept);
        entered++;
        isKept = true;
        return outer;
    }

    @SuppressWarnings("ReferenceEquality") // a view is what it is
    public void leave(Outer outer) {
        entered--;
        if (current != null && current.view() != outer.seen.view()) {
            closeCurrent();
        }
        current = outer.seen;
        isKept = outer.isKept;
    }

    void close() {
        pins.clear();
        onlyPinned.forEach(ReadView::close);
        onlyPinned.clear();
        closeCurrent();
        kept.forEach(one -> one.view().close());
        kept.clear();
        lent.clear();
        sinceNanos = 0;
        current = null;
    }
}
