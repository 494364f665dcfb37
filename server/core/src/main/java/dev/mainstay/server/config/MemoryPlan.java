package dev.mainstay.server.config;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// How a node divides `memory.total`. Each part is a limit, and takes memory only as it fills.
///
/// The smallest node has a heap that holds the largest command, and little else. Of all further
/// memory the heap gets a quarter, and the block cache most of the rest. A part that is set by
/// itself wins, and the other parts make room for it.
///
/// @param heapBytes the Java heap
/// @param blockCacheBytes RocksDB's cache, without the write buffers
/// @param writeBufferBytes RocksDB's write buffers
public record MemoryPlan(long heapBytes, long blockCacheBytes, long writeBufferBytes) {

    private static final long MIB = 1 << 20;

    static final long TOTAL_MIN = 1024 * MIB;

    /// The same as `-Xmx` in `bin/jvm.options`.
    private static final long HEAP_MIN = 752 * MIB;

    /// A larger heap needs references of 64 bits, and the class cache would not fit it.
    private static final long HEAP_MAX = 30 * 1024 * MIB;

    private static final int HEAP_PART = 4;

    /// Compiled code, stacks, network buffers and the collector's tables of the smallest node.
    private static final long OVERHEAD_MIN = 176 * MIB;

    private static final int OVERHEAD_PART = 8;

    /// What compactions, long scans and the allocator's gaps take beyond that overhead. The
    /// smallest node has no room for it.
    private static final long RESERVE_MAX = 192 * MIB;

    private static final int RESERVE_PART = 6;
    private static final long BLOCK_CACHE_MIN = 64 * MIB;
    private static final int WRITE_BUFFER_PART = 32;

    /// Larger buffers would stay empty, because `log.checkpoint_bytes` flushes them first.
    private static final long WRITE_BUFFER_MAX = 256 * MIB;

    /// The same as `-XX:MaxDirectMemorySize` in `bin/jvm.options`.
    private static final long DIRECT_MIN = 512 * MIB;

    /// The same as `-XX:MaxNewSize` in `bin/jvm.options`.
    private static final long YOUNG_MIN = 176 * MIB;

    /// What one processor copies in a pause of about 100 ms.
    private static final long YOUNG_PER_PROCESSOR = 64 * MIB;

    /// The bounds of the default of `max_connections`.
    private static final int CONNECTIONS_MIN = 500;

    private static final int CONNECTIONS_MAX = 100_000;
    private static final int CONNECTIONS_OF_SMALLEST = 1_000;
    private static final int CONNECTIONS_PER_GIB = 5_000;

    /// Divides `total`. A part that is null follows from the others.
    static MemoryPlan of(
            long total,
            @Nullable Long heap,
            @Nullable Long blockCache,
            @Nullable Long writeBuffer) {
        long extra = total - TOTAL_MIN;
        long buffer =
                writeBuffer != null
                        ? writeBuffer
                        : Math.min(total / WRITE_BUFFER_PART, WRITE_BUFFER_MAX);
        long reserve = Math.min(extra / RESERVE_PART, RESERVE_MAX);
        long left = total - OVERHEAD_MIN - extra / OVERHEAD_PART - reserve - buffer;
        long heapRoom = left - (blockCache != null ? blockCache : BLOCK_CACHE_MIN);
        long heapShare = Math.min(HEAP_MIN + extra / HEAP_PART, heapRoom);
        long heapBytes = heap != null ? heap : Math.clamp(heapShare, HEAP_MIN, HEAP_MAX);
        long cache = blockCache != null ? blockCache : Math.max(left - heapBytes, BLOCK_CACHE_MIN);
        return new MemoryPlan(heapBytes, cache, buffer);
    }

    /// Returns the total of a node that runs with this heap and has no `memory.total`: the total
    /// that gives such a heap, and at most `machineShare`. So a node that was started with a small
    /// heap is small in its other parts too.
    static long totalFor(long heap, long machineShare) {
        long total = heap >= HEAP_MAX ? machineShare : TOTAL_MIN + (heap - HEAP_MIN) * HEAP_PART;
        return Math.clamp(total, TOTAL_MIN, machineShare);
    }

    /// Returns the default of `max_connections` for a node that runs with this heap.
    ///
    /// @param handles how many connections the limit on open files allows
    public static int connectionsFor(long heap, long handles) {
        long extraMib = (heap - HEAP_MIN) * HEAP_PART / MIB;
        long byMemory = CONNECTIONS_OF_SMALLEST + extraMib * CONNECTIONS_PER_GIB / 1024;
        return Math.clamp(Math.min(byMemory, handles), CONNECTIONS_MIN, CONNECTIONS_MAX);
    }

    /// Returns the options that give a JVM its part of this plan.
    public List<String> jvmOptions() {
        int processors = Runtime.getRuntime().availableProcessors();
        long young =
                Math.max(
                        YOUNG_MIN,
                        Math.min(processors * YOUNG_PER_PROCESSOR, (heapBytes - HEAP_MIN) / 4));
        return List.of(
                "-XX:MaxNewSize=" + young / MIB + "m",
                "-Xmx" + heapBytes / MIB + "m",
                "-XX:MaxDirectMemorySize=" + Math.max(DIRECT_MIN, heapBytes / 8) / MIB + "m");
    }
}
