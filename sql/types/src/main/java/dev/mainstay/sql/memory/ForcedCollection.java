package dev.mainstay.sql.memory;

import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import org.jspecify.annotations.Nullable;

/// Collects the heap's garbage on request, so that what stays in use is known to be live.
///
/// A full collection would stop all threads for about two seconds per live gigabyte, and a leader
/// would lose its office. So a node runs G1 with `ExplicitGCInvokesConcurrent`, where `System.gc()`
/// blocks only its caller. That cycle frees just the regions without any live object. G1 empties
/// the other regions in its next young collections, which only allocation can start.
final class ForcedCollection {

    /// G1 spreads the old regions over at most eight collections, after one that prepares them.
    private static final int COLLECTIONS_MAX = 9;

    private static final int FILLER_BYTES = 64 << 10;

    /// Null if the JVM runs another collector, whose `System.gc()` frees everything.
    private static final @Nullable GarbageCollectorMXBean YOUNG =
            ManagementFactory.getGarbageCollectorMXBeans().stream()
                    .filter(collector -> collector.getName().equals("G1 Young Generation"))
                    .findAny()
                    .orElse(null);

    /// Written by [#fillEden], so that the compiler cannot remove the allocations.
    @SuppressWarnings("unused")
    private static volatile byte @Nullable [] filler;

    private ForcedCollection() {}

    /// Collects until at most `target` bytes are in use, or no garbage is left.
    static void run(long target) {
        if (YOUNG != null) {
            // A young collection is often enough, and much shorter than marking the whole heap.
            fillEden(YOUNG);
            if (usedBytes() <= target) {
                return;
            }
        }
        System.gc();
        long before = Long.MAX_VALUE;
        for (int i = 0; YOUNG != null && i < COLLECTIONS_MAX && usedBytes() > target; i++) {
            fillEden(YOUNG);
            long after = usedBytes();
            if (before - after < NodeHeap.LARGE) {
                return;
            }
            before = after;
        }
    }

    /// Returns the bytes of the heap that are taken, garbage included.
    static long usedBytes() {
        var runtime = Runtime.getRuntime();
        return runtime.totalMemory() - runtime.freeMemory();
    }

    private static void fillEden(GarbageCollectorMXBean young) {
        long count = young.getCollectionCount();
        long left = Runtime.getRuntime().maxMemory();
        for (; left > 0 && young.getCollectionCount() == count; left -= FILLER_BYTES) {
            filler = new byte[FILLER_BYTES];
        }
        filler = null;
    }
}
