package dev.mainstay.sql.txn;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Checks of constraints that wait for the end of the transaction, and what SET CONSTRAINTS said.
/// One thread.
public final class DeferredChecks {

    private State now = new State(null, Map.of(), null);

    /// Never changes, so that a savepoint can bring back checks that were made since: what they
    /// found may be gone with it.
    record State(@Nullable Deferred newest, Map<Integer, Boolean> named, @Nullable Boolean all) {}

    record Deferred(int constraint, int table, Runnable check, @Nullable Deferred before) {}

    /// Runs `check` when the transaction is about to commit, or when the constraint becomes
    /// immediate. Not if a mark before is returned to.
    ///
    /// @param table that must not be altered until then; 0 for none
    public void add(int constraint, int table, Runnable check) {
        now = new State(new Deferred(constraint, table, check, now.newest), now.named, now.all);
    }

    public boolean isEmpty() {
        return now.newest == null;
    }

    public boolean isPendingFor(int table) {
        for (var next = now.newest; next != null; next = next.before) {
            if (next.table == table) {
                return true;
            }
        }
        return false;
    }

    State mark() {
        return now;
    }

    void rollbackTo(State mark) {
        now = mark;
    }

    /// Whether SET CONSTRAINTS has deferred this one; `byDefault` if it was not named.
    public boolean isDeferred(int constraint, boolean byDefault) {
        var all = now.all;
        return now.named.getOrDefault(constraint, all == null ? byDefault : all);
    }

    /// SET CONSTRAINTS; null names all. What is immediate now runs at once, in order; it may add
    /// more.
    public void set(@Nullable Collection<Integer> constraints, boolean isDeferred) {
        if (constraints == null) {
            now = new State(now.newest, Map.of(), isDeferred);
        } else {
            var named = new HashMap<>(now.named);
            constraints.forEach(constraint -> named.put(constraint, isDeferred));
            now = new State(now.newest, named, now.all);
        }
        if (!isDeferred) {
            run(constraints);
        }
    }

    /// After a failure only a savepoint can save the transaction, and brings all of them back.
    private void run(@Nullable Collection<Integer> constraints) {
        var others = new ArrayList<Deferred>();
        while (!isEmpty()) {
            for (var next : takeAll()) {
                if (constraints == null || constraints.contains(next.constraint)) {
                    next.check.run();
                } else {
                    others.add(next);
                }
            }
        }
        others.forEach(other -> add(other.constraint, other.table, other.check));
    }

    /// Oldest first.
    private List<Deferred> takeAll() {
        var taken = new ArrayList<Deferred>();
        for (var next = now.newest; next != null; next = next.before) {
            taken.add(next);
        }
        now = new State(null, now.named, now.all);
        return taken.reversed();
    }
}
