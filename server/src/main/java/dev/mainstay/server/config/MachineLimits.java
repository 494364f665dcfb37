package dev.mainstay.server.config;

import com.sun.management.OperatingSystemMXBean;
import java.lang.management.ManagementFactory;

/// Derives defaults from the size of this machine or container. Three nodes must fit on one laptop,
/// so a node takes a small share.
record MachineLimits(int processors, long memoryBytes) {

    private static final long MIB = 1024 * 1024;

    static MachineLimits detect() {
        var system = (OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean();
        return new MachineLimits(
                Runtime.getRuntime().availableProcessors(), system.getTotalMemorySize());
    }

    String blockCache() {
        return Math.max(32, memoryBytes / 64 / MIB) + " MiB";
    }

    String writeRate() {
        return Math.max(64, 32 * processors) + " MiB";
    }

    String backgroundJobs() {
        return "" + Math.max(2, processors / 2);
    }
}
