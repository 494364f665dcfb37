package dev.mainstay.sql.memory;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// The sessions that share a heap, and the choice of those that must give way when it is full: the
/// ones that hold the most. Any thread; [#evict] and [#isEvicting] under the lock of [NodeHeap].
final class HeapUsers {

    /// So long the victims have to give their memory back, before others are chosen.
    private static final long EVICTION_NANOS = 3_000_000_000L;

    /// The node is taken to need one part of so many of the heap for itself.
    private static final int OWN_PART = 8;

    /// A session with more objects than a measurement follows is taken to hold one part of so many.
    private static final int UNMEASURED_PART = 4;

    /// So much of what a statement has allocated is taken to be garbage.
    private static final long SMALL_STATEMENT_BYTES = 4 << 20;

    private final Set<HeapUser> users = ConcurrentHashMap.newKeySet();
    private final long max;
    private final List<HeapUser> victims = new ArrayList<>();
    private long evictedNanos;

    /// @param allocated by its running statement
    private record Holding(HeapUser user, long bytes, long allocated) {}

    HeapUsers(long max) {
        this.max = max;
    }

    void add(HeapUser user) {
        users.add(user);
    }

    void remove(HeapUser user) {
        users.remove(user);
    }

    /// The session that the calling thread works for.
    @Nullable HeapUser caller() {
        return users.stream().filter(HeapUser::isCaller).findAny().orElse(null);
    }

    /// The heap has room again.
    void forgive() {
        users.forEach(user -> user.wasRefused = false);
    }

    /// Whether a victim has yet to give its memory back, and is still waited for.
    boolean isEvicting() {
        boolean isLate = System.nanoTime() - evictedNanos > EVICTION_NANOS;
        victims.removeIf(user ->
                isLate || !users.contains(user) || !(user.isStopped() || user.isTerminated()));
        return !victims.isEmpty();
    }

    /// Stops the largest holders until they add up to `wanted` bytes. False if nobody holds enough
    /// to matter.
    ///
    /// @param used bytes of the heap, without garbage
    /// @param request what the caller asks for
    /// @param isOverLimit whether sessions already have more of the heap than they may
    boolean evict(long wanted, long used, long request, boolean isOverLimit) {
        long freed = 0;

        for (var holding : holdings(used, request)) {
            if (freed >= wanted || holding.bytes < NodeHeap.LARGE) {
                break;
            }
            var user = holding.user;
            if (user.isTerminated()) {
                continue;
            }
            freed += holding.bytes;

            // If ending its statement did not help, the session itself holds the memory.
            if ((user.wasRefused && isOverLimit) || !user.stop()) {
                user.terminate();
            }
            user.wasRefused = true;
            victims.add(user);
        }
        evictedNanos = System.nanoTime();
        return freed > 0;
    }

    /// Largest first. What no measurement finds lies in the local variables of running statements,
    /// so each of them is charged with it, up to what it has allocated.
    private List<Holding> holdings(long used, long request) {
        var measured = new ArrayList<Holding>();
        long unexplained = used - max / OWN_PART;
        for (var user : users) {
            long allocated = Math.max(0, user.allocated() - SMALL_STATEMENT_BYTES);
            var size = user.measure();
            long bytes =
                    size.isWhole() ? size.bytes() : Math.max(size.bytes(), max / UNMEASURED_PART);
            unexplained -= size.isWhole() ? bytes : used;
            measured.add(new Holding(user, bytes + (user.isCaller() ? request : 0), allocated));
        }
        long hidden = Math.max(0, unexplained);
        return measured.stream()
                .map(h -> new Holding(h.user, h.bytes + Math.min(h.allocated, hidden), h.allocated))
                .sorted(Comparator.comparingLong(Holding::bytes).reversed())
                .toList();
    }
}
