package dev.mainstay.sql.txn.lock;

import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.spill.TempDirectory;
import dev.mainstay.sql.txn.lock.LockQueue.Waiter;
import dev.mainstay.statemachine.mvcc.Key;
import dev.mainstay.support.ConvoyFreeLock;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.IntPredicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The row, table and advisory locks that one node grants. Requests queue as in PostgreSQL, and a
/// cycle fails its [DeadlockVictim] with 40P01 as soon as it forms. An owner with many row locks
/// keeps most of them in temporary files; see [SpilledOwners].
///
/// Thread-safe. All fields, and those of owners and queues, are guarded by `monitor`.
public final class LockTable {
    /// The term of owners of node-local locks, which survive changes of leader.
    public static final long EVERY_TERM = 0;

    /// The most queue reorderings that are tried before a cycle counts as a deadlock.
    private static final int REORDERINGS_MAX = 64;

    /// Fewer locks than one owner has when they spill.
    private static final int SMALL_KEYS = 2_000;

    /// An estimate of the heap bytes of one lock.
    public static final long LOCK_BYTES = 400;

    private final ReentrantLock monitor = new ConvoyFreeLock();
    private final Map<Key, LockQueue> queues = new HashMap<>();

    /// The waiting request of each session, by process id. A session has several owners, but waits
    /// in only one at a time.
    final Map<Integer, Waiter> waitingSessions = new HashMap<>();

    /// See [#takeUsedSlots].
    private final Set<Key> usedSlots = new HashSet<>();

    private final SpilledOwners spilled;
    private final LockHistory history = new LockHistory();
    private final LongAdder waits = new LongAdder();
    private final LongAdder waitedNanos = new LongAdder();

    /// The number and the total duration of the waits that have ended.
    public record Waits(long count, long nanos) {}

    /// A transaction, or the advisory locks of a session.
    public static final class Owner {
        private final long term;

        /// In the order of the grants, which is often that of the keys, so that a spill sorts
        /// little.
        final Set<LockQueue> held = new LinkedHashSet<>();

        /// The size of `held` after the last spill.
        int unspillable;

        long grantedNanos = System.nanoTime();
        int session;
        @Nullable Waiter waiting;
        private boolean isCancelled;
        private boolean isReleased;
        @Nullable Long deadlockedAtNanos;

        /// See [EarlyGrants#accept], which uses both fields before and after its request.
        boolean acceptsOffer;

        @Nullable QueuedCommit predecessor;

        /// Identifies the lock stream of another node's owner; null for an owner of this node. Set
        /// before the owner's first request.
        public @Nullable Object stream;

        /// The tenure of the locks that the owner reclaims, if any. Set without the monitor, by the
        /// thread that then reclaims them.
        public LockOwner.@Nullable Tenure former;

        /// Set without the monitor, by the thread that then requests a lock.
        public long deadlockTimeoutMillis = LockOwner.DEFAULT_DEADLOCK_MILLIS;

        /// See [LockOwner#setFirstAsked]. Set like the previous field.
        public @Nullable Long firstAskedNanos;

        /// @param session the session's process id; 0 for the node's own work
        public Owner(long term, int session) {
            this.term = term;
            this.session = session;
        }
    }

    /// @param heapLimit the heap bytes of one owner's row locks at which they spill
    public LockTable(TempDirectory temp, long heapLimit) {
        spilled = new SpilledOwners(queues, temp, heapLimit);
    }

    /// Takes a lock. Returns false if it is not free and `isWaiting` is false.
    ///
    /// @param timeoutNanos 0 for no limit
    public boolean acquire(Owner owner, LockRequest request, boolean isWaiting, long timeoutNanos) {
        monitor.lock();
        try {
            checkOpen(owner);
            if (request.isWaitForHolders()) {
                return awaitHolders(owner, request, isWaiting, timeoutNanos);
            }
            spilled.makeRoom(owner);
            boolean isSpilled = spilled.isHeldByOthers(owner, request.key(), request.conflicts());
            if (isSpilled && !isWaiting) {
                return false;
            }
            var queue = queues.computeIfAbsent(request.key(), LockQueue::new);
            if (isSpilled || (isWaiting && !queue.isFree(owner, request.conflicts()))) {
                spilled.restore(queue);
            }
            // As in PostgreSQL, a NOWAIT request for a new mode does not overtake waiters.
            boolean mayPass =
                    isWaiting || (queue.holders.getOrDefault(owner, 0) & request.bit()) != 0;
            int position = mayPass ? queue.positionFor(owner) : queue.waiters.size();
            boolean isFree = queue.isFree(owner, request.conflicts());
            // As in PostgreSQL, a free row is granted past its waiters, unless one of them starves.
            var starving = isFree && request.isRow() ? queue.starvedBy(owner, request) : null;
            boolean isNext =
                    request.isRow()
                            ? starving == null
                            : !queue.isWanted(position, request.conflicts());
            if ((isNext && isFree) || EarlyGrants.takeOffer(queue, owner, null)) {
                grant(queue, owner, request);
                return true;
            }
            if (isWaiting) {
                var waiter = new Waiter(owner, request, queue, monitor.newCondition());
                waiter.yieldsTo = starving;
                queue.waiters.add(position, waiter);
                await(waiter, timeoutNanos);
            }
            return isWaiting;
        } finally {
            monitor.unlock();
        }
    }

    private boolean awaitHolders(
            Owner owner, LockRequest request, boolean isWaiting, long timeoutNanos) {
        // A holder from the previous term that has not reclaimed its lock is not waited for, so it
        // must not get the lock back.
        boolean isForAll = request.mode() == TableLockMode.AWAIT_ALL;
        history.add(
                request.key(),
                1 << (isForAll ? TableLockMode.ACCESS_EXCLUSIVE : TableLockMode.SHARE));
        // Each waiter notes the holders of its table now. Later writers would prolong the wait by
        // one transaction for each table.
        var waiters = new ArrayList<Waiter>();
        for (var key : awaitedTables(request.key())) {
            var queue = queues.get(key);
            if (queue != null && !queue.isFree(owner, request.conflicts())) {
                if (!isWaiting) {
                    return false;
                }
                var ofTable = new LockRequest(key, request.mode());
                waiters.add(new Waiter(owner, ofTable, queue, monitor.newCondition()));
            }
        }
        for (var waiter : waiters) {
            if (!waiter.blockingHolders().isEmpty()) {
                waiter.queue.waiters.add(waiter);
                await(waiter, timeoutNanos);
            }
        }
        return true;
    }

    private List<Key> awaitedTables(Key key) {
        return key.equals(LockRequest.anyTableOf(key))
                ? queues.keySet().stream()
                        .filter(locked -> key.equals(LockRequest.anyTableOf(locked)))
                        .toList()
                : List.of(key);
    }

    private static void checkOpen(Owner owner) {
        if (owner.isReleased) {
            throw new LockOwner.LostException();
        }
    }

    private void grant(LockQueue queue, Owner owner, LockRequest request) {
        assert !owner.isReleased : "a released owner gets " + request;
        assert !request.isWaitForHolders() : request + " only waits, but is held";
        // The check would have to scan the many holders of a busy key.
        assert queue.holders.size() > 2
                        || owner.predecessor != null
                        || queue.isFree(owner, request.conflicts())
                : request + " conflicts with the held modes " + queue.holders.values();
        owner.held.add(queue);
        queue.add(owner, request.bit());
        owner.grantedNanos = System.nanoTime();
        history.add(queue.key, request.bit());
        noteUse(owner, queue.key);
    }

    private void noteUse(Owner owner, Key key) {
        if (owner.session != 0 && LockRequest.isSlot(key)) {
            usedSlots.add(key);
        }
    }

    /// Returns the keys of the replication slots that a session has held at any moment since the
    /// previous call.
    public Set<Key> takeUsedSlots() {
        return read(() -> {
            var used = Set.copyOf(usedSlots);
            usedSlots.removeIf(key -> !queues.containsKey(key));
            return used;
        });
    }

    /// Returns whether the table is so small that no call reads a file or keeps others waiting.
    /// Never waits.
    public boolean isSmall() {
        if (!monitor.tryLock()) {
            return false;
        }
        try {
            return queues.size() < SMALL_KEYS && spilled.owners().isEmpty();
        } finally {
            monitor.unlock();
        }
    }

    public Waits waits() {
        return new Waits(waits.sum(), waitedNanos.sum());
    }

    private void await(Waiter waiter, long timeoutNanos) {
        var owner = waiter.owner;
        assert owner.waiting == null : "an owner waits twice, now for " + waiter.request;
        assert waiter.queue.equals(queues.get(waiter.queue.key))
                : "no release would wake " + waiter.request;
        try {
            owner.waiting = waiter;
            if (owner.session != 0) {
                waitingSessions.put(owner.session, waiter);
            }
            checkDeadlock(waiter);
            long left = timeoutNanos == 0 ? Long.MAX_VALUE : timeoutNanos;
            while (!waiter.isGranted) {
                checkOpen(owner);
                if (waiter.isVictim) {
                    throw DeadlockVictim.error(waiter);
                }
                if (owner.isCancelled) {
                    throw cancelled();
                }
                if (left <= 0) {
                    throw timedOut();
                }
                long nanos = Math.min(left, waiter.yieldNanos());
                if (nanos <= 0) {
                    waiter.yieldsTo = null;
                    wake(waiter.queue);
                } else {
                    left -= nanos - waiter.wakeUp.awaitNanos(nanos);
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw cancelled();
        } finally {
            waits.increment();
            waitedNanos.add(System.nanoTime() - waiter.sinceNanos);
            if (!waiter.isGranted) {
                leaveQueue(waiter);
            }
        }
    }

    private void leaveQueue(Waiter waiter) {
        endWait(waiter);
        if (waiter.queue.waiters.remove(waiter)) {
            wake(waiter.queue);
        }
    }

    private void endWait(Waiter waiter) {
        waiter.owner.waiting = null;
        waitingSessions.remove(waiter.owner.session, waiter);
        waiter.wakeUp.signal();
    }

    void checkDeadlock(Waiter waiter) {
        for (int i = 0; !waiter.isGranted && !waiter.isVictim; i++) {
            var cycle = DeadlockDetector.find(waiter, this::waitOf);
            if (cycle == null) {
                return;
            }
            var soft = cycle.soft();
            if (soft == null || i >= REORDERINGS_MAX) {
                var victim = DeadlockVictim.choose(waiter, cycle.members());
                DeadlockVictim.mark(victim, cycle.members());
                leaveQueue(victim);
                // The request may have completed further cycles.
                continue;
            }
            var queue = soft.later().queue;
            assert soft.earlier().waitsIn(queue) : "a soft edge leaves the queue of " + queue.key;
            soft.later().yieldsTo = null;
            queue.waiters.remove(soft.later());
            queue.waiters.add(queue.waiters.indexOf(soft.earlier()), soft.later());
            wake(queue);
        }
    }

    private @Nullable Waiter waitOf(Owner owner) {
        return owner.waiting != null ? owner.waiting : waitingSessions.get(owner.session);
    }

    public static SqlException cancelled() {
        return new SqlException(SqlState.QUERY_CANCELED, "canceling statement due to user request");
    }

    public static SqlException timedOut() {
        return new SqlException(
                SqlState.LOCK_NOT_AVAILABLE, "canceling statement due to lock timeout");
    }

    void wake(LockQueue queue) {
        assert monitor.isHeldByCurrentThread() : queue.key + " is granted without the monitor";
        int blocked = 0;
        for (var waiters = queue.waiters.iterator(); waiters.hasNext(); ) {
            var waiter = waiters.next();
            assert waiter.waitsIn(queue) : waiter.request + " is left in the queue " + queue.key;
            int conflicts = waiter.request.conflicts();
            if (waiter.request.isWaitForHolders()) {
                if (waiter.blockingHolders().isEmpty()) {
                    waiters.remove();
                    waiter.isGranted = true;
                    endWait(waiter);
                }
            } else if ((blocked & conflicts) == 0
                    && !waiter.isYielding()
                    && (queue.isFree(waiter.owner, conflicts)
                            || EarlyGrants.takeOffer(queue, waiter.owner, waiter))) {
                waiters.remove();
                grant(queue, waiter.owner, waiter.request);
                waiter.isGranted = true;
                // The wait ends now, not when its thread wakes, because other threads search for
                // cycles.
                endWait(waiter);
            } else if (!waiter.request.isRow()) {
                blocked |= waiter.request.bit();
            }
        }
        if (queue.holders.isEmpty() && queue.waiters.isEmpty()) {
            queues.remove(queue.key, queue);
        }
    }

    /// Releases all locks of `owner` and ends its wait. The owner cannot take locks afterwards.
    public void release(Owner owner) {
        SpilledLocks files;
        monitor.lock();
        try {
            owner.isReleased = true;
            if (owner.waiting != null) {
                leaveQueue(owner.waiting);
            }
            for (var queue : owner.held) {
                var modes = queue.holders.remove(owner);
                assert modes != null : "an owner lists " + queue.key + ", but is no holder of it";
                wake(queue);
            }
            assert owner.waiting == null : "a released owner waits for " + owner.waiting.request;
            owner.held.clear();
            history.unreserve(owner);
            files = spilled.remove(owner);
        } finally {
            monitor.unlock();
        }
        // Deleting large files takes too long for the monitor.
        if (files != null) {
            files.close();
        }
    }

    /// Releases all but the given modes of the given keys.
    public void reduce(Owner owner, Map<Key, Integer> kept) {
        change(() -> kept.forEach((key, modes) -> reduce(owner, key, modes)));
    }

    private void reduce(Owner owner, Key key, int modes) {
        if (LockRequest.isReservation(key)) {
            history.unreserve(owner);
            return;
        }
        var queue = spilled.reduce(owner, key, modes) ? queues.get(key) : null;
        if (queue != null && queue.holders.containsKey(owner)) {
            if (queue.holders.merge(owner, modes, (a, b) -> a & b) == 0) {
                queue.holders.remove(owner);
                owner.held.remove(queue);
            }
            wake(queue);
        }
    }

    /// Gives an owner modes of a table that a node's cache holds, and so are free.
    public void addHolder(Owner owner, Key table, int modes) {
        change(() -> {
            if (!owner.isReleased) {
                var queue = completeQueue(table);
                owner.held.add(queue);
                queue.add(owner, modes);
            }
        });
    }

    /// Returns the queue of a key with all its holders, including those whose locks have spilled.
    LockQueue completeQueue(Key key) {
        var queue = queues.computeIfAbsent(key, LockQueue::new);
        spilled.restore(queue);
        return queue;
    }

    /// Begins a term in which this node leads: releases the locks of earlier terms, and starts a
    /// new history.
    public void beginTerm(long term) {
        change(() -> {
            var stale = new HashSet<>(spilled.owners());
            stale.addAll(history.reservers());
            for (var queue : queues.values()) {
                stale.addAll(queue.holders.keySet());
                queue.waiters.forEach(waiter -> stale.add(waiter.owner));
            }
            stale.removeIf(owner -> owner.term >= term || owner.term == EVERY_TERM);
            stale.forEach(this::release);
            history.begin(term);
        });
    }

    /// Notes that this node was elected in a term, in which it may never begin to grant locks.
    public void noteElection(long term) {
        change(() -> history.noteElection(term));
    }

    /// Searches the grants of a term that is over for conflicts with these locks.
    public PastGrants pastGrants(long term, Map<Key, Integer> locks) {
        return read(() -> history.pastGrants(term, locks));
    }

    public void forgetHistory() {
        change(history::forget);
    }

    /// Grants an owner the locks that it held under the previous leader, if no conflicting lock was
    /// granted in this term. After false, the caller must release the owner.
    public boolean reclaim(Owner owner, Map<Key, Integer> locks) {
        return read(() -> {
            checkOpen(owner);
            spilled.makeRoom(owner);
            return locks.entrySet().stream()
                    .allMatch(lock -> reclaim(owner, lock.getKey(), lock.getValue()));
        });
    }

    private boolean reclaim(Owner owner, Key key, int modes) {
        if (LockRequest.isReservation(key)) {
            return history.reserve(owner, key);
        }
        int conflicts = LockRequest.conflicts(key, modes);
        if (history.mayHaveGranted(key, conflicts)) {
            return false;
        }
        var queue = queues.computeIfAbsent(key, LockQueue::new);
        if (spilled.isHeldByOthers(owner, key, conflicts)) {
            spilled.restore(queue);
        }
        if (!queue.isFree(owner, conflicts) && !EarlyGrants.wasShared(queue, owner, conflicts)) {
            return false;
        }
        owner.held.add(queue);
        queue.add(owner, modes);
        noteUse(owner, key);
        return true;
    }

    /// Whether a request must wait until an owner has reclaimed its spilled locks.
    public boolean isReserved(LockRequest request) {
        return history.isReserved(request.key());
    }

    public void detach(Owner owner) {
        change(() -> owner.session = 0);
    }

    /// Sets whether the owner's waits fail with 57014.
    public void setCancelled(Owner owner, boolean isCancelled) {
        change(() -> {
            owner.isCancelled = isCancelled;
            if (owner.waiting != null) {
                owner.waiting.wakeUp.signal();
            }
        });
    }

    /// Throws if the owner was cancelled or released.
    public void check(Owner owner) {
        change(() -> {
            checkOpen(owner);
            if (owner.isCancelled) {
                throw cancelled();
            }
        });
    }

    /// Returns an estimate of the number of held row locks; 0 only if there is none.
    public long rowLocks() {
        return read(() ->
                spilled.count()
                        + queues.values().stream()
                                .filter(queue -> LockRequest.isRow(queue.key))
                                .mapToInt(queue -> queue.holders.size())
                                .sum());
    }

    public @Nullable LockStatus awaited(Owner owner) {
        monitor.lock();
        try {
            return owner.waiting == null ? null : owner.waiting.status();
        } finally {
            monitor.unlock();
        }
    }

    /// Lists the table and advisory locks of the chosen sessions, and all locks that they wait for.
    public List<LockStatus> list(IntPredicate sessions) {
        return read(() -> {
            var shown = new ArrayList<LockStatus>();
            queues.values().forEach(queue -> queue.listInto(shown));
            shown.removeIf(lock -> lock.session() == 0 || !sessions.test(lock.session()));
            return shown;
        });
    }

    /// Returns the sessions that hold the lock which a session waits for, or are ahead of it in the
    /// queue.
    public List<Integer> blockers(int session) {
        return read(() -> {
            var waiter = waitingSessions.get(session);
            return waiter == null ? List.of() : waiter.blockingSessions();
        });
    }

    /// Returns whether another session waits for a lock that this session holds.
    public boolean isBlocking(int session) {
        return read(() ->
                waitingSessions.values().stream()
                        .flatMap(waiter -> waiter.blockingHolders().stream())
                        .anyMatch(holder -> holder.session == session));
    }

    <T> T read(Supplier<T> work) {
        monitor.lock();
        try {
            return work.get();
        } finally {
            monitor.unlock();
        }
    }

    void change(Runnable work) {
        monitor.lock();
        try {
            work.run();
        } finally {
            monitor.unlock();
        }
    }

    /// Converts a timeout from milliseconds.
    public static long nanos(long millis) {
        return TimeUnit.MILLISECONDS.toNanos(millis);
    }
}
