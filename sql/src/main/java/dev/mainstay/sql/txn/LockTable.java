package dev.mainstay.sql.txn;

import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.statemachine.mvcc.Key;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/// The locks of one node's transactions, in memory: they make writers wait for each other instead
/// of failing. What they protect is checked again when a commit is applied, or that is void without
/// them ([OwnLocks#term]): so losing them is safe.
///
/// Any thread. All fields and those of the classes inside are guarded by `monitor`.
final class LockTable {

    private final ReentrantLock monitor = new ReentrantLock();
    private final Map<Key, Lock> locks = new HashMap<>();

    /// A transaction as the table sees it.
    static final class Owner {

        private final Map<Key, Integer> held = new HashMap<>();
        private @Nullable Waiter waiting;
        private boolean isCancelled;
    }

    private static final class Lock {

        private final Map<Owner, Integer> holders = new HashMap<>(2);
        private final List<Waiter> queue = new ArrayList<>(0);

        private boolean isFree(Owner owner, int conflicts) {
            if (holders.size() == 1 && holders.containsKey(owner)) {
                return true;
            }
            for (var holder : holders.entrySet()) {
                if ((holder.getValue() & conflicts) != 0 && !holder.getKey().equals(owner)) {
                    return false;
                }
            }
            return true;
        }
    }

    private static final class Waiter {

        private final Owner owner;
        private final LockRequest request;
        private final Lock lock;
        private final Condition granted;
        private final long sinceMillis = System.currentTimeMillis();
        private boolean isGranted;

        private Waiter(Owner owner, LockRequest request, Lock lock, Condition granted) {
            this.owner = owner;
            this.request = request;
            this.lock = lock;
            this.granted = granted;
        }
    }

    /// False if it is taken and `isWaiting` is not set.
    ///
    /// @param timeoutNanos 0 is none
    boolean acquire(Owner owner, LockRequest request, boolean isWaiting, long timeoutNanos) {
        monitor.lock();
        try {
            var lock = locks.computeIfAbsent(request.key(), _ -> new Lock());
            boolean isHolder = lock.holders.containsKey(owner);
            // Whoever holds a weaker one does not queue behind those who wait for it to end.
            boolean isFirst = isHolder || lock.queue.isEmpty() || !isBehind(lock, request);
            if (isFirst && lock.isFree(owner, request.conflicts())) {
                grant(lock, owner, request);
                return true;
            }
            if (!isWaiting) {
                forgetIfUnused(request.key(), lock);
                return false;
            }
            await(new Waiter(owner, request, lock, monitor.newCondition()), isHolder, timeoutNanos);
            return true;
        } finally {
            monitor.unlock();
        }
    }

    private static boolean isBehind(Lock lock, LockRequest request) {
        for (var waiter : lock.queue) {
            if ((request.conflicts() & 1 << waiter.request.mode()) != 0) {
                return true;
            }
        }
        return false;
    }

    private static void grant(Lock lock, Owner owner, LockRequest request) {
        lock.holders.merge(owner, 1 << request.mode(), (a, b) -> a | b);
        owner.held.merge(request.key(), 1 << request.mode(), (a, b) -> a | b);
    }

    private void await(Waiter waiter, boolean isHolder, long timeoutNanos) {
        var lock = waiter.lock;
        lock.queue.add(isHolder ? 0 : lock.queue.size(), waiter);
        waiter.owner.waiting = waiter;
        try {
            if (closesCircle(waiter)) {
                throw new SqlException(SqlState.T_R_DEADLOCK_DETECTED, "deadlock detected")
                        .withHint("See server log for query details.");
            }
            long left = timeoutNanos == 0 ? Long.MAX_VALUE : timeoutNanos;
            while (!waiter.isGranted) {
                if (waiter.owner.isCancelled) {
                    throw cancelled();
                }
                if (left <= 0) {
                    throw new SqlException(
                            SqlState.LOCK_NOT_AVAILABLE, "canceling statement due to lock timeout");
                }
                left = waiter.granted.awaitNanos(left);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw cancelled();
        } finally {
            waiter.owner.waiting = null;
            if (!waiter.isGranted) {
                lock.queue.remove(waiter);
                wake(waiter.request.key(), lock);
            }
        }
    }

    static SqlException cancelled() {
        return new SqlException(SqlState.QUERY_CANCELED, "canceling statement due to user request");
    }

    /// Whether somebody whom `begin` waits for waits for its owner.
    private static boolean closesCircle(Waiter begin) {
        var seen = new HashSet<Owner>();
        var open = new ArrayList<Waiter>();
        open.add(begin);
        while (!open.isEmpty()) {
            var waiter = open.removeLast();
            for (var blocker : blockers(waiter)) {
                if (blocker.equals(begin.owner)) {
                    return true;
                }
                if (seen.add(blocker) && blocker.waiting != null) {
                    open.add(blocker.waiting);
                }
            }
        }
        return false;
    }

    private static Set<Owner> blockers(Waiter waiter) {
        var found = new HashSet<Owner>();
        int conflicts = waiter.request.conflicts();
        for (var holder : waiter.lock.holders.entrySet()) {
            if ((holder.getValue() & conflicts) != 0 && !holder.getKey().equals(waiter.owner)) {
                found.add(holder.getKey());
            }
        }
        for (var other : waiter.lock.queue) {
            if (other.equals(waiter)) {
                break;
            }
            if ((conflicts & 1 << other.request.mode()) != 0) {
                found.add(other.owner);
            }
        }
        found.remove(waiter.owner);
        return found;
    }

    private void wake(Key key, Lock lock) {
        var waiters = lock.queue.iterator();
        int blocked = 0;
        while (waiters.hasNext()) {
            var waiter = waiters.next();
            int conflicts = waiter.request.conflicts();
            if ((blocked & conflicts) == 0 && lock.isFree(waiter.owner, conflicts)) {
                waiters.remove();
                grant(lock, waiter.owner, waiter.request);
                waiter.isGranted = true;
                // At once, not when its thread goes on: others look for circles meanwhile.
                waiter.owner.waiting = null;
                waiter.granted.signal();
            } else {
                blocked |= 1 << waiter.request.mode();
            }
        }
        forgetIfUnused(key, lock);
    }

    private void forgetIfUnused(Key key, Lock lock) {
        if (lock.holders.isEmpty() && lock.queue.isEmpty()) {
            locks.remove(key, lock);
        }
    }

    /// All that `owner` holds; at the end of its transaction.
    void release(Owner owner) {
        if (owner.held.isEmpty()) {
            return;
        }
        monitor.lock();
        try {
            for (var key : owner.held.keySet()) {
                var lock = locks.get(key);
                if (lock != null && lock.holders.remove(owner) != null) {
                    wake(key, lock);
                }
            }
            owner.held.clear();
        } finally {
            monitor.unlock();
        }
    }

    /// Another owner gets what this one holds of a key. Nobody can come between.
    void handOver(Owner from, Owner to, Key key) {
        monitor.lock();
        try {
            var modes = from.held.remove(key);
            var lock = locks.get(key);
            if (modes != null && lock != null) {
                lock.holders.remove(from);
                lock.holders.merge(to, modes, (a, b) -> a | b);
                to.held.merge(key, modes, (a, b) -> a | b);
            }
        } finally {
            monitor.unlock();
        }
    }

    void cancel(Owner owner) {
        monitor.lock();
        try {
            owner.isCancelled = true;
            if (owner.waiting != null) {
                owner.waiting.granted.signal();
            }
        } finally {
            monitor.unlock();
        }
    }

    /// How many locks are held, but for those of keys that begin with `except`.
    int held(byte except) {
        monitor.lock();
        try {
            int held = 0;
            for (var lock : locks.entrySet()) {
                if (lock.getKey().bytes()[0] != except) {
                    held += lock.getValue().holders.size();
                }
            }
            return held;
        } finally {
            monitor.unlock();
        }
    }

    /// Throws 57014 if `owner` was cancelled.
    void check(Owner owner) {
        monitor.lock();
        try {
            if (owner.isCancelled) {
                throw cancelled();
            }
        } finally {
            monitor.unlock();
        }
    }

    /// What `owner` holds and, last, what it waits for. Any thread.
    List<ShownLock> show(Owner owner) {
        monitor.lock();
        try {
            var shown = new ArrayList<ShownLock>();
            owner.held.forEach((key, modes) -> shown.add(new ShownLock(key, modes, 0)));
            var waiter = owner.waiting;
            if (waiter != null) {
                var request = waiter.request;
                shown.add(new ShownLock(request.key(), 1 << request.mode(), waiter.sinceMillis));
            }
            return shown;
        } finally {
            monitor.unlock();
        }
    }

    /// Whether one waits for what another holds, or will get before it. Any thread.
    boolean isBlocked(Owner owner, Owner by) {
        monitor.lock();
        try {
            return owner.waiting != null && blockers(owner.waiting).contains(by);
        } finally {
            monitor.unlock();
        }
    }

    /// The next statement may wait again.
    void resume(Owner owner) {
        monitor.lock();
        try {
            owner.isCancelled = false;
        } finally {
            monitor.unlock();
        }
    }

    /// Whether `owner` has anything.
    static boolean holdsAny(Owner owner) {
        return !owner.held.isEmpty();
    }

    /// Whether `owner` has the key in this mode or a stronger one.
    static boolean holds(Owner owner, Key key, int mode) {
        var held = owner.held.get(key);
        return held != null && held >>> mode != 0;
    }

    /// For waits that are measured in milliseconds elsewhere.
    static long nanos(long millis) {
        return TimeUnit.MILLISECONDS.toNanos(millis);
    }
}
