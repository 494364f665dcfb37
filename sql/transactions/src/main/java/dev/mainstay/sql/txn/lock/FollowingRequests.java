package dev.mainstay.sql.txn.lock;

import dev.mainstay.sql.txn.lock.LockQueue.Waiter;
import dev.mainstay.sql.txn.lock.LockTable.Owner;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// The lock requests that follow a row through changes of its primary key. Thread-safe.
///
/// A row's lock is named by its key. A session that asked for each new key by itself would come
/// after the sessions that have just read that key, and on another node it would never catch up. So
/// the leader finds the row's current key, and moves the waiting requests to the next key, in their
/// order, before it releases the locks of the transaction that has changed the key.
///
/// Only fairness depends on this class. A session still checks which row it has locked.
public final class FollowingRequests {
    private final LockTable table;
    private final UnaryOperator<RowPosition> locator;

    /// The row that each running request asks for. While the request waits, its entry changes only
    /// under the table's monitor.
    private final Map<Owner, RowPosition> rows = new ConcurrentHashMap<>();

    /// @param locator returns a row's newest committed position. It reads the store, so it never
    ///   runs under the table's monitor
    public FollowingRequests(LockTable table, UnaryOperator<RowPosition> locator) {
        this.table = table;
        this.locator = locator;
    }

    /// Locks a row, and returns where it is locked. Returns null if `acquire` returns false.
    ///
    /// @param acquire takes one lock for the owner in the table
    public @Nullable RowPosition acquire(
            Owner owner, RowPosition row, int mode, Predicate<LockRequest> acquire) {
        var current = locator.apply(row);
        var other = rows.put(owner, current);
        assert other == null : "an owner follows " + current + " beside " + other;
        try {
            return acquire.test(new LockRequest(current.key(), mode)) ? rows.get(owner) : null;
        } finally {
            rows.remove(owner);
        }
    }

    /// Whether [#moveWaitersOf] would read nothing.
    public boolean isEmpty() {
        return rows.isEmpty();
    }

    private record Blocked(Waiter waiter, RowPosition row) {}

    /// Moves the requests that wait for `holder` to the keys that it has given their rows. Call it
    /// after the holder's commit is applied, and before its locks are released.
    public void moveWaitersOf(Owner holder) {
        if (rows.isEmpty()) {
            return;
        }
        var blocked = table.read(() -> blockedBy(holder));
        var moves = new HashMap<RowPosition, RowPosition>();
        blocked.forEach(one -> moves.computeIfAbsent(one.row, locator));
        moves.entrySet().removeIf(move -> move.getKey().equals(move.getValue()));
        if (!moves.isEmpty()) {
            table.change(() -> move(blocked, moves));
        }
    }

    private List<Blocked> blockedBy(Owner holder) {
        var blocked = new ArrayList<Blocked>();
        rows.forEach((owner, row) -> {
            var waiter = owner.waiting;
            if (waiter != null && waiter.queue.holders.containsKey(holder)) {
                blocked.add(new Blocked(waiter, row));
            }
        });
        return blocked;
    }

    private void move(List<Blocked> blocked, Map<RowPosition, RowPosition> moves) {
        var moved = new ArrayList<Waiter>();
        var changed = new HashSet<LockQueue>();
        for (var one : blocked) {
            var to = moves.get(one.row);
            if (to != null && one.waiter.isWaiting()) {
                rows.put(one.waiter.owner, to);
                changed.add(one.waiter.queue);
                one.waiter.moveTo(table.completeQueue(to.key()));
                changed.add(one.waiter.queue);
                moved.add(one.waiter);
            }
        }
        changed.forEach(table::wake);
        for (var waiter : moved) {
            if (waiter.isWaiting()) {
                table.checkDeadlock(waiter);
            }
        }
    }
}
