package dev.mainstay.sql.memory;

import dev.mainstay.sql.error.Interrupts;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import java.lang.management.ManagementFactory;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import javax.management.NotificationEmitter;

/// The heap of the node, of which sessions may take two thirds; the rest is for the store and the
/// log. Any thread.
///
/// Whoever is about to take a [#LARGE] piece asks first. Everybody else is made to ask by
/// [HeapUser#check] once a garbage collection has left the heap short. If there is no room, the
/// sessions that hold the most give way ([HeapUsers]), so small statements go on.
///
/// What is free is measured, not counted: nobody has to give anything back, and copies that a
/// library makes are seen too.
public final class NodeHeap {

    /// Smaller pieces need not be asked for.
    public static final int LARGE = 1 << 20;

    public static final NodeHeap OF_PROCESS =
            new NodeHeap(NodeHeap::used, Runtime.getRuntime().maxMemory(), System::gc);

    // `Interrupts` notices a full collection at once, but may miss a young one.
    static {
        for (var collector : ManagementFactory.getGarbageCollectorMXBeans()) {
            if (collector instanceof NotificationEmitter emitter) {
                emitter.addNotificationListener((_, _) -> OF_PROCESS.noteShortage(), null, null);
            }
        }
    }

    /// One part of so many stays free for the store and the log.
    private static final int RESERVE = 3;

    /// Collecting must have left one part of so many more than is needed, or the next would follow
    /// at once.
    private static final int GAIN = 16;

    /// All threads stand still meanwhile: so many times as long as the last one took they run.
    private static final int PAUSE = 5;

    /// Sessions wait for the next collection, so the pause ends after this time, unless the
    /// collection itself took longer.
    private static final long PAUSE_MAX_NANOS = 500_000_000L;

    /// For so long somebody waits for others that are about to take memory or to be done with it.
    private static final long PATIENCE_NANOS = 3_000_000_000L;

    /// Whoever was promised a piece and does not say that it is done has taken it long ago.
    private static final long PROMISE_NANOS = 5_000_000_000L;

    private final LongSupplier used;
    private final long max;
    private final Runnable collector;

    /// What each thread was promised last, and may not have taken yet.
    private final Map<Thread, Promise> promises = new ConcurrentHashMap<>();

    /// Guarded by `this`, as the one below.
    private long nextCollection = System.nanoTime();

    /// How often the heap was full, and no session held enough to give way.
    private int deadEnds;

    private final HeapUsers users;

    /// Whether the last collection left more in use than sessions may have. Written under
    /// `shortageLock`.
    private volatile boolean isShort;

    private final Object shortageLock = new Object();

    /// @param allocated the thread's count of allocated bytes at that time
    private record Promise(long bytes, long nanos, long allocated) {}

    /// @param used how many bytes of `max` are taken, garbage included
    NodeHeap(LongSupplier used, long max, Runnable collector) {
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

    long max() {
        return max;
    }

    HeapUsers users() {
        return users;
    }

    /// Whether everybody has to ask for room. The heap is looked at after each garbage collection,
    /// since at other times it is mostly garbage that fills it.
    boolean isShort() {
        Interrupts.afterCollection(this::noteShortage);
        return isShort;
    }

    private void noteShortage() {
        boolean isNow;
        // A thread that measured earlier must not overwrite what another one measured later.
        synchronized (shortageLock) {
            isNow = !isFree(0);
            if (isNow && !isShort) {
                Interrupts.raise();
            } else if (!isNow && isShort) {
                Interrupts.lower();
            }
            isShort = isNow;
        }
        if (!isNow) {
            users.forgive();
        }
    }

    public static SqlException outOfMemory(String detail) {
        return new SqlException(SqlState.OUT_OF_MEMORY, "out of memory")
                .withDetail(detail)
                .withHint("Try again later, or with less data at a time.");
    }

    private static long used() {
        var runtime = Runtime.getRuntime();
        return runtime.totalMemory() - runtime.freeMemory();
    }

    /// 53200 if there is no room for a piece of this size.
    public void need(long bytes) {
        need(bytes, 1);
    }

    /// @param copies how many of them there may be at one time
    public void need(long bytes, int copies) {
        if (bytes >= LARGE && !promise(bytes * copies, PATIENCE_NANOS)) {
            throw outOfMemory(
                    "Failed on request of size %d: statements take all memory that this"
                                    .formatted(bytes)
                            + " node has for them.");
        }
    }

    /// As [#need], for a caller that may ask at each step while its value grows. The heap is looked
    /// at again only when the value or the thread's allocations have grown by a megabyte.
    public void needGrowing(long bytes, int copies) {
        if (bytes < LARGE) {
            return;
        }
        var last = promises.get(Thread.currentThread());
        if (last == null
                || bytes * copies - last.bytes >= LARGE
                || HeapUser.allocatedByThread() - last.allocated >= LARGE) {
            need(bytes, copies);
        }
    }

    /// Waits until the heap is short no more, or nobody is left who could give way. The caller may
    /// be stopped meanwhile.
    void relieve() {
        var _ = await(0, PATIENCE_NANOS);
        noteShortage();
    }

    /// Whether there is room for a piece of this size, for those who can do without.
    public boolean has(long bytes) {
        return promise(bytes, 0);
    }

    /// The thread's statement is over.
    public void done() {
        if (!promises.isEmpty()) {
            promises.remove(Thread.currentThread());
        }
    }

    private boolean promise(long bytes, long patience) {
        if (!isFree(bytes + promisedToOthers()) && !await(bytes, patience)) {
            return false;
        }
        promises.put(
                Thread.currentThread(),
                new Promise(bytes, System.nanoTime(), HeapUser.allocatedByThread()));
        return true;
    }

    private boolean isFree(long bytes) {
        return used.getAsLong() + bytes <= max - max / RESERVE;
    }

    private long promisedToOthers() {
        if (promises.isEmpty()) {
            return 0;
        }
        long now = System.nanoTime();
        promises.values().removeIf(promise -> now - promise.nanos > PROMISE_NANOS);
        long sum = 0;
        for (var promise : promises.entrySet()) {
            sum += promise.getKey().equals(Thread.currentThread()) ? 0 : promise.getValue().bytes;
        }
        return sum;
    }

    /// Waits until garbage was collected, or others are done or have given way. False if the caller
    /// has to give way, or nobody can.
    private synchronized boolean await(long bytes, long patience) {
        long begin = System.nanoTime();
        int seen = deadEnds;
        var caller = patience == 0 ? null : users.caller();
        while (!isFree(bytes + promisedToOthers())) {
            boolean isFull = !isFree(bytes + max / GAIN);
            if ((isFull && deadEnds != seen) || (caller != null && caller.isStopped())) {
                return false;
            }
            if (isFull && !users.isEvicting() && System.nanoTime() - nextCollection >= 0) {
                collect();
                // Only now is it known that what fills the heap is no garbage.
                if (!isFree(bytes + max / GAIN) && (caller == null || !evict(bytes))) {
                    return false;
                }
                begin = System.nanoTime();
                continue;
            }
            // Nobody is refused for garbage: the next collection is awaited, however far it is.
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

    /// False if there is nobody to evict.
    private boolean evict(long bytes) {
        long inUse = used.getAsLong();
        long wanted = inUse + bytes + max / GAIN - (max - max / RESERVE);
        if (!users.evict(wanted, inUse, bytes, !isFree(0))) {
            deadEnds++;
            return false;
        }
        nextCollection = System.nanoTime();
        return true;
    }

    private void collect() {
        long begin = System.nanoTime();
        collector.run();
        long end = System.nanoTime();
        nextCollection = end + Math.clamp(PAUSE_MAX_NANOS, end - begin, PAUSE * (end - begin));

        noteShortage();
    }
}
