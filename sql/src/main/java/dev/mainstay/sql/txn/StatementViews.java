package dev.mainstay.sql.txn;

import dev.mainstay.statemachine.mvcc.ReadView;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What the statements of a transaction see: the present one, and those that go on later. One
/// thread.
public final class StatementViews {

    /// A statement that waits for code within it.
    public record Outer(StatementSnapshot seen, boolean isKept) {}

    private final List<StatementSnapshot> kept = new ArrayList<>();
    private @Nullable StatementSnapshot seen;

    /// Whether others than the present statement need its view.
    private boolean isKept;

    /// Statements that wait for code within them.
    private int entered;

    private boolean isExpired;
    private boolean isProvisional;

    /// What the last statement with an unproven snapshot took for granted; null if there was none.
    LeaderSnapshots.@Nullable Leadership assumed;

    /// When the oldest view was opened, by [System#nanoTime]; 0 without any. Volatile: others look.
    private volatile long sinceNanos;

    /// Whether there is a snapshot that a transaction with one snapshot must keep.
    boolean hasBegun() {
        return (seen != null && !isProvisional) || isExpired;
    }

    /// The next statement replaces the present view, whatever the isolation level.
    void makeProvisional() {
        isProvisional = true;
    }

    /// Any thread.
    public long ageNanos() {
        long since = sinceNanos;
        return since == 0 ? 0 : System.nanoTime() - since;
    }

    /// Closes all. Whoever kept one must not come back to it.
    ///
    /// @param next for what the transaction still does; null if it can read no other state
    void expire(@Nullable ReadView next) {
        int command = seen == null ? 0 : seen.command();
        close();
        isKept = false;
        isExpired = next == null;
        if (next != null) {
            begin(next, command);
        }
    }

    /// Returns the LSN up to which the current statement sees commits.
    public long seenLsn() {
        return seen().view().position().lsn();
    }

    StatementSnapshot seen() {
        if (isExpired) {
            throw SnapshotTooOld.error();
        }
        if (seen == null) {
            throw new IllegalStateException("no statement has begun");
        }
        return seen;
    }

    /// Another command with the same view.
    void show(int command) {
        seen = new StatementSnapshot(seen().view(), command);
    }

    void begin(ReadView view, int command) {
        closePresent();
        if (kept.isEmpty() && entered == 0) {
            sinceNanos = System.nanoTime();
        }
        seen = new StatementSnapshot(view, command);
        isKept = false;
        isProvisional = false;
    }

    private void closePresent() {
        if (seen != null && !isKept) {
            seen.view().close();
        }
    }

    /// What the present statement sees, for other transactions too. Kept until this one ends.
    @SuppressWarnings("ReferenceEquality") // a view is what it is
    SharedView share() {
        keep();
        var raw = seen().view();
        var shared = new SharedView(raw);
        kept.replaceAll(one ->
                one.view() == raw ? new StatementSnapshot(shared.owner(), one.command()) : one);
        seen = new StatementSnapshot(shared.owner(), seen().command());
        return shared;
    }

    /// Returns the current snapshot and keeps it until the transaction ends, for a portal that
    /// continues later with [#resume].
    public StatementSnapshot keep() {
        if (!isKept) {
            kept.add(seen());
            isKept = true;
        }
        return seen();
    }

    public void resume(StatementSnapshot snapshot) {
        if (seen != null && !isKept) {
            kept.add(seen);
        }
        seen = snapshot;
        isKept = true;
    }

    /// How many statements wait for code within them.
    int depth() {
        return entered;
    }

    /// Whether any but the present statement may go on later.
    boolean hasOthers() {
        return entered > 0 || !kept.isEmpty();
    }

    /// Interrupts the current statement for a function or trigger. Other statements may begin and
    /// end until [#leave] returns to the interrupted one.
    public Outer enter() {
        var outer = new Outer(seen(), isKept);
        entered++;
        isKept = true;
        return outer;
    }

    @SuppressWarnings("ReferenceEquality") // a view is what it is
    public void leave(Outer outer) {
        entered--;
        if (seen != null && seen.view() != outer.seen.view()) {
            closePresent();
        }
        seen = outer.seen;
        isKept = outer.isKept;
    }

    void close() {
        closePresent();
        kept.forEach(one -> one.view().close());
        kept.clear();
        sinceNanos = 0;
        seen = null;
    }
}
