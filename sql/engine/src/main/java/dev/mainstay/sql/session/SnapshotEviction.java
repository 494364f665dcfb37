package dev.mainstay.sql.session;

import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/// Decides which snapshots must end while the node's disk is nearly full. A snapshot keeps every
/// version that was replaced since it was taken, so no delete frees space before it has ended.
///
/// The oldest snapshot ends first. Space comes back slowly, so each further step follows after a
/// pause, and ends twice as many. Young snapshots stay, and so do those after which nothing was
/// written: reads go on, and a full cluster at rest can be dumped.
///
/// One thread calls [#step], and any thread reads the limits. Times are by [System#nanoTime].
final class SnapshotEviction {

    private static final long PAUSE_NANOS = Duration.ofSeconds(10).toNanos();
    private static final long AGE_NANOS_MIN = Duration.ofSeconds(10).toNanos();

    /// Covers the error with which the time of a snapshot is computed from its age.
    private static final long SLACK_NANOS = Duration.ofMillis(1).toNanos();

    /// How many steps a session has for giving up its snapshot.
    private static final int STEPS_OF_GRACE = 3;

    /// The last few steps, the newest first. Each is the time up to which snapshots must end.
    /// Volatile: written by the thread of [#step].
    private volatile List<Long> cutoffs = List.of();

    private long lastStep;
    private long batch = 1;

    /// Takes the next step if one is due, and returns how many snapshots it ends.
    ///
    /// @param taken when the oldest snapshot of each session was taken
    /// @param writtenAge the age from which something was certainly written after a snapshot
    int step(boolean isDiskShort, List<Long> taken, long writtenAge, long now) {
        if (!isDiskShort) {
            cutoffs = List.of();
            batch = 1;
            return 0;
        }
        var before = cutoffs;
        if (writtenAge == Long.MAX_VALUE || (!before.isEmpty() && now - lastStep < PAUSE_NANOS)) {
            return 0;
        }
        long newest = now - Math.max(AGE_NANOS_MIN, writtenAge);
        var ended =
                taken.stream()
                        .filter(time -> time - newest <= 0)
                        .filter(time -> before.isEmpty() || time - before.getFirst() > 0)
                        .sorted()
                        .limit(batch)
                        .toList();
        boolean mayBeMore = ended.size() == batch;
        long cutoff = mayBeMore ? ended.getLast() + SLACK_NANOS : newest;
        cutoffs = Stream.concat(Stream.of(cutoff), before.stream().limit(STEPS_OF_GRACE)).toList();
        batch *= mayBeMore ? 2 : 1;
        lastStep = now;
        return ended.size();
    }

    /// Returns the age beyond which a snapshot must end, or [Long#MAX_VALUE].
    long limitNanos() {
        return age(0);
    }

    /// Returns the age beyond which a snapshot should have ended long ago, or [Long#MAX_VALUE].
    long overdueNanos() {
        return age(STEPS_OF_GRACE);
    }

    private long age(int stepsAgo) {
        var known = cutoffs;
        return stepsAgo < known.size() ? System.nanoTime() - known.get(stepsAgo) : Long.MAX_VALUE;
    }
}
