package dev.mainstay.sql.memory;

import dev.mainstay.sql.error.Interrupts;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.statemachine.storage.RowCache;
import dev.mainstay.support.ConvoyFreeLock;
import dev.mainstay.support.Deadline;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import javax.management.NotificationEmitter;

/// Guards the node's heap. Sessions may take two thirds of it; the rest is for the store and the
/// log. Thread-safe.
///
/// Code that is about to allocate a [#LARGE] block reserves it first. Once a garbage collection has
/// left the heap short, [HeapUser#check] makes all other code wait for room too. If there is none,
/// the sessions that hold the most are stopped ([HeapUsers]), so that small statements continue.
///
/// Free memory is measured, not counted. So nothing has to be released explicitly, and copies that
/// a library makes are seen too.
public final class NodeHeap {

    /// Smaller allocations need no reservation.
    public static final int LARGE = 1 << 20;

    public static final NodeHeap OF_PROCESS =
            new NodeHeap(
                    ForcedCollection::usedBytes,
                    Runtime.getRuntime().maxMemory(),
                    NodeHeap::collectWithCache);

    // `Interrupts` notices a full collection at once, but may miss a young one.
    static {
        for (var collector : ManagementFactory.getGarbageCollectorMXBeans()) {
            if (collector instanceof NotificationEmitter emitter) {
                emitter.addNotificationListener((_, _) -> OF_PROCESS.noteShortage(), null, null);
            }
        }
    }

    /// 1/n of the heap stays free for the store and the log.
    private static final int RESERVE = 3;

    /// A collection must free 1/n of the heap beyond the request, or the next one would follow at
    /// once.
    private static final int GAIN = 16;

    /// A forced collection is costly, so the next one waits n times as long as the last one took.
    private static final int PAUSE = 5;

    /// The longest wait between forced collections, unless a collection itself took longer.
    /// Sessions are blocked meanwhile.
    private static final long PAUSE_MAX_NANOS = 500_000_000L;

    /// How long a request waits for other threads to use or release their reservations.
    private static final long PATIENCE_NANOS = 3_000_000_000L;

    /// After this time a reservation is assumed to have been allocated.
    private static final long RESERVATION_NANOS = 5_000_000_000L;

    private final LongSupplier used;
    private final long max;
    private final LongConsumer collector;

    /// Each thread's last reservation, which it may not have allocated yet.
    private final Map<Thread, Reservation> reservations = new ConcurrentHashMap<>();

    /// Guarded by `this`, like `deadEnds`.
    private Deadline nextCollection = Deadline.now();

    /// How often the heap was full and no session held enough to be evicted.
    private int deadEnds;

    private final HeapUsers users;

    /// Whether the last collection left more in use than sessions may have. Written under
    /// `shortageLock`.
    private volatile boolean isShort;

    private final ReentrantLock shortageLock = new ConvoyFreeLock();

    /// Data that the node can derive again, and gives up before a session gets an error.
    public interface Releasable {
        long heldBytes();

        /// Must not wait for any other thread.
        void release();
    }

    private final Set<Releasable> releasables =
            Collections.synchronizedSet(Collections.newSetFromMap(new WeakHashMap<>()));

    /// @param allocated the thread's count of allocated bytes at the time of the reservation
    private record Reservation(long bytes, long nanos, long allocated) {}

    /// @param used how many bytes of `max` are taken, garbage included
    /// @param collector collects garbage until at most the given bytes are taken, or none is left
    NodeHeap(LongSupplier used, long max, LongConsumer collector) {
        this.used = used;
        this.max = max;
        this.collector = collector;
        this.users = new HeapUsers(max);
    }

    /// Registers a session, until [HeapUser#close].
    public HeapUser register(HeapUser.Owner owner) {
        var user = new HeapUser(this, owner);
        users.add(user);
        return user;
    }

    /// Registers data for as long as something else refers to it.
    public void addReleasable(Releasable data) {
        releasables.add(data);
    }

    long max() {
        return max;
    }

    HeapUsers users() {
        return users;
    }

    /// Whether all sessions must wait for room. The heap is measured after each garbage collection,
    /// since at other times it is mostly filled by garbage.
    public boolean isShort() {
        Interrupts.afterCollection(this::noteShortage);
        return isShort;
    }

    private void noteShortage() {
        boolean isNow;
        // An earlier measurement must not overwrite a later one of another thread.
        shortageLock.lock();
        try {
            isNow = !isFree(0);
            if (isNow && !isShort) {
                Interrupts.raise();
            } else if (!isNow && isShort) {
                Interrupts.lower();
            }
            isShort = isNow;
        } finally {
            shortageLock.unlock();
        }
        if (!isNow) {
            users.clearRefusals();
        }
    }

    public static SqlException outOfMemory(String detail) {
        return new SqlException(SqlState.OUT_OF_MEMORY, "out of memory")
                .withDetail(detail)
                .withHint("Try again later, or with less data at a time.");
    }

    /// Reserves room for an allocation. Fails with 53200 if there is none.
    public void need(long bytes) {
        need(bytes, 1);
    }

    /// @param copies how many copies of the allocation may exist at once
    public void need(long bytes, int copies) {
        if (bytes >= LARGE && !reserve(bytes * copies, PATIENCE_NANOS)) {
            throw outOfMemory(
                    "Failed on request of size %d: statements take all memory that this"
                                    .formatted(bytes)
                            + " node has for them.");
        }
    }

    /// Like [#need], for a caller that asks at each step while its value grows. The heap is
    /// measured again only when the value or the thread's allocations have grown by a megabyte.
    public void needGrowing(long bytes, int copies) {
        if (bytes < LARGE) {
            return;
        }
        var last = reservations.get(Thread.currentThread());
        if (last == null
                || bytes * copies - last.bytes >= LARGE
                || HeapUser.allocatedByThread() - last.allocated >= LARGE) {
            need(bytes, copies);
        }
    }

    /// Waits until the heap is no longer short, or no session is left to evict. The caller itself
    /// may be stopped meanwhile.
    void relieve() {
        var _ = await(0, PATIENCE_NANOS);
        noteShortage();
    }

    /// Reserves room without waiting or evicting, and returns whether there was any.
    public boolean has(long bytes) {
        return reserve(bytes, 0);
    }

    /// Drops the calling thread's reservation, because its statement has ended.
    public void done() {
        if (!reservations.isEmpty()) {
            reservations.remove(Thread.currentThread());
        }
    }

    private boolean reserve(long bytes, long patience) {
        if (!isFree(bytes + reservedByOthers()) && !await(bytes, patience)) {
            return false;
        }
        reservations.put(
                Thread.currentThread(),
                new Reservation(bytes, System.nanoTime(), HeapUser.allocatedByThread()));
        return true;
    }

    private boolean isFree(long bytes) {
        return used.getAsLong() + bytes <= max - max / RESERVE;
    }

    private long reservedByOthers() {
        if (reservations.isEmpty()) {
            return 0;
        }
        long now = System.nanoTime();
        reservations.values().removeIf(reservation -> now - reservation.nanos > RESERVATION_NANOS);
        long sum = 0;
        for (var reservation : reservations.entrySet()) {
            sum +=
                    reservation.getKey().equals(Thread.currentThread())
                            ? 0
                            : reservation.getValue().bytes;
        }
        return sum;
    }

    /// Waits until a collection, the end of other reservations or an eviction has made room.
    /// Returns false if the caller was evicted, or no session can be.
    private synchronized boolean await(long bytes, long patience) {
        long begin = System.nanoTime();
        int seen = deadEnds;
        var caller = patience == 0 ? null : users.caller();
        while (!isFree(bytes + reservedByOthers())) {
            boolean isFull = !isFree(bytes + max / GAIN);
            if ((isFull && deadEnds != seen) || (caller != null && caller.isStopped())) {
                return false;
            }
            if (isFull && !users.isEvicting() && nextCollection.hasPassed()) {
                collect(bytes);
                // Only now is it known that the heap is filled by live objects.
                if (!isFree(bytes + max / GAIN) && (caller == null || !evict(bytes))) {
                    return false;
                }
                begin = System.nanoTime();
                continue;
            }
            // Garbage never causes a refusal: the request waits for the next collection, however
            // long.
            boolean isLate = !isFull && System.nanoTime() - begin >= patience;
            if (patience == 0 || isLate) {
                return false;
            }
            try {
                wait(10);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return false;
            }
        }
        return true;
    }

    /// Evicts sessions to make room. Returns false if there is none to evict.
    private boolean evict(long bytes) {
        long inUse = used.getAsLong();
        long wanted = inUse + bytes + max / GAIN - (max - max / RESERVE);
        if (!users.evict(wanted, inUse, bytes, !isFree(0))) {
            deadEnds++;
            return false;
        }
        nextCollection = Deadline.now();
        return true;
    }

    private void collect(long bytes) {
        long begin = System.nanoTime();
        long usedMax = max - max / RESERVE - max / GAIN - bytes;
        collector.accept(usedMax);
        for (var data : List.copyOf(releasables)) {
            // Deriving the data again is costly, so a request that would fail anyway leaves it.
            long excess = used.getAsLong() - usedMax;
            if (excess > 0 && excess <= data.heldBytes()) {
                data.release();
                collector.accept(usedMax);
            }
        }
        long took = System.nanoTime() - begin;
        long pause = Math.clamp(PAUSE_MAX_NANOS, took, PAUSE * took);
        nextCollection = Deadline.in(Duration.ofNanos(pause));

        noteShortage();
    }

    /// Collects garbage, and gives up the cached rows if that is not enough.
    private static void collectWithCache(long usedMax) {
        ForcedCollection.run(usedMax);
        if (ForcedCollection.usedBytes() > usedMax && RowCache.releaseAll()) {
            ForcedCollection.run(usedMax);
        }
    }
}
