package dev.mainstay.sql.txn;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The constraint checks that are deferred to the end of a transaction, and the modes chosen by SET
/// CONSTRAINTS. Not thread-safe.
public final class DeferredChecks {

    private State now = new State(null, Map.of(), null);

    /// Immutable, so that rolling back to a savepoint restores the checks that ran after it: the
    /// rows that satisfied them may be rolled back too.
    record State(@Nullable Deferred newest, Map<Integer, Boolean> named, @Nullable Boolean all) {}

    record Deferred(int constraint, int table, Runnable check, @Nullable Deferred before) {}

    /// Queues a check to run just before the commit, or when the constraint becomes immediate.
    /// Rolling back to an earlier savepoint discards it.
    ///
    /// @param table a table that must not be altered until the check has run; 0 for none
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

    /// Whether a constraint is deferred now; `byDefault` if SET CONSTRAINTS has not covered it.
    public boolean isDeferred(int constraint, boolean byDefault) {
        var all = now.all;
        return now.named.getOrDefault(constraint, all == null ? byDefault : all);
    }

    /// Executes SET CONSTRAINTS; null means ALL. Checks that become immediate run at once, in
    /// order, and may queue further checks.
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

    /// Runs the queued checks. A failure may drop the others from the queue, because the
    /// transaction can only continue from a savepoint, which restores them.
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

    /// Empties the queue and returns its checks, oldest first.
    private List<Deferred> takeAll() {
        var taken = new ArrayList<Deferred>();
        for (var next = now.newest; next != null; next = next.before) {
            taken.add(next);
        }
        now = new State(null, now.named, now.all);
        return taken.reversed();
    }
}
