package dev.mainstay.server.node;

import com.sun.management.GarbageCollectorMXBean;
import dev.mainstay.server.transport.Halt;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryType;
import java.util.List;
import java.util.Set;
import javax.management.NotificationEmitter;

/// Halts the node when a full garbage collection leaves almost no heap free.
///
/// At that point any small allocation may have failed, in the middle of changing a shared structure
/// or in a library that swallows the error. An `OutOfMemoryError` at any other time comes from one
/// large allocation, which fails before it has changed anything: a session survives it, and on
/// every other thread it halts the node. `sql.memory` stops sessions long before the heap is
/// exhausted.
public final class HeapExhaustion {

    /// At least 1/24 of the heap must be free. That is more than a survivor space, which counts as
    /// free although nothing can be allocated in it.
    private static final int MIN_FREE_DIVISOR = 24;

    /// These collectors leave old garbage behind. No allocation fails before a full collection.
    private static final Set<String> PARTIAL = Set.of("G1 Young Generation", "G1 Concurrent GC");

    private HeapExhaustion() {}

    public static void watch() {
        var pools =
                ManagementFactory.getMemoryPoolMXBeans().stream()
                        .filter(pool -> pool.getType() == MemoryType.HEAP)
                        .map(MemoryPoolMXBean::getName)
                        .toList();
        for (var collector : ManagementFactory.getPlatformMXBeans(GarbageCollectorMXBean.class)) {
            if (collector instanceof NotificationEmitter emitter
                    && !PARTIAL.contains(collector.getName())) {
                emitter.addNotificationListener((_, _) -> check(collector, pools), null, null);
            }
        }
    }

    private static void check(GarbageCollectorMXBean collector, List<String> pools) {
        var last = collector.getLastGcInfo();
        if (last == null) {
            return;
        }
        var after = last.getMemoryUsageAfterGc();
        long used = pools.stream().map(after::get).mapToLong(usage -> usage.getUsed()).sum();
        long max = Runtime.getRuntime().maxMemory();
        if (used > max - max / MIN_FREE_DIVISOR) {
            Halt.now("out of memory: " + used + " of the heap's " + max + " bytes are in use");
        }
    }
}
