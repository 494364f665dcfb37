package dev.mainstay.server.archive;

import dev.mainstay.server.archive.folder.FolderListing;
import dev.mainstay.statemachine.mvcc.CorrectedClock;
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

    /// Even an idle leader writes entries while its clock is behind, so a longer gap is a stop or a
    /// jump.
    private static final long CORRECTED_GAP_MICROS_MAX = TimeUnit.HOURS.toMicros(1);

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

    /// Returns the commit time since which the [CorrectedClock] has run for the retention, or
    /// `Long.MIN_VALUE`. Commit times stand still meanwhile, so [#start] never reaches them.
    static long startByCorrectedClock(FolderListing listing, Duration retention) {
        long left = TimeUnit.MICROSECONDS.convert(retention);
        long later = 0;
        for (var segment : listing.segments().reversed()) {
            if (CorrectedClock.isFarBehind(segment.untilMicros(), segment.end().micros())) {
                long gap = later - segment.untilMicros();
                left -= gap > 0 && gap <= CORRECTED_GAP_MICROS_MAX ? gap : 0;
                later = segment.untilMicros();
                if (left <= 0) {
                    return segment.end().micros();
                }
            }
        }
        return Long.MIN_VALUE;
    }
}
