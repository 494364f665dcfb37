package dev.mainstay.server.archive;

import dev.mainstay.server.archive.folder.FolderListing;
import java.time.Duration;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;

/// Finds the start of the period that `ha.archive_retention` keeps restorable.
///
/// A clock that has jumped ahead makes every base backup look old. Such a jump leaves a long gap
/// between the times in the archive, as a cluster that was stopped does, and a long gap does not
/// count towards the retention.
final class RetentionPeriod {

    /// What a running cluster may add to a gap by being slow.
    private static final Duration LATENESS = Duration.ofMinutes(1);

    private RetentionPeriod() {}

    /// @param steadyMicros for how long the clock is known to have run without a jump
    static long start(
            FolderListing listing,
            long nowMicros,
            long steadyMicros,
            Duration retention,
            Duration backupInterval) {
        long left = TimeUnit.MICROSECONDS.convert(retention);
        // Even an idle cluster takes base backups.
        long usualGap = 2 * Math.min(left / 2, TimeUnit.MICROSECONDS.convert(backupInterval));
        var times = new TreeSet<Long>();
        listing.backups().forEach(backup -> times.add(backup.at().micros()));
        listing.segments().forEach(segment -> times.add(segment.end().micros()));
        long reached = nowMicros - Math.min(left, steadyMicros);
        left -= nowMicros - reached;
        for (long time : times.headSet(reached, false).descendingSet()) {
            long gap = reached - time;
            boolean counts = gap - TimeUnit.MICROSECONDS.convert(LATENESS) <= usualGap;
            if (left == 0 || (counts && gap >= left)) {
                break;
            }
            left -= counts ? gap : 0;
            reached = time;
        }
        return reached - left;
    }
}
