package dev.mainstay.bench.load;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/// A server's process with its children, which for PostgreSQL are the backends and workers.
record ProcessTree(long pid) {

    private static final int MILLIS_PER_TICK = 10;

    /// The clock ticks that a process has used, and those of the children that it has waited for.
    record Ticks(long own, long ofExitedChildren) {

        /// Parses `/proc/PID/stat`, whose second field is a name that may have any characters.
        static Ticks parse(String stat) {
            var fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
            return new Ticks(
                    Long.parseLong(fields[11]) + Long.parseLong(fields[12]),
                    Long.parseLong(fields[13]) + Long.parseLong(fields[14]));
        }
    }

    /// Returns the processor time of the process and of its children, exited ones included.
    Duration cpu() throws IOException {
        while (true) {
            var before = ticks(pid);
            long children = ticksOfLiveChildren();
            var after = ticks(pid);
            // A child that exited meanwhile may have been counted twice.
            if (before.ofExitedChildren() == after.ofExitedChildren()) {
                long ticks = after.own() + after.ofExitedChildren() + children;
                return Duration.ofMillis(ticks * MILLIS_PER_TICK);
            }
        }
    }

    /// Returns whether the process has a thread with this name.
    boolean hasThread(String name) throws IOException {
        try (var threads = Files.newDirectoryStream(Path.of("/proc", "" + pid, "task"))) {
            for (var thread : threads) {
                try {
                    if (Files.readString(thread.resolve("comm")).strip().equals(name)) {
                        return true;
                    }
                } catch (IOException _) {
                    // The thread has ended.
                }
            }
        }
        return false;
    }

    private long ticksOfLiveChildren() {
        long sum = 0;
        for (var child : ProcessHandle.of(pid).stream().flatMap(ProcessHandle::children).toList()) {
            try {
                sum += ticks(child.pid()).own();
            } catch (IOException _) {
                // The child has exited, so its parent has its ticks.
            }
        }
        return sum;
    }

    private static Ticks ticks(long pid) throws IOException {
        var stat = Path.of("/proc", "" + pid, "stat");
        return Ticks.parse(Files.readString(stat, StandardCharsets.ISO_8859_1));
    }
}
