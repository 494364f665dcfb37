package dev.mainstay.server.archive.folder;

import dev.mainstay.server.archive.folder.FolderListing.Gap;
import dev.mainstay.server.archive.folder.FolderListing.IdleMark;
import dev.mainstay.server.archive.folder.TimelineHistory.Parent;
import dev.mainstay.server.archive.folder.TimelineHistory.Progress;
import dev.mainstay.statemachine.mvcc.ClockJumps;
import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.function.ToLongFunction;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A timeline as the names of its files described it at one moment, and its relation to others.
public record ArchivedTimeline(
        ArchiveFolder folder, FolderListing listing, TimelineHistory history) {

    /// Reads a timeline, which is empty if it does not exist.
    public static ArchivedTimeline read(ArchiveFolder folder) throws IOException {
        // The history is written before the log that it explains, so it is listed last.
        return new ArchivedTimeline(folder, folder.list(), TimelineHistory.read(folder));
    }

    public String name() {
        return folder.name();
    }

    public @Nullable Parent parent() {
        return history.parent();
    }

    /// Returns the name of the database's first timeline.
    public String root() {
        var parent = parent();
        return parent == null ? name() : parent.root();
    }

    /// Returns whether nothing was archived here. A leader that fails while it begins a timeline
    /// leaves such a one behind.
    public boolean isEmpty() {
        return listing.segments().isEmpty()
                && listing.backups().isEmpty()
                && listing.idleMarks().isEmpty();
    }

    /// Returns the positions of the base backups and of the segments' ends, in one measure.
    public LongStream positions(ToLongFunction<LogPoint> measure) {
        return Stream.concat(
                        listing.segments().stream().map(LogSegment::end),
                        listing.backups().stream().map(BaseBackup::at))
                .mapToLong(measure);
    }

    /// Returns the last index that the cluster is known to have had, archived or not; 0 for none.
    public long lastIndex() {
        return max(
                positions(LogPoint::index),
                listing.gaps().stream().mapToLong(Gap::last),
                listing.idleMarks().stream().mapToLong(IdleMark::index));
    }

    /// Returns whether the newest segments are missing, so that [#lastLsn] says too little.
    public boolean hasLostItsEnd() {
        long end = max(positions(LogPoint::index), listing.gaps().stream().mapToLong(Gap::last));
        return listing.idleMarks().stream().anyMatch(mark -> mark.index() > end);
    }

    /// Returns whether the cluster's clock was ever far behind its commit times, so that
    /// [#untilMicros] may say too little.
    public boolean hasClockGoneBack() {
        return listing.segments().stream()
                .anyMatch(segment ->
                        segment.untilMicros()
                                < segment.end().micros() - ClockJumps.UNRECORDED_MICROS);
    }

    public long lastLsn() {
        return max(positions(LogPoint::lsn));
    }

    /// Returns the last time at which the cluster is known to have led; 0 for none.
    public long untilMicros() {
        return max(
                positions(LogPoint::micros),
                listing.segments().stream().mapToLong(LogSegment::untilMicros),
                listing.idleMarks().stream().mapToLong(IdleMark::untilMicros));
    }

    private static long max(LongStream... numbers) {
        return Stream.of(numbers).flatMapToLong(some -> some).max().orElse(0);
    }

    /// Returns the time from which the cluster took writes in this timeline.
    public long beganMicros() {
        var parent = parent();
        return parent != null && parent.isPromotion()
                ? parent.promotedMicros()
                : positions(LogPoint::micros).reduce(folder.createdMicros(), Math::min);
    }

    /// Returns whether the timeline ends under a fence. Lifting a fence advances the LSN.
    public boolean isFenced() {
        return history.fencedLsn() >= lastLsn();
    }

    /// Returns a sentence if the timeline ends because `ha.archive` was changed, and otherwise an
    /// empty text. A cluster that returns to the timeline advances the LSN.
    public String describeLeaving() {
        return history.leftLsn() < lastLsn()
                ? ""
                : "the timeline %s ends at %s because ha.archive was changed: the cluster or another archive may have later commits"
                        .formatted(name(), LogPoint.timeText(untilMicros()));
    }

    public boolean hasClusterOf(ArchivedTimeline other) {
        return folder.clusterId() == other.folder.clusterId();
    }

    /// Returns whether this timeline's cluster has claimed a higher epoch of the database of
    /// `other`. The methods below relate the timelines that no claim orders.
    public boolean hasClaimOver(ArchivedTimeline other) {
        var own = history.epoch();
        var theirs = other.history.epoch();
        return own != null && theirs != null && own.supersedes(theirs);
    }

    /// Returns whether this timeline may hold the same database as `other`. It may if the two,
    /// their parents or their roots have a cluster in common. The roots alone would not do: they
    /// differ below a timeline that names no parent, because 0.3 has written it or its history is
    /// lost. Such a timeline may also be a restore of any timeline that had ended when it began.
    boolean mayShareDatabaseWith(ArchivedTimeline other) {
        return !Collections.disjoint(knownClusters(), other.knownClusters())
                || ReleasedTimelines.mayBeRestoreOf(this, other);
    }

    private List<Long> knownClusters() {
        var parent = parent();
        return Stream.of(name(), parent == null ? name() : parent.name(), root())
                .map(ArchiveFolder::clusterIdOf)
                .toList();
    }

    /// Returns whether `other` existed when this timeline began.
    public boolean beganAfter(ArchivedTimeline other) {
        return progressAtStart(other) != null;
    }

    private @Nullable Progress progressAtStart(ArchivedTimeline other) {
        return history.isRecorded()
                ? history.earlier().get(other.name())
                : ReleasedTimelines.progressAtStart(this, other);
    }

    /// Returns whether the cluster of `earlier` had stopped when this timeline began, or has given
    /// way since.
    boolean beganAfterEndOf(ArchivedTimeline earlier) {
        var then = progressAtStart(earlier);
        if (then == null) {
            return false;
        }
        // The last upload of a primary that has handed over may arrive late.
        var parent = parent();
        boolean isLateUpload =
                parent != null
                        && parent.name().equals(earlier.name())
                        && earlier.lastLsn() <= parent.fork().lsn()
                        && earlier.untilMicros() <= parent.promotedMicros();
        return isLateUpload
                || (earlier.isFenced() && hasClusterOf(earlier))
                || (earlier.lastIndex() <= then.index()
                        && earlier.untilMicros() <= then.untilMicros());
    }
}
