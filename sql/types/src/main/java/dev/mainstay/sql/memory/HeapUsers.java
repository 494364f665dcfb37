package dev.mainstay.sql.memory;

import dev.mainstay.support.Deadline;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// The sessions that share a heap, and the choice of victims when it is full: the sessions that
/// hold the most. Thread-safe, but [#evict] and [#isEvicting] need the lock of [NodeHeap].
final class HeapUsers {

    /// How long victims have to free their memory before more victims are chosen.
    private static final Duration EVICTION_TIMEOUT = Duration.ofSeconds(3);

    /// The node itself is assumed to need 1/n of the heap.
    private static final int OWN_PART = 8;

    /// A session with too many objects to measure is assumed to hold 1/n of the heap.
    private static final int UNMEASURED_PART = 4;

    /// Small sessions are evicted only if together they hold 1/n of the heap.
    private static final int CROWD_PART = 3;

    /// This much of a statement's allocations is assumed to be garbage.
    private static final long SMALL_STATEMENT_BYTES = 4 << 20;

    private final Set<HeapUser> users = ConcurrentHashMap.newKeySet();

    /// The users whose statement was refused since the heap last had room.
    private final Set<HeapUser> refused = ConcurrentHashMap.newKeySet();

    private final long max;
    private final List<HeapUser> victims = new ArrayList<>();
    private Deadline evictionDeadline = Deadline.now();

    /// @param allocated the bytes that its running statement has allocated
    private record Holding(HeapUser user, long bytes, long allocated) {}

    HeapUsers(long max) {
        this.max = max;
    }

    void add(HeapUser user) {
        users.add(user);
    }

    void remove(HeapUser user) {
        users.remove(user);
        refused.remove(user);
    }

    /// Returns the session that the calling thread works for, or null.
    @Nullable HeapUser caller() {
        return users.stream()
                .filter(HeapUser::isCaller)
                .filter(this::isInnermost)
                .findAny()
                .orElse(null);
    }

    /// Only the innermost user of a thread notices that it is stopped.
    private boolean isInnermost(HeapUser user) {
        return user.isIdle() || users.stream().noneMatch(user::encloses);
    }

    /// Forgets earlier refusals, because the heap has room again.
    void clearRefusals() {
        refused.clear();
    }

    /// Whether a victim still has time to free its memory and has not done so.
    boolean isEvicting() {
        boolean isLate = evictionDeadline.hasPassed();
        victims.removeIf(user ->
                isLate || !users.contains(user) || !(user.isStopped() || user.isTerminated()));
        return !victims.isEmpty();
    }

    /// Stops the largest holders until their sizes add up to `wanted` bytes. Returns false if no
    /// session holds enough to matter.
    ///
    /// @param used the live bytes of the heap
    /// @param request the bytes that the caller asks for
    /// @param isOverLimit whether sessions already exceed their share of the heap
    boolean evict(long wanted, long used, long request, boolean isOverLimit) {
        var holdings = holdings(used, request);
        // Thousands of small sessions can fill the heap together.
        long small =
                holdings.stream()
                        .mapToLong(Holding::bytes)
                        .filter(bytes -> bytes < NodeHeap.LARGE)
                        .sum();
        long least = isOverLimit && small > max / CROWD_PART ? 0 : NodeHeap.LARGE;
        long freed = 0;
        for (var holding : holdings) {
            if (freed >= wanted || holding.bytes < least) {
                break;
            }
            var user = holding.user;
            if (user.isTerminated()) {
                continue;
            }
            freed += holding.bytes;

            // If ending its statement did not help, the session itself holds the memory.
            if ((refused.contains(user) && isOverLimit) || !user.stop()) {
                user.terminate();
            }
            refused.add(user);
            victims.add(user);
        }
        evictionDeadline = Deadline.in(EVICTION_TIMEOUT);
        return freed > 0;
    }

    /// Returns what each session holds, largest first. Memory that no measurement finds is in the
    /// local variables of running statements, so each of them is charged with it, up to what it has
    /// allocated.
    private List<Holding> holdings(long used, long request) {
        var measured = new ArrayList<Holding>();
        var caller = caller();
        long unexplained = used - max / OWN_PART;
        for (var user : users) {
            long allocated =
                    isInnermost(user) ? Math.max(0, user.allocated() - SMALL_STATEMENT_BYTES) : 0;
            var size = user.measure();
            long bytes =
                    size.isWhole() ? size.bytes() : Math.max(size.bytes(), max / UNMEASURED_PART);
            unexplained -= size.isWhole() ? bytes : used;
            measured.add(new Holding(user, bytes + (user.equals(caller) ? request : 0), allocated));
        }
        long hidden = Math.max(0, unexplained);
        return measured.stream()
                .map(h -> new Holding(h.user, h.bytes + Math.min(h.allocated, hidden), h.allocated))
                .sorted(Comparator.comparingLong(Holding::bytes).reversed())
                .toList();
    }
}
