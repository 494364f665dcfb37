package dev.mainstay.sql.txn.lock;

import dev.mainstay.sql.spill.TempDirectory;
import dev.mainstay.sql.txn.lock.LockTable.Owner;
import dev.mainstay.statemachine.mvcc.Key;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The owners of a [LockTable] that hold more row locks than fit on the heap. Guarded by the
/// table's monitor.
///
/// The invariant: a queue with waiters lists every holder of its key. So waking and deadlock
/// detection never read a file, and only a new request looks at spilled locks.
final class SpilledOwners {

    private final Map<Key, LockQueue> queues;
    private final TempDirectory temp;
    private final long heapLimit;
    private final Map<Owner, SpilledLocks> locks = new HashMap<>();

    /// @param heapLimit the heap bytes of one owner's locks at which they spill
    SpilledOwners(Map<Key, LockQueue> queues, TempDirectory temp, long heapLimit) {
        this.queues = queues;
        this.temp = temp;
        this.heapLimit = heapLimit;
    }

    /// Spills an owner's row locks if it has too many. Fails with 53100 on a full disk.
    void makeRoom(Owner owner) {
        if ((owner.held.size() - owner.unspillable) * LockTable.LOCK_BYTES <= heapLimit) {
            return;
        }
        var rows = new ArrayList<Map.Entry<byte[], Integer>>();
        for (var queue : owner.held) {
            if (isSpillable(queue)) {
                assert queue.holders.containsKey(owner) : queue.key + " spills, but is not held";
                rows.add(Map.entry(queue.key.bytes(), queue.holders.getOrDefault(owner, 0)));
            }
        }
        if (!rows.isEmpty()) {
            locks.computeIfAbsent(owner, _ -> new SpilledLocks(temp, heapLimit)).addAll(rows);
        }
        for (var held = owner.held.iterator(); held.hasNext(); ) {
            var queue = held.next();
            if (isSpillable(queue)) {
                assert queue.equals(queues.get(queue.key)) : queue.key + " has two queues";
                held.remove();
                queue.holders.remove(owner);
                if (queue.holders.isEmpty()) {
                    queues.remove(queue.key);
                }
            }
        }
        owner.unspillable = owner.held.size();
    }

    private static boolean isSpillable(LockQueue queue) {
        return LockRequest.isRow(queue.key) && queue.waiters.isEmpty();
    }

    /// Whether another owner has spilled a lock on the key in one of the modes `conflicts`.
    boolean isHeldByOthers(Owner owner, Key key, int conflicts) {
        if (locks.isEmpty() || !LockRequest.isRow(key)) {
            return false;
        }
        for (var other : locks.entrySet()) {
            if (!other.getKey().equals(owner) && (other.getValue().modes(key) & conflicts) != 0) {
                return true;
            }
        }
        return false;
    }

    /// Lists all holders of spilled locks in a key's queue, before a request waits there.
    void restore(LockQueue queue) {
        if (LockRequest.isRow(queue.key)) {
            locks.forEach((owner, spilled) -> {
                int modes = spilled.modes(queue.key);
                if (modes != 0) {
                    owner.held.add(queue);
                    queue.add(owner, modes);
                }
            });
        }
    }

    /// See [SpilledLocks#reduce].
    boolean reduce(Owner owner, Key key, int kept) {
        var spilled = locks.isEmpty() ? null : locks.get(owner);
        return spilled == null || !LockRequest.isRow(key) || spilled.reduce(key, kept);
    }

    /// Releases an owner's spilled locks, and returns them for the caller to close.
    @Nullable SpilledLocks remove(Owner owner) {
        return locks.isEmpty() ? null : locks.remove(owner);
    }

    Set<Owner> owners() {
        return locks.keySet();
    }

    long count() {
        return locks.values().stream().mapToLong(SpilledLocks::count).sum();
    }
}
