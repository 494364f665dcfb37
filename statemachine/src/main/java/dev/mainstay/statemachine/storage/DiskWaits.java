package dev.mainstay.statemachine.storage;

import dev.mainstay.support.Deadline;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.LongSupplier;

/// Estimates how often recent reads have waited for the disk. Thread-safe without locks, so
/// concurrent samples may be lost.
final class DiskWaits {

    /// No read from memory takes this long, unless its thread has to wait for a processor.
    private static final long WAIT_NANOS_MIN = 60_000;

    private static final int STEP = 16;
    private static final int FREQUENT = 64;
    private static final int LEVEL_MAX = 1_024;

    private static final Duration SAMPLE_INTERVAL = Duration.ofMillis(500);

    private final LongSupplier fetched;

    /// Rises by [#STEP] with each wait and falls by one with each other read, so it stays near 0
    /// while fewer than one read in [#STEP] waits. Written by all reading threads.
    private volatile int level;

    /// Written by all reading threads, as are the next two fields.
    private volatile Deadline nextSample = Deadline.now();

    private volatile long known;
    private volatile boolean isFetching;

    /// @param fetched how many bytes this process has fetched from disks so far
    DiskWaits(LongSupplier fetched) {
        this.fetched = fetched;
        known = fetched.getAsLong();
    }

    void add(long nanos) {
        count(isWait(nanos));
    }

    /// Returns whether a read of this duration has waited for the disk.
    boolean isWait(long nanos) {
        return nanos >= WAIT_NANOS_MIN && isFetching();
    }

    void count(boolean hasWaited) {
        int now = level;
        if (hasWaited) {
            level = Math.min(LEVEL_MAX, now + STEP);
        } else if (now > 0) {
            level = now - 1;
        }
    }

    boolean areFrequent() {
        return level >= FREQUENT;
    }

    /// Returns whether the process has recently read from a disk. On a busy machine, a slow read
    /// may only have waited for a processor.
    private boolean isFetching() {
        if (nextSample.hasPassed()) {
            nextSample = Deadline.in(SAMPLE_INTERVAL);
            long bytes = fetched.getAsLong();
            isFetching = bytes != known;
            known = bytes;
        }
        return isFetching;
    }

    /// Returns the bytes that this process has read from disks, according to Linux. Elsewhere
    /// returns a number that always changes.
    static long fetchedBytes() {
        try {
            for (var line : Files.readAllLines(Path.of("/proc/self/io"))) {
                if (line.startsWith("read_bytes: ")) {
                    return Long.parseLong(line.substring("read_bytes: ".length()));
                }
            }
        } catch (IOException | NumberFormatException _) {
            // Not Linux, or not allowed.
        }
        return System.nanoTime();
    }
}
