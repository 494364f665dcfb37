package dev.mainstay.server.config;

import com.sun.management.OperatingSystemMXBean;
import java.lang.management.ManagementFactory;

/// Derives defaults from the size of this machine or container.
record MachineLimits(int processors, long memoryBytes) {

    static MachineLimits detect() {
        var system = (OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean();
        return new MachineLimits(
                Runtime.getRuntime().availableProcessors(), system.getTotalMemorySize());
    }

    /// Returns the memory of a node that has this machine for itself. The rest is for the operating
    /// system, whose page cache holds the log and compressed data.
    long memoryShare() {
        return Math.max(MemoryPlan.TOTAL_MIN, memoryBytes / 4 * 3);
    }

    /// Returns the block cache that even a node with a small heap gets, unless its memory is set.
    long leastBlockCache() {
        return memoryBytes / 64;
    }

    String writeRate() {
        return Math.max(64, 32 * processors) + " MiB";
    }

    String backgroundJobs() {
        return "" + Math.max(2, processors / 2);
    }
}
